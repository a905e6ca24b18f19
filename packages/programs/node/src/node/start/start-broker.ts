/**
 * The fourth phase of a start: create the broker, start it, and create the users that the settings name. The ports for clients are still
 * closed, so no login can fail for lack of these users.
 */
import { type BrokerId, ottlaVersion, type Platform, type RpcCallInfo } from '@ottla/base';
import {
  type Broker,
  type BrokerOptions,
  createBroker,
  type LoginOptions,
  loginSettings,
  type NodeFinding,
} from '@ottla/broker';
import { nodeHashing } from '@ottla/platform-node';
import { stopGraceMs } from '../../limits.ts';
import { tokenFindings } from '../../login/token-findings.ts';
import { createTokenVerifier } from '../../login/token-verifier.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';
import { openPorts } from '../../settings/security.ts';
import type { OpenListener } from '../client-listeners.ts';
import { probeDisk, probedDirectories, syncTimes } from '../disk-probe.ts';
import { createFirstUser } from '../first-user.ts';
import { type KeyedNode, pairProofFor } from '../identity/pair-proof.ts';
import { watchStandbyCalls } from '../identity/standby-claim.ts';
import { kafkaConfigsOf } from '../kafka-configs.ts';
import { keptPaths } from '../kept-directories.ts';
import { createListedUsers } from '../listed-users.ts';
import { foreignCallFindings } from '../metadata.ts';
import { watchMetadataCopy } from '../metadata-findings.ts';
import { nodeFindings, openDirectoryFindings } from '../node-findings.ts';
import type { NodeWithLogs } from './open-storage.ts';
import { isBroker, type Start } from './start.ts';

export interface NodeWithBroker extends NodeWithLogs {
  readonly broker: Broker;
  /** Empty until the next phase has opened them. The broker reports their addresses as configs. */
  readonly kafkaListeners: OpenListener[];
  /** Gets the calls of a standby that is not paired with this cluster. */
  readonly onUnknownSite: (call: RpcCallInfo) => void;
}

export async function startBroker(start: Start, node: NodeWithLogs): Promise<NodeWithBroker> {
  const { platform, options, watch, halt, undo } = start;
  const { settings } = options;
  const { identity, made, logDirectory } = node;
  const nodeId = identity.nodeId as BrokerId;
  const metadata = made.service;
  const kafkaListeners: OpenListener[] = [];
  const standbyCalls = watchStandbyCalls(platform, { ...options, identity, made, halt });
  const broker = createBroker({
    platform,
    rpc: platform.rpc,
    version: ottlaVersion,
    settings: settings.resolved,
    nodeId,
    directoryId: identity.directoryId,
    registers: isBroker(settings),
    metadata,
    login: loginOptions(settings, platform),
    replicationServer: node.servers.replicationServer,
    peerCallServer: node.servers.peerCallServer,
    replicationRules: options.replicationRules,
    remoteStorage: node.remoteStorage,
    mirroring: options.mirroring ?? mirroringOf(platform, settings),
    standby: options.standby ?? standbyOf({ ...platform, rpc: options.rpcToOtherSite ?? platform.rpc }, options),
    schemaWorkers: options.schemaWorkers,
    kafkaConfigs: () => kafkaConfigsOf({ settings, nodeId, logDirectory, kafkaListeners }),
    ...storageOptions(start, node),
    ...(await diagnosisOptions(start, node, standbyCalls.findings)),
  });
  undo.add(() => broker.stop(stopGraceMs));
  await broker.start();
  await createFirstUser(platform, { settings, broker, watch });
  await createListedUsers(platform, { settings, broker, metadata, watch });
  return { ...node, broker, kafkaListeners, onUnknownSite: standbyCalls.onUnknownSite };
}

type StorageOption =
  | 'logManager'
  | 'logDirectory'
  | 'marker'
  | 'handlesMax'
  | 'freeBytes'
  | 'volumeBytes'
  | 'usedBytes'
  | 'measureSyncs'
  | 'probeDisk';

/** The logs, and how the broker measures their disk. */
function storageOptions({ platform, options }: Start, node: NodeWithLogs): Pick<BrokerOptions, StorageOption> {
  const { files, clock } = platform;
  const { settings, directory } = options;
  const { logs, logDirectory, marker, volumes } = node;
  const probed = probedDirectories(directory, settings.resolved, volumes.hasOwnVolumeForLogs);
  return {
    logManager: logs,
    logDirectory,
    marker,
    freeBytes: () => files.freeBytes(logDirectory),
    handlesMax: files.handlesMax,
    volumeBytes: () => files.volumeBytes(logDirectory),
    usedBytes: files.occupiedBytes?.bind(files, logDirectory),
    measureSyncs: () => syncTimes(files, clock, volumes.hasOwnVolumeForLogs ? logDirectory : directory),
    probeDisk: files.isVolatile === true ? undefined : (calling) => probeDisk(files, probed, calling),
  };
}

type DiagnosisOption =
  'findings' | 'openPorts' | 'examineMetadata' | 'examineDirectory' | 'keptPaths' | 'probePeers' | 'readPath';

/** The facts that `ottla doctor` gets from the node around the broker. */
async function diagnosisOptions(
  { platform, options, losses }: Start,
  { identity, made, protections, cluster, logs, volumes, readPath }: NodeWithLogs,
  callerFindings: () => NodeFinding[],
): Promise<Pick<BrokerOptions, DiagnosisOption>> {
  const { settings, directory } = options;
  return {
    findings: (mayDescribe) => [
      ...nodeFindings({ logs, otherVolumes: volumes.others, ignoredVariables: options.ignoredVariables ?? [] }),
      ...protections.findings(cluster),
      ...(options.tls?.findings(identity.nodeId) ?? []),
      ...tokenFindings(settings.resolved, made.service.image()),
      ...callerFindings(),
      ...foreignCallFindings(made),
      ...losses.findings(mayDescribe),
    ],
    openPorts: openPorts(settings),
    examineMetadata: await watchMetadataCopy(platform, directory, made.comparison),
    examineDirectory: () => openDirectoryFindings(platform.files, directory),
    keptPaths: () => keptPaths(platform.files, directory),
    probePeers: () => made.peerChecks.probeAll(),
    readPath,
  };
}

/** What the broker of a node needs for logins. */
function loginOptions(settings: NodeSettings, platform: Pick<Platform, 'clock' | 'timers' | 'logger'>): LoginOptions {
  const { issuers } = loginSettings(settings.resolved);
  return {
    hashing: nodeHashing,
    verifyToken: issuers.length === 0 ? undefined : createTokenVerifier(issuers, platform),
    isSecured: settings.security.isSecured,
  };
}

/** Loads the code for mirrors. The broker asks for it when the cluster has a mirror, or at the first call about one. */
function mirroringOf(platform: Platform, settings: NodeSettings): BrokerOptions['mirroring'] {
  return async (parts) => {
    const [{ NodeMirroring }, { sourceSecurity }, { httpGet }] = await Promise.all([
      import('@ottla/mirror'),
      import('../../security/source-security.ts'),
      import('../http-get.ts'),
    ]);
    return new NodeMirroring({ ...platform, ...parts, security: sourceSecurity(settings) }, httpGet);
  };
}

/** Loads the code for two sites. The broker asks for it when the cluster is paired, or at the first call that pairs it. */
function standbyOf(platform: Platform, node: KeyedNode): BrokerOptions['standby'] {
  return async (parts) => {
    const [{ NodeStandby }, { sourceSecurity }] = await Promise.all([
      import('@ottla/standby'),
      import('../../security/source-security.ts'),
    ]);
    return new NodeStandby({
      ...platform,
      ...parts,
      security: sourceSecurity(node.settings, 'pair'),
      pairProofFor: (call) => pairProofFor(node, call),
    });
  };
}
