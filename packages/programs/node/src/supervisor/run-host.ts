/** `ottla start --brokers`: runs the supervisor until the process gets a signal. It handles signals and standard output. */
import { randomBytes } from 'node:crypto';
import { assert, printable } from '@ottla/base';
import {
  createFileSystemWithoutNativeCalls,
  createNodePlatform,
  createNodeRandomness,
  keepAliveTimers,
  nodeClock,
} from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';
import { freePorts } from '../cluster/free-ports.ts';
import { HttpSecurity } from '../http/http-security.ts';
import { securityWarnings, singleNodeWarnings } from '../node/cluster-warnings.ts';
import { enrolment, needsEnrolment } from '../node/identity/enrolment.ts';
import { defaultNodeId, type NodeIdentity, randomId } from '../node/identity/identity.ts';
import { openHttp } from '../node/node-status.ts';
import { StartWatch } from '../node/start-watch.ts';
import { Undo } from '../node/undo.ts';
import { announce, loggerOf, type RunOptions, type StartOutput, whenStopIsRequested } from '../process/process-io.ts';
import { runNode } from '../process/run-node.ts';
import { openNodeTls } from '../security/node-tls.ts';
import { wantedBrokers } from '../settings/host-settings.ts';
import { httpApiOffBecause } from '../settings/http-api-off.ts';
import { namesPeers } from '../settings/joining.ts';
import { grantedMemory, systemBytesOf } from '../settings/memory.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { resolveNodeSettings } from '../settings/resolve.ts';
import { autoRule, brokerCount, grantedCores } from './broker-count.ts';
import { brokerSource, checkLayout, type HostLayout } from './broker-settings.ts';
import { Host } from './host.ts';
import { type HostContent, HostDirectory } from './host-directory.ts';
import { HostHttp } from './host-http.ts';
import { brokerHeapShare } from './limits.ts';

interface HostPlan {
  readonly count: number;
  readonly directory: HostDirectory;
  readonly content: HostContent & { readonly ids: HostIds | undefined };
  readonly layout: HostLayout;
}

/** Resolves with the exit code. One broker runs in this process, unless others must be drained. */
export async function runHost(settings: NodeSettings, options: RunOptions): Promise<number> {
  const directory = new HostDirectory(createFileSystemWithoutNativeCalls(), settings);
  const content = await directory.read();
  const staying = content.further.filter((index) => !content.leaving.includes(index));
  const resources = { cores: grantedCores(), systemBytes: systemBytesOf(grantedMemory()) };
  const count = brokerCount(settings, resources, staying);
  if (wantedBrokers(settings.resolved) === 'auto')
    loggerOf(settings, options).info('supervisor.brokers_chosen', {
      brokers: count,
      ...resources,
      rule: autoRule,
    });
  if (count === 1 && content.further.length === 0) return runNode(settings, options);
  const ids = needsEnrolment(settings, content.identity) ? await enrolHost(settings, options) : content.identity;
  const layout = await layoutOf(settings, { ...content, ids }, count);
  checkLayout(layout);
  const undo = new Undo();
  try {
    return await supervise({ count, directory, content: { ...content, ids }, layout }, options, undo);
  } finally {
    await undo.run();
  }
}

type HostIds = Pick<NodeIdentity, 'nodeId' | 'clusterId'>;

/** The ids of all brokers follow from that of the first one, so the supervisor asks for it. */
async function enrolHost(settings: NodeSettings, output: StartOutput): Promise<HostIds | undefined> {
  const logger = loggerOf(settings, output);
  const tls = openNodeTls(settings, { logger, clock: nodeClock });
  const { rpc, workerPool } = createNodePlatform({ rpc: createGrpcNetwork, logger });
  const platform = { rpc: tls?.withPeerChannels(rpc) ?? rpc, timers: keepAliveTimers, logger };
  const watch = new StartWatch(platform);
  void whenStopIsRequested(output).then(() => watch.stop());
  try {
    return await enrolment(platform, { settings, watch });
  } finally {
    tls?.close();
    await workerPool.close();
  }
}

async function layoutOf(
  settings: NodeSettings,
  content: HostContent & { readonly ids: HostIds | undefined },
  count: number,
): Promise<HostLayout> {
  const randomness = createNodeRandomness();
  const indexes = [...new Set([...Array.from({ length: count }).keys(), ...content.further])];
  const portCount = settings.peerPort === 0 && !namesPeers(settings) ? Math.max(...indexes) + 1 : 0;
  return {
    settings,
    firstId: content.ids?.nodeId ?? settings.nodeId ?? defaultNodeId,
    clusterId: content.ids?.clusterId ?? settings.clusterId ?? randomId(randomness),
    indexes,
    memory: grantedMemory(),
    freePeerPorts: await freePorts(settings.peerHost ?? '127.0.0.1', portCount, randomness),
  };
}

async function supervise(plan: HostPlan, { program, ...output }: RunOptions, undo: Undo): Promise<number> {
  const { layout } = plan;
  const { settings, firstId } = layout;
  const logger = loggerOf(settings, output);
  const signal = whenStopIsRequested(output);
  for (const message of settings.warnings ?? []) logger.warn('settings.of_kafka', { message });
  for (const message of securityWarnings(settings)) logger.warn('security.open', { message });
  const lock = await plan.directory.lock();
  undo.add(() => lock.release());
  const tls = openNodeTls(resolveNodeSettings([brokerSource(layout, 0)]), { logger, clock: nodeClock });
  undo.add(async () => tls?.close());
  const hostSecret = namesPeers(settings) ? undefined : randomBytes(32).toString('hex');
  const host: Host = new Host({
    ...plan,
    firstId,
    program,
    logger,
    nodeFlags: nodeFlagsOf(layout),
    orderOf: (index) => ({ source: brokerSource(layout, index), httpPort: listener.port, hostSecret }),
    readRequest: (id) => http.readRequest(id),
  });
  const security = new HttpSecurity(settings, tls, { logger, clock: nodeClock });
  const http = new HostHttp(host, security, httpApiOffBecause(settings));
  const listener = await openHttp(settings, http);
  undo.add(() => listener.close());
  undo.add(async () => {
    await host.stop();
  });
  await Promise.race([signal, host.start().then(() => announceHost(host, plan, output))]);
  await signal;
  const problems = await host.stop();
  for (const problem of problems) process.stderr.write(`ottla: ${printable(problem)}; acknowledged records are safe\n`);
  return problems.length === 0 ? 0 : 1;
}

/** Each process would size its heap as if it had the container for itself. A limit that the user has set is for each broker. */
function nodeFlagsOf({ memory, indexes }: HostLayout): readonly string[] {
  const flags = process.execArgv.filter((flag) => !flag.startsWith('--inspect'));
  const heapBytes = (systemBytesOf(memory) / indexes.length) * brokerHeapShare;
  const hasLimit = /--max[-_]old[-_]space[-_]size/.test([process.env['NODE_OPTIONS'], ...flags].join(' '));
  if (hasLimit || heapBytes >= memory.heapBytes) return flags;
  return [...flags, `--max-old-space-size=${Math.floor(heapBytes / 2 ** 20)}`];
}

function announceHost(host: Host, { count, layout, content }: HostPlan, output: StartOutput): void {
  const { settings, clusterId } = layout;
  const brokers = host.stayingBrokers.flatMap(({ id, ports }) => (ports === undefined ? [] : [{ nodeId: id, ports }]));
  const [first] = brokers;
  assert(first !== undefined, 'a host that has started has its first broker');
  const remarks = [...singleNodeWarnings(settings, content.identity === undefined)];
  if (host.missingBecause !== undefined)
    remarks.push(`waiting: ${count - brokers.length} of ${count} brokers are not started yet. ${host.missingBecause}`);
  const leaving = host.brokers.filter(({ index }) => index >= count).map(({ id }) => id);
  if (leaving.length > 0)
    remarks.push(`leaving: these brokers run until the others have their replicas: ${leaving.join(', ')}`);
  // A host that has joined got its ids from the cluster. One of several initial voters may be returning with an empty disk.
  const isSoleVoter = settings.initialVoters.size === 1 && settings.initialVoters.has(layout.firstId);
  const hasCreatedCluster = content.ids === undefined && (isSoleVoter || !namesPeers(settings));
  announce({ ...first, hasCreatedCluster, clusterId, host: settings.host, remarks, brokers }, settings, output);
}
