/** Opens the metadata of a node, and waits until the node has joined the cluster and has all acknowledged metadata. */
import { type BrokerId, ErrorCode, messageOf, type Platform, wait } from '@ottla/base';
import { brokerSettings, type NodeFinding, nodeDefaults } from '@ottla/broker';
import type { BalancerPlanner, MetadataPlanner } from '@ottla/metadata-core';
import {
  declareBalancerMetrics,
  declareComparisonMetrics,
  declareCoordinationMetrics,
  IdentityError,
  MetadataComparison,
  MetadataLogError,
  MetadataService,
  type MetadataServiceOptions,
  PeerChecks,
  type QuorumLog,
  QuorumMetrics,
  timedStores,
} from '@ottla/metadata-service';
import { membersOf, type NodeId } from '@ottla/raft-core';
import type { InitialVoter } from '@ottla/raft-node';
import { caughtUpAgainMs } from '../limits.ts';
import { NodeError } from '../node-error.ts';
import { firstBrokerIdOf } from '../settings/host-settings.ts';
import { joiningText, memberText, type NodeAmongOthers, removedText, takenOutText } from './not-ready-text.ts';
import { makeQuorum, type NodeQuorum, type QuorumOptions } from './quorum.ts';
import type { StartWatch } from './start-watch.ts';

/** The data directory, the identity and the settings, with callbacks. */
export interface MetadataOptions extends QuorumOptions {
  /** Called once when the metadata log has failed permanently. */
  readonly onFailure: (error: Error) => void;
  readonly balancerPlanner?: BalancerPlanner | undefined;
  readonly metadataPlanner?: MetadataPlanner | undefined;
  /** For simulations, which check each image from the replay of the log on, and plant bugs in that log. */
  readonly createMetadataService?: ((options: MetadataServiceOptions) => MetadataService) | undefined;
}

/** A metadata service before its start. */
export interface NodeMetadata extends NodeQuorum {
  readonly service: MetadataService;
  readonly peerChecks: PeerChecks;
  /** Undefined in a quorum of one. */
  readonly comparison: MetadataComparison | undefined;
  readonly self: NodeAmongOthers;
}

/** Creates the service on `<directory>/metadata`. */
export function makeMetadata(platform: Platform, options: MetadataOptions): NodeMetadata {
  const { identity, settings, onFailure } = options;
  const quorumMetrics = new QuorumMetrics(platform.metrics);
  const stores = timedStores(platform.keyValueStores, platform.clock, quorumMetrics.syncSeconds);
  const made: { service?: MetadataService } = {};
  const quorum = makeQuorum({ ...platform, keyValueStores: stores }, options, () => made.service?.image());
  quorumMetrics.watch(() => quorum.log.member);
  const { metadataLogBytes, watchHistoryBytes } = brokerSettings(settings.resolved).memory;
  const { createMetadataService = (given: MetadataServiceOptions) => new MetadataService(given) } = options;
  const service = createMetadataService({
    log: quorum.log,
    platform,
    generation: settings.clusterGeneration,
    node: nodeDefaults(settings.resolved, identity.nodeId as BrokerId),
    ...(quorum.peers === undefined ? {} : { peers: quorum.peers }),
    snapshotAfterBytes: metadataLogBytes / 2,
    watchHistoryBytesMax: watchHistoryBytes,
    metadataPlanner: options.metadataPlanner,
    balancerPlanner: options.balancerPlanner,
    onFailure,
  });
  made.service = service;
  declareCoordinationMetrics(platform.metrics, service);
  declareBalancerMetrics(platform.metrics, service.balancer);
  const { log, peers, facts } = quorum;
  const { hints, joinsAs } = facts();
  const initialVoters = [...settings.initialVoters].map(
    ([id, address]): InitialVoter => ({ id: id as NodeId, address }),
  );
  const { nodeId, clusterId } = identity;
  const self = {
    nodeId,
    clusterId,
    address: peers?.address ?? '',
    peerPort: settings.peerPort,
    initialVoters,
    onlyBroker: joinsAs !== undefined,
    hostId: brokerSettings(settings.resolved).hostId,
  };
  const peerChecks = new PeerChecks({ clusterId, nodeId, platform, log, image: () => service.image() });
  const { checksums } = service;
  const bootstrapId = (): string | undefined => facts().bootstrapId;
  const comparison = peers && new MetadataComparison({ clusterId, bootstrapId, platform, log, checksums, hints });
  declareComparisonMetrics(platform.metrics, checksums, () => comparison?.difference !== undefined);
  const registrations = [
    ...quorum.registrations,
    ...service.registrations,
    ...(comparison === undefined ? [] : [peerChecks.registration, comparison.registration]),
  ];
  return { ...quorum, service, peerChecks, comparison, self, registrations };
}

/**
 * Opens the existing metadata, or bootstraps it, which waits for the other initial voters. Throws an `IdentityError`, or a
 * `NodeError` (`metadata`, `foreignDirectory`, `invalidSettings`).
 */
export async function startMetadata(metadata: NodeMetadata, directory: string): Promise<void> {
  const { service, log, peers } = metadata;
  try {
    await service.start();
  } catch (error) {
    if (error instanceof NodeError || error instanceof IdentityError) throw error;
    if (error instanceof MetadataLogError)
      throw new NodeError(error.code === 'foreign' ? 'foreignDirectory' : 'metadata', error.message, { cause: error });
    throw new NodeError('metadata', `the metadata in ${directory}/metadata cannot be opened: ${messageOf(error)}`, {
      cause: error,
    });
  }
  if (peers === undefined) mustBeSingleNode(log, directory);
}

/**
 * The reason why a node has not joined its cluster yet, as part of a sentence. `isNew`: its log was created by this
 * start.
 */
export function joiningReason(metadata: NodeMetadata, isNew: boolean): string {
  const { service, log, identityLoop, self } = metadata;
  const { removal, waitingFor, abstainsBecause } = identityLoop;
  if (removal !== undefined)
    return isNew && !self.onlyBroker ? takenOutText(removal, self) : removedText(removal, self);
  const reason = waitingFor ?? joiningText(service.quorum.local(), log.node.status().membership, self);
  return abstainsBecause === undefined ? reason : `${reason}; ${abstainsBecause}`;
}

/** The reason why this node is no longer a member, as part of a sentence; undefined if it is one. */
export function removedReason({ identityLoop: { removal }, self }: NodeMetadata): string | undefined {
  return removal && removedText(removal, self);
}

/**
 * A member of a larger quorum must not start with a closed peer port: it would wait for the others, but accept no Raft
 * messages.
 */
function mustBeSingleNode(log: QuorumLog, directory: string): void {
  const { id, membership } = log.node.status();
  const members = membersOf(membership);
  if (members.every((member) => member === id) && members.length > 0) return;
  const nodes = memberText(membership, membership.voters);
  const what = nodes === '' ? 'a new member of a cluster' : 'a member of a cluster of several nodes';
  throw new NodeError(
    'invalidSettings',
    `the directory ${directory} is that of ${what}, but metadata.nodes is empty; nothing was changed; start the node with --metadata-nodes ${nodes || '<id>@<host>:<peer port>,… of nodes that run'}`,
  );
}

/** Like `mustBeSingleNode`, for a host with several brokers. Its further brokers would tell other members to reach them at 127.0.0.1. */
export function mustBeSingleHost({ log, self }: NodeMetadata, directory: string): void {
  const members = membersOf(log.node.status().membership);
  const host = self.hostId ?? self.nodeId;
  if (members.some((id) => (firstBrokerIdOf(id) ?? id) !== host)) mustBeSingleNode(log, directory);
}

/** The host of a broker or a voter. Undefined for any other id, such as that of a broker that is about to join. */
export function knownHostOf({ service, log }: NodeMetadata, id: number): number | undefined {
  const broker = service.image().brokers.get(id as BrokerId);
  if (broker !== undefined) return broker.hostId ?? id;
  return log.member?.status().membership.voters.includes(id as NodeId) === true ? id : undefined;
}

/**
 * Resolves when the cluster has its id and this node has everything that was acknowledged before. Retries until there
 * is a leader. Throws a `NodeError` (`foreignDirectory`) if the metadata belongs to another cluster.
 */
export async function joinCluster(
  service: MetadataService,
  { directory, identity }: Pick<MetadataOptions, 'directory' | 'identity'>,
  { platform, watch }: { readonly platform: Pick<Platform, 'timers'>; readonly watch: StartWatch },
): Promise<void> {
  const pauseBeforeRetry = (): Promise<void> => wait(platform.timers, caughtUpAgainMs);
  for (;;) {
    await initialiseClusterId(service, identity.clusterId);
    if (watch.isGivenUp || (service.image().cluster.clusterId !== '' && (await service.caughtUp()))) break;
    await pauseBeforeRetry();
  }
  const { clusterId } = service.image().cluster;
  if (clusterId === identity.clusterId || watch.isGivenUp) return;
  throw new NodeError(
    'foreignDirectory',
    `${directory}/metadata belongs to cluster ${clusterId}, but node.json says ${identity.clusterId}: parts of two directories were mixed; nothing was touched; restore one of them from a backup`,
  );
}

/** The first node to do this sets the id of the cluster. Without a leader nothing happens. */
async function initialiseClusterId(service: MetadataService, clusterId: string): Promise<void> {
  if (service.image().cluster.clusterId !== '') return;
  const result = await service.submit({ kind: 'initialiseCluster', clusterId });
  const outcome = result.kind === 'committed' ? result.reply.outcome : result.outcome;
  const toleratedCodes: readonly ErrorCode[] = [
    ErrorCode.NONE,
    ErrorCode.NOT_CONTROLLER,
    ErrorCode.REQUEST_TIMED_OUT,
    ErrorCode.INCONSISTENT_CLUSTER_ID,
  ];
  if (toleratedCodes.includes(outcome.code)) return;
  throw new NodeError('metadata', `the metadata of a new cluster could not be written: ${outcome.message}`);
}

/** Reports a call from another cluster that has not stopped this node, such as an unverified one. The directory may still be wrong. */
export function foreignCallFindings({ identityLoop: { foreignCall: call }, log }: NodeMetadata): NodeFinding[] {
  if (call === undefined || log.node.membership.voters.length > 1) return [];
  const origin = call.caller === 'foreign' ? 'of another cluster' : 'from outside this cluster';
  return [
    {
      level: 'problem',
      check: 'other cluster',
      found: `node ${call.from} ${origin}, at ${call.address}, calls this address as its node ${call.to}`,
      remedy:
        'if this node has started without its volume, stop it, and see "ottla manual recover-from-a-split-cluster"; otherwise stop that node, or remove this address from its cluster',
    },
  ];
}
