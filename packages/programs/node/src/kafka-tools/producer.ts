/** `kafka-console-producer`, with which init containers write their first records. */
import { ErrorCode, partitionOfKey } from '@ottla/base';
import type { ToolConnection } from '@ottla/kafka-source';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { kafkaToolLineBytesMax, kafkaToolRequestMs as timeoutMs } from '../limits.ts';
import { lineReader, readerProperties } from './line-reader.ts';
import { metadataOf, mustSucceed, NotYet, retrying, type Tool, type ToolCall } from './tool.ts';

const fileFlags = ['producer.config'];

/** A broker has stored nothing if it responds with one of these, so the next attempt makes no duplicate. */
const notStored = [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.NOT_ENOUGH_REPLICAS];

export const producerTool: Tool = {
  // It always waits for all in-sync replicas, which fulfils each value of `acks` and the last two flags.
  flags:
    'bootstrap-server= broker-list= command-config= producer.config= command-property= producer-property= topic= property= reader-property= request-required-acks= sync',
  async run(call) {
    const name = call.required('topic');
    const properties = call.pairs('property', 'reader-property');
    call.nameIgnored(properties, readerProperties);
    call.nameIgnoredClientProperties(/^acks$/);
    const recordOf = lineReader(properties);
    const leaders = await leadersOf(call, name);
    const compression = createNodeCompression();
    let lineCount = 0;
    for await (const lines of linesOf(call.streams.input())) {
      const batches = new Map<number, RecordBatchBuilder>();
      const forKeyless = lineCount % leaders.length;
      for (const line of lines) {
        lineCount += 1;
        const record = { ...recordOf(line, lineCount), timestampMs: Date.now() };
        const index = record.key === null ? forKeyless : partitionOfKey(record.key, leaders.length);
        batches.getOrInsertComputed(index, () => new RecordBatchBuilder({})).tryAppend(record);
      }
      for (const [index, leader] of leaders.entries()) {
        const records = batches.get(index)?.build(compression, nodeCrc32c);
        if (records === undefined) continue;
        const topicData = [{ name, partitionData: [{ index, records }] }];
        const attempt = async (): Promise<void> => {
          const { responses } = await leader.request('Produce', {
            transactionalId: null,
            acks: -1,
            timeoutMs,
            topicData,
          });
          // A new leader responds with the last code until it has opened its log.
          mustSucceed(
            responses.flatMap(({ partitionResponses }) => partitionResponses),
            [...notStored, ErrorCode.NOT_LEADER_OR_FOLLOWER],
          );
        };
        await retrying(attempt, timeoutMs, false);
      }
    }
  },
};

/** The connection for each partition. */
async function leadersOf(call: ToolCall, name: string): Promise<ToolConnection[]> {
  const cluster = await call.cluster(fileFlags);
  const attempt = async () => {
    const { brokers, topics } = await metadataOf(cluster, [name], true);
    mustSucceed(topics, notStored);
    return topics
      .flatMap(({ partitions }) => partitions)
      .map(({ leaderId, partitionIndex }) => {
        const broker = brokers.find(({ nodeId }) => nodeId === leaderId);
        if (broker === undefined) throw new NotYet(`Partition ${partitionIndex} of ${name} has no leader.`);
        return { partitionIndex, broker };
      });
  };
  const byBroker = new Map<number, ToolConnection>();
  const leaders: ToolConnection[] = [];
  for (const { partitionIndex, broker } of await retrying(attempt, timeoutMs, false)) {
    const connection = byBroker.get(broker.nodeId) ?? (await call.connect(fileFlags, broker));
    byBroker.set(broker.nodeId, connection);
    leaders[partitionIndex] = connection;
  }
  return leaders;
}

/** The complete lines of each chunk. Latin-1 keeps every byte. */
async function* linesOf(input: AsyncIterable<Buffer>): AsyncGenerator<string[]> {
  let rest = '';
  for await (const chunk of input) {
    const lines = (rest + chunk.toString('latin1')).split(/\r?\n/);
    rest = lines.pop() ?? '';
    yield lines;
    if (rest.length > kafkaToolLineBytesMax)
      throw new Error(`A line has more than ${kafkaToolLineBytesMax} bytes. Use \`ottla produce\`.`);
  }
  if (rest !== '') yield [rest];
}
