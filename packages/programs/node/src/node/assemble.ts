/**
 * Assembles a node from a platform and its settings: identity, metadata, logs, broker, listeners, in this order. It
 * depends on ports only, so the simulator assembles the same node on a virtual platform.
 */
import {
  type BrokerId,
  type DirectoryLock,
  ErrorCode,
  type NetworkAddress,
  NetworkError,
  ottlaVersion,
  type Platform,
} from '@ottla/base';
import {
  type Broker,
  type BrokerOptions,
  brokerSettings,
  createBroker,
  DirectoryMarker,
  NodeClock,
  PeerCallServer,
  ReplicationServer,
} from '@ottla/broker';
import type { DeletionRule, LogManager } from '@ottla/log';
import {
  type BalancerPlanner,
  type BrokerEndpoint,
  hasCapability,
  type MetadataImage,
  type MetadataPlanner,
} from '@ottla/metadata-core';
import type { MetadataService, PeerChecks } from '@ottla/metadata-service';
import { membersOf } from '@ottla/raft-core';
import { openKnownDirectoriesFile, openPeerListener, peerPlaceOf } from '@ottla/raft-node';
import { BehalfServer } from '../http/calls-on-behalf.ts';
import { stopGraceMs } from '../limits.ts';
import { loginOptions } from '../login/login-options.ts';
import { tokenFindings } from '../login/token-findings.ts';
import { NodeError } from '../node-error.ts';
import type { SchemaThreads } from '../schemas/schema-workers.ts';
import { requiringSecret } from '../security/host-secret.ts';
import { measureCertificate, type NodeTls } from '../security/node-tls.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { openPorts } from '../settings/security.ts';
import { advertisable, type OpenListener, openClientListeners } from './client-listeners.ts';
import { logClusterWarnings } from './cluster-warnings.ts';
import { takeDataDirectory } from './data-directory.ts';
import { ownJournalDirectory, probeDisk, probedDirectories } from './disk-probe.ts';
import { identityForStart } from './enrolment.ts';
import { createFirstUser } from './first-user.ts';
import { amendIdentity, type NodeIdentity } from './identity.ts';
import { kafkaConfigsOf } from './kafka-configs.ts';
import { keptPaths } from './kept-directories.ts';
import { keepClusterKnown } from './known-cluster.ts';
import { compareWithLastTime, keepLastTime } from './last-time.ts';
import { createListedUsers } from './listed-users.ts';
import { openLogs, whyReadsAreCopied } from './logs.ts';
import { foreignCallFindings, makeMetadata, removedReason } from './metadata.ts';
import { watchMetadataCopy } from './metadata-findings.ts';
import { startAndJoin } from './metadata-start.ts';
import { mirroringOf } from './mirroring.ts';
import { nodeFindings } from './node-findings.ts';
import { ProtectionGuard } from './protection-guard.ts';
import { RecentLosses } from './recent-losses.ts';
import { explainedStorageError, mustNeedNoBucket, remoteStorageOf } from './remote-storage.ts';
import { checkRestoredSecurity } from './restored-security.ts';
import { standbyOf } from './standby.ts';
import { watchStandbyCalls } from './standby-claim.ts';
import { StartWatch } from './start-watch.ts';
import { syncTimes } from './sync-times.ts';
import { Undo } from './undo.ts';
import { Volumes } from './volumes.ts';

/** A node with open listeners. */
export interface AssembledNode {
  readonly identity: NodeIdentity;
  /** Whether this start has bootstrapped the cluster, alone or with other initial voters. */
  readonly hasCreatedCluster: boolean;
  readonly broker: Broker;
  readonly metadata: MetadataService;
  readonly peerChecks: PeerChecks;
  readonly logs: LogManager;
  readonly behalf: BehalfServer;
  /** The inter-broker listener. Undefined if the node is no broker. */
  readonly kafka: NetworkAddress | undefined;
  /** The inter-broker listener. */
  readonly grpc: NetworkAddress;
  readonly peer: NetworkAddress;
  /** The reason why the node is no longer a member of its cluster, as part of a sentence; undefined if it is one. */
  removedBecause(): string | undefined;
  /** Stops in this order: listeners, broker, logs, metadata, lock. A second call waits for the first. */
  stop(): Promise<void>;
}

/** The options of `assembleNode`. */
export interface AssembleOptions {
  readonly settings: NodeSettings;
  /** The data directory, absolute. */
  readonly directory: string;
  /** The lock of the directory, if the caller has it already. It is released when the node stops or the start fails. */
  readonly lock?: DirectoryLock;
  /** Called once after a failure with which the node cannot continue. The caller must stop it. */
  readonly onFailure: (error: Error) => void;
  /** Gets the reason for which the start waits, and can cancel the start. */
  readonly watch?: StartWatch;
  /** Required if a port has TLS. */
  readonly tls?: NodeTls | undefined;
  /** Set for the brokers of a host that is a cluster of its own. The peer port then requires it. */
  readonly hostSecret?: string | undefined;
  /** The network without the certificate and the secret that the platform adds for peers. */
  readonly rpcToOtherSite?: Platform['rpc'];
  /** Without them, the node accepts no schemas. They are closed when it stops. */
  readonly schemaWorkers?: SchemaThreads | undefined;
  /** Set on real disks, which other programs can fill. */
  readonly watchesVolumes?: boolean;
  /** Sentences for `ottla doctor`. */
  readonly ignoredVariables?: readonly string[] | undefined;
  /** Default: whether the files are volatile. */
  readonly isInMemory?: boolean;
  /** For simulations with planted bugs. */
  readonly replicationRules?: BrokerOptions['replicationRules'];
  readonly deletionRule?: DeletionRule | undefined;
  readonly balancerPlanner?: BalancerPlanner | undefined;
  readonly metadataPlanner?: MetadataPlanner | undefined;
  /** For simulations, in place of the bucket that the settings name. */
  readonly remoteStorage?: BrokerOptions['remoteStorage'];
  /** For simulations, in which a lazy import would end at an unrepeatable moment. */
  readonly mirroring?: BrokerOptions['mirroring'];
  readonly standby?: BrokerOptions['standby'];
  /** The smallest read that is sent as a range of its file, in bytes. The batches of a simulation are small. */
  readonly rangeBytesMin?: number;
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
    const losses = new RecentLosses(platform.clock);
    const logger = losses.watching(platform.logger);
    return await assemble({ ...platform, logger, clock: clockOf(platform, options) }, options, undo, losses);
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

/** Records in memory belong to a test, which moves its clock on purpose. A node that is no broker lets nothing expire. */
function clockOf(
  { clock, files }: Platform,
  { settings, isInMemory = files.isVolatile }: AssembleOptions,
): Platform['clock'] {
  if (!isBroker(settings)) return clock;
  const limits = brokerSettings(settings.resolved).clock;
  return new NodeClock(clock, isInMemory === true ? { ...limits, waitMs: 0 } : limits);
}

async function assemble(
  platform: Platform,
  options: AssembleOptions,
  undo: Undo,
  losses: RecentLosses,
): Promise<AssembledNode> {
  const { settings, directory } = options;
  const watch = options.watch ?? new StartWatch(platform);
  const lock = options.lock ?? (await takeDataDirectory(platform.files, directory));
  undo.add(() => lock.release());
  const remoteStorage = options.remoteStorage ?? (await remoteStorageOf(platform, settings));
  const identity = await identityForStart(platform, { settings, directory, watch });
  const hasOldProtections = checkRestoredSecurity(platform, settings, identity);
  const protections = await ProtectionGuard.open(platform, { settings, directory, identity });
  const memory = await openKnownDirectoriesFile(platform.files, directory);
  logClusterWarnings(platform.logger, settings, identity);
  measureCertificate(platform.metrics, options.tls);
  const made = makeMetadata(platform, { ...options, identity, memory });
  const hasOthers = made.peers !== undefined;
  let hasStarted = false;
  let haltedBy = undefined as NodeError | undefined;
  // A program that embeds the node may not look at its failure, and the node must take no more writes.
  const halt = (error: NodeError): void => {
    haltedBy = error;
    watch.giveUp(error);
    options.onFailure(error);
    // The caller's own `stop` gets the same result.
    if (hasStarted) undo.run().catch(() => undefined);
  };
  const replicationServer = new ReplicationServer();
  const peerCallServer = new PeerCallServer();
  const behalf = new BehalfServer();
  // No other node calls a cluster of one, so its peer port must not be a way around the login.
  const isClosed = !hasOthers && settings.security.isSecured;
  const peer = await openPeerListener({
    rpc: options.tls?.forPeerPort(platform.rpc) ?? platform.rpc,
    listen: { host: settings.peerHost ?? settings.host, port: settings.peerPort },
    registrations: [
      ...made.registrations,
      ...(isClosed ? [] : [replicationServer.registration, peerCallServer.registration]),
      // These calls name their own user, so they would pass the ACLs of a node without logins too.
      ...(hasOthers ? [behalf.registration] : []),
    ].map((registration) => requiringSecret(registration, options.hostSecret)),
  });
  undo.add(() => peer.close());
  await startAndJoin(platform, { ...options, identity, watch, made, halt }, undo);
  const metadata = made.service;
  const joined = { metadata, members: () => membersOf(made.log.node.status().membership) };
  protections.check(metadata.image());
  mustHaveNoReplicas(metadata.image(), settings, identity.nodeId);
  if (remoteStorage === undefined && isBroker(settings)) mustNeedNoBucket(metadata.image());

  const { clock } = platform;
  if (clock instanceof NodeClock && clock.state.limits.waitMs > 0) {
    await compareWithLastTime({ ...platform, clock }, directory, made.self.hostId !== undefined);
    undo.add(keepLastTime({ ...platform, clock }, directory, () => hasCapability(metadata.image(), 'clockChecks')));
  }

  const nodeId = identity.nodeId as BrokerId;
  const resolved = settings.resolved;
  const reason = await whyReadsAreCopied(platform, resolved, directory);
  const usesSendfile = reason === undefined;
  const volumes = new Volumes(platform, {
    dataDirectory: directory,
    journalDirectory: ownJournalDirectory(resolved),
    minFreeBytes: brokerSettings(resolved).minFreeBytes,
  });
  const logDirectory = `${directory}/logs`;
  const logs = await openLogs(platform, {
    volume: options.watchesVolumes === true ? volumes : undefined,
    directory: logDirectory,
    metadata,
    resolved,
    nodeId,
    usesSendfile,
    deletionRule: options.deletionRule,
    rangeBytesMin: options.rangeBytesMin,
  });
  undo.add(() => logs.close());
  undo.add(async () => options.schemaWorkers?.close());
  undo.add(() => volumes.close());
  if (options.watchesVolumes === true) await volumes.start();
  const probed = probedDirectories(directory, resolved, volumes.hasOwnVolumeForLogs);
  const { sessionTimeoutMs } = brokerSettings(resolved);
  const wasEmpty = made.facts().isNew && logs.topicIds.size === 0;
  const marker = hasOthers
    ? await DirectoryMarker.open({ platform, nodeId, metadata, logs, logDirectory, sessionTimeoutMs, wasEmpty })
    : undefined;
  undo.add(async () => marker?.close());
  let kafkaListeners: readonly OpenListener[] = [];
  const { onUnknownSite, findings: callerFindings } = watchStandbyCalls(platform, { ...options, identity, made, halt });
  const broker = createBroker({
    platform,
    rpc: platform.rpc,
    login: loginOptions(settings, platform),
    replicationServer,
    peerCallServer,
    replicationRules: options.replicationRules,
    remoteStorage,
    mirroring: options.mirroring ?? mirroringOf(platform, settings),
    standby: options.standby ?? standbyOf({ ...platform, rpc: options.rpcToOtherSite ?? platform.rpc }, options),
    schemaWorkers: options.schemaWorkers,
    nodeId,
    registers: isBroker(settings),
    directoryId: identity.directoryId,
    marker,
    metadata,
    logManager: logs,
    settings: resolved,
    kafkaConfigs: () => kafkaConfigsOf({ settings, nodeId, logDirectory, kafkaListeners }),
    logDirectory,
    freeBytes: () => platform.files.freeBytes(logDirectory),
    handlesMax: platform.files.handlesMax,
    volumeBytes: () => platform.files.volumeBytes(logDirectory),
    usedBytes: platform.files.occupiedBytes?.bind(platform.files, logDirectory),
    measureSyncs: () =>
      syncTimes(platform.files, platform.clock, volumes.hasOwnVolumeForLogs ? logDirectory : directory),
    probeDisk: platform.files.isVolatile === true ? undefined : (calling) => probeDisk(platform.files, probed, calling),
    findings: (mayDescribe) => [
      ...nodeFindings({ logs, otherVolumes: volumes.others, ignoredVariables: options.ignoredVariables ?? [] }),
      ...protections.findings(joined),
      ...(options.tls?.findings(nodeId) ?? []),
      ...tokenFindings(resolved, metadata.image()),
      ...callerFindings(),
      ...foreignCallFindings(made),
      ...losses.findings(mayDescribe),
    ],
    openPorts: openPorts(settings),
    examineMetadata: await watchMetadataCopy(platform, directory, made.comparison),
    keptPaths: () => keptPaths(platform.files, directory),
    probePeers: () => made.peerChecks.probeAll(),
    readPath: { usesSendfile, reason: reason ?? '' },
    version: ottlaVersion,
  });
  undo.add(() => broker.stop(stopGraceMs));
  await broker.start();
  await createFirstUser(platform, { settings, broker, watch });
  await createListedUsers(platform, { settings, broker, metadata, watch });
  const listening = { settings, broker, metadata, nodeId, behalf, tls: options.tls, version: ottlaVersion };
  const clients = await openClientListeners(platform, { ...listening, onUnknownSite }, undo);
  kafkaListeners = clients.kafkaListeners;
  const endpoints = [...clients.endpoints, peerEndpoint(settings, made.address.current, peer.address.port)];
  if (isBroker(settings)) await watch.waitFor(() => 'the broker is not registered', register(broker, endpoints));
  // A broker with wrong metadata must not go on serving while it waits for others to take its partitions.
  undo.add(() => (made.comparison?.difference === undefined ? broker.prepareStop() : Promise.resolve()));
  undo.add(await protections.remember(joined, watch));
  // From its first complete start on, a restored node follows its settings like any other.
  if (hasOldProtections) await amendIdentity(platform.files, directory, { protections: undefined });
  undo.add(await keepClusterKnown(platform, { directory, identity }, made));
  if (haltedBy !== undefined) throw haltedBy;
  hasStarted = true;
  made.identityLoop.noteStarted();
  const { isNew, joinedAt, initialVoters } = made.facts();
  const parts = {
    hasCreatedCluster: isNew && joinedAt === undefined && initialVoters.length > 0,
    identity,
    broker,
    metadata,
    peerChecks: made.peerChecks,
    logs,
    behalf,
    kafka: clients.kafka,
    grpc: clients.grpc,
    peer: peer.address,
  };
  return { ...parts, removedBecause: () => removedReason(made), stop: () => undo.run() };
}

function isBroker({ roles }: NodeSettings): boolean {
  return roles.includes('broker');
}

/** A node that was a broker must not stop to be one while partitions have replicas on it. */
function mustHaveNoReplicas({ topics }: MetadataImage, settings: NodeSettings, nodeId: number): void {
  if (isBroker(settings)) return;
  let count = 0;
  for (const { partitions } of topics.values())
    for (const { replicas } of partitions) if (replicas.includes(nodeId as BrokerId)) count += 1;
  if (count === 0) return;
  throw new NodeError(
    'invalidSettings',
    `node ${nodeId} has replicas of partitions (${count}), but its roles are only "metadata"; nothing was changed; start it with --roles metadata,broker, move the replicas with \`ottla cluster decommission ${nodeId} --execute\`, then start it with the new roles`,
  );
}

async function register(broker: Broker, endpoints: readonly BrokerEndpoint[]): Promise<void> {
  const outcome = await broker.register(endpoints);
  if (outcome.code !== ErrorCode.NONE) {
    throw new NodeError('metadata', `the node could not register with its cluster: ${outcome.message}`);
  }
}

/** With `peer.port=0`, only the open listener knows the port. */
function peerEndpoint({ security }: NodeSettings, address: string, openPort: number): BrokerEndpoint {
  const { host = '', port = 0 } = peerPlaceOf(address) ?? {};
  return { name: 'peer', securityProtocol: security.peer, host: advertisable(host), port: port || openPort };
}
