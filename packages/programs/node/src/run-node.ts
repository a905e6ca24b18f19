/**
 * Runs a node until the process gets a signal: the implementation of `ottla start`. It handles signals and standard
 * output.
 */

import { isatty } from 'node:tty';
import { hostAndPort, isError, messageOf, printable, usesTls } from '@ottla/base';
import { createPinoLogger } from '@ottla/platform-node';
import { securityWarnings } from './node/cluster-warnings.ts';
import { httpApiOffBecause } from './node/http-api.ts';
import { NodeError } from './node-error.ts';
import type { ClientListener } from './settings/client-listeners.ts';
import type { NodeSettings } from './settings/node-settings.ts';
import { type Node, type PlatformChoice, startNodeWith } from './start-node.ts';

/** Starts a node, prints its addresses, and resolves with the exit code when the node has stopped. */
export async function runNode(settings: NodeSettings, output: { readonly json: boolean }): Promise<number> {
  // A terminal gets text, all other outputs get JSON. Standard output has only the addresses.
  const pretty = process.stderr.isTTY && !output.json;
  const logger = createPinoLogger({ level: settings.logLevel, pretty, destination: 'stderr' });
  // Listen for signals from the beginning: a process that sees the node become ready may stop it at once, and the stop
  // must be clean.
  const signal = stopSignal();
  const node = await startUnlessStopped(settings, { memory: false, logger, stopRequested: signal });
  if (node === undefined) return 0;
  process.stdout.write(output.json ? `${JSON.stringify(listenerOf(node, settings))}\n` : banner(node, settings));
  const reason = await Promise.race([signal, node.failed]);
  if (isError(reason)) {
    process.stderr.write(`ottla: the node has to stop: ${printable(reason.message)}\n`);
    await node.stop().catch(() => undefined);
    return 1;
  }
  try {
    await node.stop();
    return 0;
  } catch (error) {
    process.stderr.write(
      `ottla: the node did not stop cleanly: ${printable(messageOf(error))}; acknowledged records are safe\n`,
    );
    return 1;
  }
}

/** Undefined if a signal stopped the node before it had started. */
async function startUnlessStopped(settings: NodeSettings, choice: PlatformChoice): Promise<Node | undefined> {
  try {
    return await startNodeWith(settings, choice);
  } catch (error) {
    if (!(error instanceof NodeError) || error.code !== 'stopped') throw error;
    choice.logger.info('node.stopped', { reason: error.message });
    return undefined;
  }
}

/**
 * The first SIGINT, SIGTERM or SIGHUP. A second one ends the process at once, without loss of acknowledged data. SIGHUP
 * means that the terminal was closed. It is ignored if the process has no terminal: `nohup` requires that, and Node
 * resets the handler that `nohup` has set.
 */
function stopSignal(): Promise<NodeJS.Signals> {
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  if (!hasTerminal) process.on('SIGHUP', () => undefined);
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', ...(hasTerminal ? (['SIGHUP'] as const) : [])] as const) {
      process.once(signal, () => {
        process.once(signal, () => process.exit(130));
        resolve(signal);
      });
    }
  });
}

function listenerOf(node: Node, settings: NodeSettings): object {
  const { nodeId, clusterId, host, ports, remarks } = node;
  return { nodeId, clusterId, host, ports, dataDir: settings.dataDir, ...(remarks.length === 0 ? {} : { remarks }) };
}

/** The text on a terminal when the node is ready. */
export function banner(node: Node, settings: NodeSettings): string {
  const { host, ports, remarks } = node;
  const http = `${usesTls(settings.security.http) ? 'https' : 'http'}://${hostAndPort(host, ports.http)}`;
  const peer = settings.initialVoters.size === 0 ? [] : [`  other nodes    ${hostAndPort(host, ports.peer)}`];
  return [
    `Ottla is ready: node ${node.nodeId} of cluster ${node.clusterId}, data in ${settings.dataDir}`,
    ...(ports.kafka === 0 ? [] : addresses('Kafka clients', hostAndPort(host, ports.kafka), settings.listeners.kafka)),
    ...addresses('gRPC, SDKs', hostAndPort(host, ports.grpc), settings.listeners.grpc),
    ...peer,
    `  HTTP           ${http}/readyz`,
    ...(httpApiOffBecause(settings) === undefined ? [`  web console    ${http}/`] : []),
    ...remarks,
    ...securityWarnings(settings),
    'Stop it with Ctrl-C.',
    '',
  ]
    .map(printable)
    .join('\n');
}

/** One line for the only listener, or one for each named one. */
function addresses(title: string, only: string, listeners: readonly ClientListener[]): readonly string[] {
  return listeners.map(({ name, host, port, securityProtocol }) => {
    const notes = new Set([name?.name, securityProtocol === 'PLAINTEXT' ? undefined : securityProtocol]);
    const text = [...notes].filter((note) => note !== undefined).join(', ');
    return `  ${title.padEnd(13)}  ${name === undefined ? only : hostAndPort(host, port)}${text && ` (${text})`}`;
  });
}
