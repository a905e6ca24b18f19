/**
 * `startCluster`: several real nodes in the caller's process, which form one cluster. It selects their machines, ports
 * and directories, and starts them.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatSetting, hostAndPort, type SettingSource, silentLogger } from '@ottla/base';
import { checkRuntime, createNodeRandomness } from '@ottla/platform-node';
import { type ClusterSize, type StartClusterOptions, sizeOf } from '../cluster/cluster-options.ts';
import { withFreePorts } from '../cluster/free-ports.ts';
import { chosenPorts, settingIn, withSettingsAsOptions } from '../cluster/start-cluster-settings.ts';
import { startAndApply } from '../launch/apply-option.ts';
import { checkRealTimers } from '../launch/real-timers.ts';
import { type NodeIdentity, randomId } from '../node/identity/identity.ts';
import type { NodePorts } from '../node/ports-file.ts';
import { invalidSettings } from '../node-error.ts';
import { withTestSecurity } from '../security/test-security.ts';
import { nodeSettings } from '../settings/node-settings.ts';
import { withPlainSettings } from '../settings/plain-settings.ts';
import { resolveNodeSettings } from '../settings/resolve.ts';
import { type Cluster, startMembers } from './cluster.ts';
import type { MachineAddress, Machines, MachinesOptions } from './machine.ts';
import { PlannedErrors } from './planned-errors.ts';
import { createRealMachines } from './real-machines.ts';

/** Users call it through `lazy-exports.ts`, which has its documentation. */
export async function startCluster(options: StartClusterOptions = {}): Promise<Cluster> {
  const size = sizeOf(options);
  return await startAndApply(
    options,
    () => startNodes(withSettingsAsOptions(withPlainSettings(options)), size),
    ({ nodes }) => nodes.slice(0, size.brokers),
  );
}

async function startNodes(options: StartClusterOptions, size: ClusterSize): Promise<Cluster> {
  if (options.clock === 'virtual') return await startVirtual(options, size);
  if (options.seed !== undefined)
    process.emitWarning("startCluster ignores seed with a real clock; set clock: 'virtual'");
  await checkRealTimers();
  if (options.security !== true) return await startReal(options, size, []);
  return await withTestSecurity({ ...options, nodeIds: idsOf(size) }, (defaults) => startReal(options, size, defaults));
}

async function startReal(
  options: StartClusterOptions,
  size: ClusterSize,
  defaults: readonly SettingSource[],
): Promise<Cluster> {
  checkRuntime();
  const randomness = createNodeRandomness();
  const clusterId =
    settingIn(options, nodeSettings.clusterId) ?? (await clusterIdIn(options.dataDir)) ?? randomId(randomness);
  const { host = '127.0.0.1' } = options;
  return await withFreePorts({ host, count: size.nodes * listenersPerNode, randomness }, (ports, releasePorts) => {
    const addresses = idsOf(size).map((id) => {
      const free = portsOf(ports.slice((id - 1) * listenersPerNode));
      return { name: nameOf(id), host, ports: { ...free, ...chosenPorts(options, id) } };
    });
    return startOn(createRealMachines, options, { size, clusterId, addresses, defaults, releasePorts });
  });
}

/** The virtual platform is loaded only here. */
async function startVirtual(options: StartClusterOptions, size: ClusterSize): Promise<Cluster> {
  if (options.dataDir !== undefined || options.host !== undefined)
    throw invalidSettings('a cluster with a virtual clock is in memory, so it has neither dataDir nor host');
  if (options.httpPort !== undefined) throw invalidSettings("httpPort needs real connections: use clock: 'real'");
  const { createVirtualMachines } = await import('./virtual-machines.ts');
  const addresses = idsOf(size).map((id) => ({
    name: nameOf(id),
    host: nameOf(id),
    ports: { ...virtualPorts, ...chosenPorts(options, id) },
  }));
  const clusterId = settingIn(options, nodeSettings.clusterId) ?? 'virtual-cluster';
  return await startOn((machines) => createVirtualMachines(options, machines), options, {
    size,
    clusterId,
    addresses,
  });
}

const virtualPorts: NodePorts = { kafka: 9092, grpc: 9093, peer: 9094, http: 9095 };
const listenersPerNode = 4;

interface ClusterPlan {
  readonly size: ClusterSize;
  readonly clusterId: string;
  readonly addresses: readonly MachineAddress[];
  /** Settings that those of the options override. */
  readonly defaults?: readonly SettingSource[];
  readonly releasePorts?: () => Promise<void>;
}

async function startOn(
  createMachines: (options: MachinesOptions) => Machines,
  options: StartClusterOptions,
  plan: ClusterPlan,
): Promise<Cluster> {
  const { clusterId, addresses, releasePorts } = plan;
  const { logger = silentLogger, dataDir } = options;
  const settings = addresses.map((_, index) =>
    resolveNodeSettings([sourceOf(options, plan, index), ...(plan.defaults ?? [])]),
  );
  const errors = new PlannedErrors();
  const machines = createMachines({ addresses, isInMemory: dataDir === undefined, logger, errors });
  const members = machines.all.flatMap((machine, index) => {
    const own = settings[index];
    return own === undefined ? [] : [{ machine, settings: own }];
  });
  return await startMembers({ clusterId, machines, members, errors, releasePorts });
}

function idsOf({ nodes }: ClusterSize): readonly number[] {
  return Array.from({ length: nodes }, (_, index) => index + 1);
}

function nameOf(id: number): string {
  return `node-${id}`;
}

function portsOf([kafka = 0, grpc = 0, peer = 0, http = 0]: readonly number[]): NodePorts {
  return { kafka, grpc, peer, http };
}

function sourceOf(
  options: StartClusterOptions,
  { size, clusterId, addresses }: ClusterPlan,
  index: number,
): SettingSource {
  const texts = new Map<string, string>();
  const id = index + 1;
  const initialVoters = addresses
    .slice(0, size.metadataNodes)
    .map(({ host, ports }, other) => `${other + 1}@${hostAndPort(host, ports.peer)}`);
  const roles = [...(id <= size.metadataNodes ? ['metadata'] : []), ...(id <= size.brokers ? ['broker'] : [])];
  const { host, ports } = addresses[index] ?? { host: '', ports: portsOf([]) };
  for (const [name, value] of Object.entries(options.settings ?? {})) texts.set(name, formatSetting(value));
  if (options.dataDir !== undefined) texts.set(nodeSettings.dataDir.name, directoryOf(options.dataDir, id));
  texts.set(nodeSettings.nodeId.name, String(id));
  texts.set(nodeSettings.clusterId.name, clusterId);
  texts.set(nodeSettings.metadataNodes.name, initialVoters.join());
  texts.set(nodeSettings.bootstrapWaitMs.name, texts.get(nodeSettings.bootstrapWaitMs.name) ?? '0');
  texts.set(nodeSettings.roles.name, roles.join());
  texts.set(nodeSettings.host.name, host);
  texts.set(nodeSettings.kafkaPort.name, String(ports.kafka));
  texts.set(nodeSettings.grpcPort.name, String(ports.grpc));
  texts.set(nodeSettings.peerPort.name, String(ports.peer));
  texts.set(nodeSettings.httpPort.name, String(ports.http));
  return { name: 'options of startCluster', texts };
}

function directoryOf(dataDir: string, id: number): string {
  return join(dataDir, nameOf(id));
}

/**
 * The id of the existing cluster in this directory. Undefined if there is none, or if it is unreadable; then the start
 * reports the fault.
 */
async function clusterIdIn(dataDir: string | undefined): Promise<string | undefined> {
  if (dataDir === undefined) return undefined;
  try {
    const identity = JSON.parse(await readFile(join(directoryOf(dataDir, 1), 'node.json'), 'utf8')) as NodeIdentity;
    return typeof identity.clusterId === 'string' ? identity.clusterId : undefined;
  } catch {
    // The file is missing or unreadable. The start of the node handles that.
    return undefined;
  }
}
