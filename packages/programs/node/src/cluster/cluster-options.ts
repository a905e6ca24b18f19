/** The size of a cluster inside one process. */
import type { Logger, SettingValue } from '@ottla/base';
import { clusterBrokersMax, clusterNodesMax, virtualBrokersMax } from '../limits.ts';
import { invalidSettings } from '../node-error.ts';

/** The options of `startCluster`. Without a `dataDir` the data is in memory and is lost when the cluster stops. */
export interface StartClusterOptions {
  /**
   * The number of nodes that store the metadata. More than half of them must be running. Default: the number of
   * brokers.
   */
  readonly metadataNodes?: number;
  /**
   * The number of brokers. The first `metadataNodes` of them also store the metadata. Default: `metadataNodes`, or 3.
   */
  readonly brokers?: number;
  /**
   * The directory for all durable data, with one directory per node. If it already contains a cluster, that cluster is
   * restarted.
   */
  readonly dataDir?: string;
  /**
   * `virtual`: time passes only through `Cluster.clock`, and the same calls give the same run. The data is in memory,
   * and only the SDK's clients can use the cluster, with `platform: cluster.clientPlatform`. Default: `real`.
   */
  readonly clock?: 'real' | 'virtual';
  /** The seed for all random numbers in a cluster with a virtual clock. Default: 1. */
  readonly seed?: number;
  /** The date at which a virtual clock starts. Set it if a test depends on the date, as with a cron schedule. Default: the current time. */
  readonly startTime?: Date;
  /** Address to listen on. Default: 127.0.0.1. */
  readonly host?: string;
  /**
   * The HTTP port of the first node, which serves the console and the registry. Default: a free port, as for all other
   * listeners.
   */
  readonly httpPort?: number | undefined;
  /**
   * Any other setting by its name, for all nodes: `{ 'log.retention.ms': 60_000 }`. A port such as `kafka.port` is that
   * of the first node, and each further node adds 10.
   */
  readonly settings?: Readonly<Record<string, SettingValue>>;
  /** Requires TLS and a login, with a new CA and the super user `admin`. `Cluster.security` has what clients need. */
  readonly security?: boolean;
  /**
   * A cluster file, as used by `ottla apply`. Its topics, queues and other objects are created before the start
   * resolves.
   */
  readonly apply?: string | URL;
  /** The logger of all nodes. Default: none. */
  readonly logger?: Logger;
}

export interface ClusterSize {
  readonly nodes: number;
  readonly metadataNodes: number;
  readonly brokers: number;
}

const optionNames = [
  'metadataNodes',
  'brokers',
  'dataDir',
  'clock',
  'seed',
  'startTime',
  'host',
  'httpPort',
  'settings',
  'security',
  'logger',
  'apply',
];

/** Throws a `NodeError` (`invalidSettings`). */
export function sizeOf(options: StartClusterOptions): ClusterSize {
  const unknown = Object.keys(options).find((name) => !optionNames.includes(name));
  if (unknown !== undefined)
    throw invalidSettings(`startCluster has no option ${unknown}; its options are ${optionNames.join(', ')}`);
  const { clock = 'real', seed = 1 } = options;
  if (!['real', 'virtual'].includes(clock)) throw invalidSettings(`clock is ${clock}, but it must be real or virtual`);
  if (options.security === true && clock === 'virtual')
    throw invalidSettings("security needs real connections: use clock: 'real'");
  if (!Number.isInteger(seed)) throw invalidSettings(`seed is ${seed}, but it must be a whole number`);
  if (
    options.startTime !== undefined &&
    (clock !== 'virtual' || !Number.isFinite((options.startTime as Partial<Date>).getTime?.()))
  )
    throw invalidSettings("startTime must be a valid Date, and needs clock: 'virtual'");
  const brokers = options.brokers ?? options.metadataNodes ?? 3;
  const metadataNodes = options.metadataNodes ?? Math.min(brokers, clusterNodesMax);
  if (!Number.isInteger(metadataNodes) || metadataNodes < 1 || metadataNodes > clusterNodesMax)
    throw invalidSettings(
      `metadataNodes is ${metadataNodes}, but it must be a whole number from 1 to ${clusterNodesMax}`,
    );
  const brokersMax = clock === 'virtual' ? virtualBrokersMax : clusterBrokersMax;
  if (!Number.isInteger(brokers) || brokers < 0 || brokers > brokersMax)
    throw invalidSettings(
      `brokers is ${brokers}, but it must be a whole number from 0 to ${clusterBrokersMax}, or to ${virtualBrokersMax} with clock: 'virtual'`,
    );
  return { nodes: Math.max(metadataNodes, brokers), metadataNodes, brokers };
}
