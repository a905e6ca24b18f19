/** Stand-ins for the tools of Kafka's images. They use the Kafka protocol, because a compose file gives them only that port. */
import { messageOf, ottlaVersion } from '@ottla/base';
import { SourceError } from '@ottla/kafka-source';
import { apiVersionsTool, clusterTool, confluentTool, portTool, quorumTool, storageTool } from './checks.ts';
import { consumerTool } from './consumer.ts';
import { producerTool } from './producer.ts';
import { type Tool, ToolCall, type ToolStreams } from './tool.ts';
import { configsTool, topicsTool } from './topics.ts';

/** The tools by name. A string is the `ottla` command that replaces a missing tool. deploy/docker/install.sh links each name. */
const tools = new Map<string, Tool | string>([
  ['kafka-topics', topicsTool],
  ['kafka-configs', configsTool],
  ['kafka-console-producer', producerTool],
  ['kafka-console-consumer', consumerTool],
  ['kafka-broker-api-versions', apiVersionsTool],
  ['kafka-cluster', clusterTool],
  ['kafka-metadata-quorum', quorumTool],
  ['kafka-storage', storageTool],
  ['cub', confluentTool],
  ['dub', confluentTool],
  ['ub', confluentTool],
  ['nc', portTool],
  ['kafka-consumer-groups', 'ottla group'],
  ['kafka-acls', 'ottla acl'],
]);

/** Rejects with a sentence for the user. */
export async function runKafkaTool([name = '', ...parameters]: readonly string[], streams: ToolStreams): Promise<void> {
  const tool = tools.get(name) ?? 'ottla --help';
  if (typeof tool === 'string')
    throw new Error(
      `Ottla's image lacks this tool. Use \`${tool}\` in the node's container, or run the tool from Kafka's image.`,
    );
  if (parameters.includes('--version') || parameters.includes('--help')) {
    streams.print(`${name} of Ottla ${ottlaVersion}, with --${tool.flags.replaceAll(' ', ' --')}`);
    return;
  }
  const call = new ToolCall(
    tool,
    parameters.flatMap((one) => /^(-w)(\d+)$/.exec(one)?.slice(1) ?? one),
    streams,
  );
  try {
    await tool.run(call);
  } catch (cause) {
    if (!(cause instanceof SourceError)) throw cause;
    // Kafka's tools have another name for the flag with the login.
    throw new Error(messageOf(cause).replace('--from-config', '--command-config'), { cause });
  } finally {
    call.close();
  }
}
