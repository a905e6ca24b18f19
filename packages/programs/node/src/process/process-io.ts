/** The signals and the standard output of `ottla start`. */
import { isatty } from 'node:tty';
import { hostAndPort, printable, usesTls } from '@ottla/base';
import { createPinoLogger, type FlushingLogger } from '@ottla/platform-node';
import type { Node } from '../launch/start-node.ts';
import { loopbackWarnings, securityWarnings } from '../node/cluster-warnings.ts';
import type { ClientListener } from '../settings/client-listeners.ts';
import { httpApiOffBecause } from '../settings/http-api-off.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { expectsPeers } from '../settings/peer-port.ts';

/** A node, or the first broker of a host. */
interface Started extends Pick<Node, 'nodeId' | 'clusterId' | 'host' | 'ports' | 'remarks' | 'hasCreatedCluster'> {
  /** All brokers of a supervisor. */
  readonly brokers?: readonly Pick<Node, 'nodeId' | 'ports'>[];
}

/**
 * The first SIGINT, SIGTERM or SIGHUP. A second one ends the process at once, without loss of acknowledged data. SIGHUP
 * means that the terminal was closed. It is ignored if the process has no terminal: `nohup` requires that, and Node
 * resets the handler that `nohup` has set.
 */
function stopSignal(): Promise<NodeJS.Signals> {
  // A node that starts again in this process must also see a signal that came while it was stopping.
  firstSignal ??= listenForSignals();
  return firstSignal;
}

let firstSignal: Promise<NodeJS.Signals> | undefined;

function listenForSignals(): Promise<NodeJS.Signals> {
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

/** Called each time the addresses are printed. */
export type OnReady = (node: Pick<Node, 'nodeId' | 'ports'>) => void;

export interface StartOutput {
  readonly json: boolean;
  readonly onReady?: OnReady | undefined;
  /** Stops the node as a signal does. */
  readonly stopRequested?: Promise<unknown> | undefined;
}

export interface RunOptions extends StartOutput {
  /** The file of the command `ottla`. */
  readonly program: string;
}

/** A terminal gets text, all other outputs get JSON. Standard output has only the addresses. */
export function loggerOf({ logLevel }: NodeSettings, { json }: StartOutput): FlushingLogger {
  return createPinoLogger({ level: logLevel, pretty: process.stderr.isTTY && !json, destination: 'stderr' });
}

/** Resolves at the first signal, or when the caller asks for a stop. */
export async function whenStopIsRequested({ stopRequested }: StartOutput): Promise<void> {
  await Promise.race([stopSignal(), stopRequested ?? stopSignal()]);
}

/** Prints the addresses. */
export function announce(node: Started, settings: NodeSettings, { json, onReady }: StartOutput): void {
  process.stdout.write(json ? `${JSON.stringify(listenerOf(node, settings))}\n` : banner(node, settings));
  onReady?.(node);
}

function listenerOf(node: Started, settings: NodeSettings): object {
  const { nodeId, clusterId, host, ports, brokers, remarks } = node;
  return {
    nodeId,
    clusterId,
    host,
    ports,
    brokers,
    dataDir: settings.dataDir,
    hasCreatedCluster: node.hasCreatedCluster,
    ...(remarks.length === 0 ? {} : { remarks }),
  };
}

/** The text on a terminal when the node is ready. */
export function banner(node: Started, settings: NodeSettings): string {
  const { host, ports, remarks } = node;
  const http = `${usesTls(settings.security.http) ? 'https' : 'http'}://${hostAndPort(host, ports.http)}`;
  const offBecause = httpApiOffBecause(settings);
  const peer = expectsPeers(settings) ? [`  other nodes    ${hostAndPort(settings.peerHost ?? host, ports.peer)}`] : [];
  return [
    `Ottla is ready: node ${node.nodeId} of cluster ${node.clusterId}, data in ${settings.dataDir}`,
    ...(ports.kafka === 0 ? [] : addresses('Kafka clients', hostAndPort(host, ports.kafka), settings.listeners.kafka)),
    ...addresses('gRPC, SDKs', hostAndPort(host, ports.grpc), settings.listeners.grpc),
    ...peer,
    `  HTTP           ${http}/readyz`,
    `  web console    ${offBecause === undefined ? `${http}/` : `off, because ${offBecause}`}`,
    ...(node.brokers ?? []).slice(1).map(furtherBrokerLine),
    ...(node.hasCreatedCluster ? ['new: the data directory was empty, so this start has created a new cluster'] : []),
    ...remarks,
    ...loopbackWarnings(settings),
    ...securityWarnings(settings),
    ...(process.platform === 'win32'
      ? ['Windows: a power loss may undo the newest files; use Linux for data that you must not lose']
      : []),
    'Stop it with Ctrl-C.',
    '',
  ]
    .map(printable)
    .join('\n');
}

function furtherBrokerLine({ nodeId, ports }: Pick<Node, 'nodeId' | 'ports'>): string {
  return `  broker ${String(nodeId).padEnd(7)} ports ${ports.kafka} (Kafka), ${ports.grpc} (gRPC), ${ports.peer} (peer)`;
}

/** One line for the only listener, or one for each named one. */
function addresses(title: string, only: string, listeners: readonly ClientListener[]): readonly string[] {
  return listeners.map(({ name, host, port, securityProtocol }) => {
    const notes = new Set([name?.name, securityProtocol === 'PLAINTEXT' ? undefined : securityProtocol]);
    const text = [...notes].filter((note) => note !== undefined).join(', ');
    return `  ${title.padEnd(13)}  ${name === undefined ? only : hostAndPort(host, port)}${text && ` (${text})`}`;
  });
}
