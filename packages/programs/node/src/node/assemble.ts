/**
 * Assembles a node from a platform and its settings. It does all I/O through `Platform`, so the simulator assembles the same node on a
 * virtual one. The order of the phases protects records and access. For example, no log is opened before the metadata is checked, so
 * outdated metadata cannot delete one. See "A node's start" in docs/internals/paths.md.
 */
import { type NetworkAddress, NetworkError, type Platform } from '@ottla/base';
import { type Broker, brokerSettings, NodeClock } from '@ottla/broker';
import type { LogManager } from '@ottla/log';
import type { MetadataService, PeerChecks } from '@ottla/metadata-service';
import type { BehalfServer } from '../http/calls-on-behalf.ts';
import { NodeError } from '../node-error.ts';
import type { NodeIdentity } from './identity/identity.ts';
import { removedReason } from './metadata.ts';
import { RecentLosses } from './recent-losses.ts';
import { explainedStorageError } from './remote-storage.ts';
import { identify } from './start/identify.ts';
import { join } from './start/join.ts';
import { openStorage } from './start/open-storage.ts';
import { complete, serve } from './start/serve.ts';
import { type AssembleOptions, isBroker, Start } from './start/start.ts';
import { startBroker } from './start/start-broker.ts';
import { Undo } from './undo.ts';

export type { AssembleOptions };

/** A node with open listeners. */
export interface AssembledNode {
  readonly identity: NodeIdentity;
  /** Whether this start has bootstrapped the cluster, alone or with other initial voters. */
  readonly hasCreatedCluster: boolean;
  /** For the operator, one sentence each. */
  readonly remarks: readonly string[];
  readonly broker: Broker;
  readonly metadata: MetadataService;
  readonly peerChecks: PeerChecks;
  readonly logs: LogManager;
  /** Serves the calls that the HTTP routes make on behalf of their users. */
  readonly behalf: BehalfServer;
  /** The address of the inter-broker Kafka listener. Undefined if the node is no broker. */
  readonly kafka: NetworkAddress | undefined;
  /** The address of the inter-broker gRPC listener. */
  readonly grpc: NetworkAddress;
  readonly peer: NetworkAddress;
  /** The reason why the node is no longer a member of its cluster, as part of a sentence; undefined if it is one. */
  removedBecause(): string | undefined;
  /** Stops in this order: listeners, broker, logs, metadata, lock. A second call waits for the first. */
  stop(): Promise<void>;
}

/** Starts a node. After a failure it throws a `NodeError` and leaves nothing open. */
export async function assembleNode(platform: Platform, options: AssembleOptions): Promise<AssembledNode> {
  const undo = new Undo();
  try {
    if (options.settings.security.hasTls && options.tls === undefined)
      throw new NodeError(
        'invalidSettings',
        'TLS needs real connections, which a node with a virtual clock does not have',
      );
    // `ottla doctor` repeats the log events that report a loss, such as a group's expired offsets.
    const losses = new RecentLosses(platform.clock);
    const logger = losses.watching(platform.logger);
    const watched = { ...platform, logger, clock: clockOf(platform, options) };
    return await assemble(new Start(watched, options, undo, losses));
  } catch (error) {
    // The reason for the failed start is more important than an error while closing.
    await undo.run().catch((failure: unknown) => {
      platform.logger.error('node.close_failed', { error: failure });
    });
    throw error instanceof NetworkError && error.code === 'addressInUse'
      ? new NodeError('portInUse', error.message, { cause: error })
      : explainedStorageError(error);
  }
}

/**
 * A broker gets a `NodeClock`, which pauses expiry when the wall clock jumps, so that retention does not delete records too early. A broker
 * in memory does not pause, because it belongs to a test that moves the clock on purpose. Other nodes have nothing that expires.
 */
function clockOf(
  { clock, files }: Platform,
  { settings, isInMemory = files.isVolatile }: AssembleOptions,
): Platform['clock'] {
  if (!isBroker(settings)) return clock;
  const limits = brokerSettings(settings.resolved).clock;
  return new NodeClock(clock, isInMemory === true ? { ...limits, waitMs: 0 } : limits);
}

/** Each phase takes the result of the one before it, so the compiler keeps their order. */
async function assemble(start: Start): Promise<AssembledNode> {
  const identified = await identify(start);
  const joined = await join(start, identified);
  const withLogs = await openStorage(start, joined);
  const withBroker = await startBroker(start, withLogs);
  const serving = await serve(start, withBroker);
  await complete(start, serving);

  const { identity, made: nodeMetadata, broker, logs, servers, kafka, grpc, peer } = serving;
  const { isNew, joinedAt, initialVoters } = nodeMetadata.facts();
  return {
    identity,
    hasCreatedCluster: isNew && joinedAt === undefined && initialVoters.length > 0,
    remarks: serving.remarks,
    broker,
    metadata: nodeMetadata.service,
    peerChecks: nodeMetadata.peerChecks,
    logs,
    behalf: servers.behalf,
    kafka,
    grpc,
    peer,
    removedBecause: () => removedReason(nodeMetadata),
    stop: () => start.undo.run(),
  };
}
