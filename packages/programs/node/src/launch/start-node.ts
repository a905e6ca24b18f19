/**
 * `startNode`: a real node in the caller's process. It selects the real platform (or memory instead of a disk) and
 * opens the HTTP listener, which exists only on the real platform.
 */

import { resolve } from 'node:path';
import {
  formatSetting,
  type Logger,
  type Metrics,
  nodeAddressPath,
  type Platform,
  type SettingSource,
  type SettingValue,
  settingValue,
  silentLogger,
  type Timers,
} from '@ottla/base';
import type { SessionId } from '@ottla/metadata-core';
import {
  createFileSystemWithoutNativeCalls,
  createNodePlatform,
  createPrometheusMetrics,
  nodeClock,
  nodeTimers,
  type PrometheusMetrics,
  unpacedByteNetwork,
} from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';
import { HoldingsFile, takeHoldings } from '../holdings/holdings-file.ts';
import { releaseHoldings } from '../holdings/release-holdings.ts';
import type { HttpListener } from '../http/http-listener.ts';
import { HttpSecurity } from '../http/http-security.ts';
import { type AssembledNode, assembleNode } from '../node/assemble.ts';
import { securityWarnings } from '../node/cluster-warnings.ts';
import {
  explainedToApplication,
  mustBeFree,
  takeDataDirectory,
  takeDataDirectoryWhenFree,
} from '../node/data-directory.ts';
import { DirectoryWatch } from '../node/directory-watch.ts';
import { mustBeOnlyBroker } from '../node/further-brokers.ts';
import { hideFromGit } from '../node/git-ignore.ts';
import { HttpApi } from '../node/http-api.ts';
import { NodeStatus, openHttp } from '../node/node-status.ts';
import type { NodePorts } from '../node/ports-file.ts';
import { makeRoomForStart } from '../node/reserve-file.ts';
import { RestartNeeded } from '../node/restart-needed.ts';
import { StartWatch } from '../node/start-watch.ts';
import { NodeError } from '../node-error.ts';
import { createSchemaThreads } from '../schemas/schema-workers.ts';
import { sendingSecret } from '../security/host-secret.ts';
import { type NodeTls, openNodeTls } from '../security/node-tls.ts';
import { withTestSecurity } from '../security/test-security.ts';
import { isPortClosed, type PortName, portNames, withClosedPorts } from '../settings/closed-ports.ts';
import { grantedMemory, withinGrantedMemory } from '../settings/memory.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { nodeSettings } from '../settings/node-settings.ts';
import { closedBecause } from '../settings/peer-port.ts';
import { withPlainSettings } from '../settings/plain-settings.ts';
import { resolveNodeSettings } from '../settings/resolve.ts';
import { workerEntry } from '../worker-entry.ts';
import { startAndApply } from './apply-option.ts';
import { createDefaultLogger } from './default-logger.ts';
import { joinedSettings } from './joined-settings.ts';
import { restoreOrRefuse } from './lost-volume.ts';
import { createMemoryDisk, type MemoryDisk } from './memory-disk.ts';
import { warnOfMissingFiles } from './missing-files.ts';
import { handleOf } from './node-handle.ts';
import { NodeSockets } from './node-sockets.ts';
import { OwnNetwork } from './own-network.ts';
import { checkRealTimers } from './real-timers.ts';
import type { Node } from './running-node.ts';

export type { Node };

/** The options of `startNode`. Either `dataDir` or `memory` is required. */
export interface StartNodeOptions {
  /** The directory for all durable data. It is created if it does not exist. */
  readonly dataDir?: string;
  /**
   * Lets several processes use the node of `dataDir`, as during `pm2 reload` or in PM2's cluster mode. One of them runs the node, and
   * another takes it over when that one ends. Each must pass this option. Default: a second process gets the error `dataDirectoryInUse`.
   */
  readonly shared?: boolean;
  /** Keep all data in memory. This is fast, and the data is lost when the node stops. */
  readonly memory?: boolean;
  /**
   * The ports to open; 0 is a free one. With `dataDir`, the others stay closed, unless the node has peers, TLS or logins. Otherwise they
   * get free ports, which `Node.ports` contains.
   */
  readonly ports?: Partial<NodePorts>;
  /** Address to listen on. Default: 127.0.0.1. */
  readonly host?: string;
  /** Any other setting by its name: `{ 'log.retention.ms': 60_000 }`. */
  readonly settings?: Readonly<Record<string, SettingValue>>;
  /** Requires TLS and a login, with a new CA and the super user `admin`. `Node.security` has what clients need. */
  readonly security?: boolean;
  /**
   * A cluster file, as used by `ottla apply`. Its topics, queues and other objects are created before the start
   * resolves.
   */
  readonly apply?: string | URL;
  /** Receives the node's log events. Default: errors and failed background work are printed on standard error. */
  readonly logger?: Logger;
}

/** Users call it through `lazy-exports.ts`, which has its documentation. */
export async function startNode(options: StartNodeOptions): Promise<Node> {
  checkOptions(options);
  const plain = withPlainSettings(options);
  await checkRealTimers();
  await warnOfMissingFiles();
  const logger = options.logger ?? createDefaultLogger();
  const askedPorts = options.memory === true ? undefined : askedPortsOf(plain);
  const choice = {
    memory: options.memory === true,
    logger,
    hasDefaultLogger: options.logger === undefined,
    isEmbedded: true,
    askedPorts,
  };
  const start = async (defaults: readonly SettingSource[]): Promise<Node> => {
    const given = resolveNodeSettings([sourceOf(plain), ...defaults]);
    if (options.shared !== true) return await startNodeWith(given, choice);
    const { startSharedNode } = await import('./shared-node.ts');
    const settings = await completed(given, choice);
    return await startSharedNode({
      settings,
      logger,
      start: (stopRequested) => startNodeWith(given, { ...choice, stopRequested, isShared: true }),
    });
  };
  const startSecured = (): Promise<Node> =>
    withTestSecurity({ ...plain, nodeIds: [Number(plain.settings?.['node.id'] ?? 1)] }, start);
  return startAndApply(options, options.security === true ? startSecured : () => start([]), (node) => [node]).catch(
    (error: unknown) => {
      throw explainedToApplication(error);
    },
  );
}

/** The parts of the platform that the caller selects. */
export interface PlatformChoice {
  /** Keeps all data in memory, on a new disk or on this one. */
  readonly memory: boolean | MemoryDisk;
  readonly logger: Logger;
  /** The application has passed no logger, so a node that stops itself also emits a warning of the process. */
  readonly hasDefaultLogger?: boolean;
  /** The node runs in an application, so its directory may be inside a project. */
  readonly isEmbedded?: boolean;
  /** The caller waits for a locked directory itself, and can use the node of its next holder meanwhile. */
  readonly isShared?: boolean;
  /** If set, the node leaves its other ports closed where it can. */
  readonly askedPorts?: readonly PortName[] | undefined;
  /** Cancels the start when it resolves, also while the node waits for others. */
  readonly stopRequested?: Promise<unknown>;
  /** The result of `environmentWarnings`, for `ottla doctor`. */
  readonly ignoredVariables?: readonly string[];
  /** Wraps the real timers, for example to count them. */
  readonly aroundTimers?: (timers: Timers) => Timers;
  /** Lets the caller end or pause the node as if it were a process of its own. */
  readonly process?: ProcessControl;
  /** Set for one of several brokers of a host. `status` is a `NodeStatus`, whose type would publish those of the HTTP server. */
  readonly supervisor?: { readonly httpPort: number; attach(status: object): void };
  /** Set for the brokers of a host that is a cluster of its own. */
  readonly hostSecret?: string | undefined;
}

/** The caller's hold on a node that is like a process of its own. */
export interface ProcessControl {
  /** Wraps the ports of the node. */
  wrap(platform: Platform): Platform;
  /** Registers how to close something that the node has opened beside its ports. */
  owns(close: () => Promise<void>): void;
  assembled(node: AssembledNode): void;
}

/** Starts a node from resolved settings. The command line program uses this function. */
export async function startNodeWith(given: NodeSettings, choice: PlatformChoice): Promise<Node> {
  const settings = await completed(given, choice);
  const metrics = createPrometheusMetrics();
  if (choice.supervisor === undefined)
    for (const message of securityWarnings(settings)) choice.logger.warn('security.open', { message });
  let tls: NodeTls | undefined;
  try {
    tls = openNodeTls(settings, { logger: choice.logger, clock: nodeClock });
    return await startMeasured(withinGrantedMemory(settings, grantedMemory()), choice, metrics, tls);
  } catch (error) {
    tls?.close();
    metrics.close();
    if (error instanceof RestartNeeded) return await startNodeWith(settings, choice);
    throw error;
  }
}

async function completed(given: NodeSettings, { memory, askedPorts }: PlatformChoice): Promise<NodeSettings> {
  const joined = await joinedSettings(given, { hasDirectory: memory === false });
  return askedPorts === undefined ? joined : withClosedPorts(joined, askedPorts);
}

async function startMeasured(
  settings: NodeSettings,
  choice: PlatformChoice,
  metrics: PrometheusMetrics,
  tls: NodeTls | undefined,
): Promise<Node> {
  const own = platformFor(settings, choice, metrics);
  const directories = new DirectoryWatch(own);
  const watched = choice.memory === false ? directories.platform : own;
  const wrapped = choice.process?.wrap(watched) ?? watched;
  const { hostSecret } = choice;
  const platform = { ...wrapped, rpc: sendingSecret(tls?.withPeerChannels(wrapped.rpc) ?? wrapped.rpc, hostSecret) };
  const directory = choice.memory === false ? resolve(settings.dataDir) : '/ottla';
  const { promise: failed, resolve: fail } = Promise.withResolvers<Error>();
  const watch = new StartWatch(platform);
  void choice.stopRequested?.then(() => watch.stop());
  const state = new NodeStatus(settings, watch, metrics, new HttpSecurity(settings, tls, platform));
  const watchesVolumes = choice.memory === false;
  const isEmbedded = choice.isEmbedded === true;
  if (watchesVolumes && choice.supervisor === undefined)
    await restoreOrRefuse(own, { settings, directory, watch, isEmbedded });
  const makeRoom = async (): Promise<void> => {
    if (!watchesVolumes) return;
    await mustBeFree(own.files, directory);
    await makeRoomForStart(platform.files, directory);
  };
  // Lock the directory before any listener opens. If a node is started twice, the error then names the directory and
  // not a port of the first process.
  const lock = await (choice.isShared === true
    ? makeRoom().then(() => takeDataDirectory(platform.files, directory))
    : takeDataDirectoryWhenFree(platform, directory, watch, makeRoom));
  // A killed process has left its address, and this node is not ready yet.
  if (watchesVolumes) await platform.files.remove(`${directory}/${nodeAddressPath}`).catch(() => undefined);
  const sockets = new NodeSockets(settings, directory, platform.logger);
  const http = await exposeStatus(state, { settings, platform, directory, sockets }, choice).catch(
    async (error: unknown) => {
      await lock.release();
      throw error;
    },
  );
  const schemaWorkers = createSchemaThreads();
  choice.process?.owns(async () => {
    metrics.close();
    tls?.close();
    await own.workerPool.close();
    await schemaWorkers.close();
    await http.close();
    await state.httpApi?.close();
  });
  try {
    const onFailure = (error: Error): void => {
      state.failure ??= error;
      fail(error);
      watch.giveUp(error);
    };
    directories.onLoss = (error) => {
      onFailure(error);
      // An application may not check the failure. Without a logger, it would then see only refused connections.
      if ((choice.logger === silentLogger || choice.hasDefaultLogger === true) && !state.isStopping)
        process.emitWarning(`Ottla stops: ${error.message}`);
      state.node?.stop().catch(() => undefined);
    };
    if (watchesVolumes && isEmbedded) await hideFromGit(platform, directory);
    const options = { settings, directory, lock, onFailure, watch, tls, hostSecret, schemaWorkers };
    const network = new OwnNetwork(settings, platform.timers, sockets.grpc?.host);
    state.node = await assembleNode(platform, {
      ...options,
      ownRpc: network.memory,
      socket: sockets.grpc,
      watchesVolumes,
      rpcToOtherSite: wrapped.rpc,
      ignoredVariables: choice.ignoredVariables,
    });
    state.node.broker.keepHistory();
    if (closedBecause(settings) === undefined) state.node.peerChecks.begin();
    state.httpApi = new HttpApi(state.node, platform, settings);
    choice.process?.assembled(state.node);
    const { broker, metadata } = state.node;
    const isSessionOpen = (id: number): boolean =>
      metadata.image().coordination.sessions.get(id as SessionId) !== undefined;
    await takeHoldings(own, directory, (left) => releaseHoldings(platform, broker.services, left));
    return await handleOf(state.node, {
      platform,
      settings,
      directory,
      failed,
      metrics,
      state,
      http,
      tls,
      directories,
      lock,
      network,
      sockets,
      mountPoint: state.httpApi,
      isEmbedded,
      holdings: choice.memory === false ? new HoldingsFile(wrapped, directory, isSessionOpen) : undefined,
    });
  } catch (error) {
    state.isStopping = true;
    // The reason for the failed start is more important than an error while closing.
    await state.node?.stop().catch((failure: unknown) => {
      platform.logger.error('node.close_failed', { error: failure });
    });
    await platform.workerPool.close();
    await http.close();
    throw error;
  }
}

/** Opens the first listener, so that operators can see which nodes a start waits for. A supervisor has that listener itself. */
async function exposeStatus(
  status: NodeStatus,
  node: {
    readonly settings: NodeSettings;
    readonly platform: Platform;
    readonly directory: string;
    readonly sockets: NodeSockets;
  },
  { supervisor }: PlatformChoice,
): Promise<HttpListener> {
  if (supervisor !== undefined) {
    supervisor.attach(status);
    return { port: supervisor.httpPort, close: () => Promise.resolve() };
  }
  await mustBeOnlyBroker(node.platform.files, node.directory, node.settings);
  if (!isPortClosed(node.settings, 'http')) return openHttp(node.settings, status);
  const listener = await node.sockets.open(() => openHttp({ host: node.sockets.hostOf('http'), httpPort: 0 }, status));
  return listener ?? { port: 0, close: () => Promise.resolve() };
}

function platformFor(
  { resolved }: NodeSettings,
  { memory, logger, aroundTimers }: PlatformChoice,
  metrics: Metrics,
): Platform {
  const allowsNativeCalls = settingValue(resolved, nodeSettings.nativeCalls);
  const overrides = {
    ...(aroundTimers === undefined ? {} : { timers: aroundTimers(nodeTimers) }),
    ...(allowsNativeCalls ? {} : { files: createFileSystemWithoutNativeCalls() }),
    // A node on disk has loaded the native calls for the lock of its directory. A node in memory starts sooner without them.
    ...(allowsNativeCalls && memory === false ? { bytes: unpacedByteNetwork } : {}),
  };
  const common = { rpc: createGrpcNetwork, logger, metrics, overrides };
  if (memory === false) return createNodePlatform({ ...common, workerEntry });
  return { ...createNodePlatform(common), ...(memory === true ? createMemoryDisk() : memory) };
}

const optionNames = ['dataDir', 'shared', 'memory', 'ports', 'host', 'settings', 'security', 'logger', 'apply'];

function checkOptions(options: StartNodeOptions): void {
  // A caller in JavaScript may pass nothing, or only a path.
  if (typeof options !== 'object' || (options as unknown) === null)
    throw new NodeError('invalidSettings', "startNode needs options, for example { dataDir: 'ottla-data' }");
  const unknown = Object.keys(options).find((name) => !optionNames.includes(name));
  if (unknown !== undefined) {
    throw new NodeError(
      'invalidSettings',
      `startNode has no option ${unknown}; its options are ${optionNames.join(', ')}, and every setting by its name in settings`,
    );
  }
  const { ports = {}, shared = false } = options;
  if (typeof shared !== 'boolean')
    throw new NodeError('invalidSettings', `shared is ${JSON.stringify(shared)}; it must be true or false`);
  if (typeof ports !== 'object' || Object.keys(ports).some((name) => !portNames.includes(name as PortName)))
    throw new NodeError(
      'invalidSettings',
      `ports is ${JSON.stringify(ports)}; it must be an object with kafka, grpc, peer or http`,
    );
  if ((options.memory === true) === (options.dataDir !== undefined)) {
    throw new NodeError('invalidSettings', 'startNode needs one place for its data: give dataDir, or memory: true');
  }
}

/** The `ports` of an earlier node can be passed on, because a copy has only the open ones. */
function askedPortsOf({ ports, settings = {} }: StartNodeOptions): readonly PortName[] {
  const given = { ...ports };
  return portNames.filter((name) => (given[name] ?? settings[nodeSettings[`${name}Port`].name]) !== undefined);
}

function sourceOf(options: StartNodeOptions): SettingSource {
  const ports = { ...options.ports };
  const texts = new Map<string, string>();
  for (const [name, value] of Object.entries(options.settings ?? {})) texts.set(name, formatSetting(value));
  if (options.dataDir !== undefined) texts.set(nodeSettings.dataDir.name, options.dataDir);
  if (options.host !== undefined) texts.set(nodeSettings.host.name, options.host);
  for (const listener of portNames) {
    const { name } = nodeSettings[`${listener}Port`];
    texts.set(name, String(ports[listener] ?? texts.get(name) ?? 0));
  }
  return { name: 'options of startNode', texts };
}
