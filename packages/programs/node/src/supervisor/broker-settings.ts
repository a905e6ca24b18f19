/** Derives the settings of each broker from the one configuration of its host. Pure. */
import { formatSetting, hostAndPort, type SettingSource, type SettingValue, settingValue } from '@ottla/base';
import { brokerSettings, memoryBytesMax } from '@ottla/broker';
import { brokerIdStep } from '../limits.ts';
import { brokerDirectoryAt } from '../node/further-brokers.ts';
import { invalidSettings } from '../node-error.ts';
import { isWildcard, peerHost as reachablePeerHost } from '../settings/client-listeners.ts';
import { brokerIdAt, hostSettings } from '../settings/host-settings.ts';
import { namesPeers } from '../settings/joining.ts';
import { type GrantedMemory, systemBytesOf, withinGrantedMemory } from '../settings/memory.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { resolveNodeSettings } from '../settings/resolve.ts';
import { nodeIdMark } from '../settings/tls-settings.ts';
import { systemBytesPerBrokerMin } from './limits.ts';

/** All that the settings of the brokers follow from. */
export interface HostLayout {
  readonly settings: NodeSettings;
  readonly firstId: number;
  readonly clusterId: string;
  /** The indexes of the brokers that share the machine, with those that leave. */
  readonly indexes: readonly number[];
  readonly memory: GrantedMemory;
  /** By index, if `peer.port` is 0: members must know their peer ports before they listen. */
  readonly freePeerPorts: readonly number[];
}

type Values = Record<string, SettingValue>;

const portNames = ['kafka.port', 'grpc.port', 'peer.port', 'advertised.port'];
const listenerNames = ['listeners', 'advertised.listeners', 'grpc.listeners', 'grpc.advertised.listeners'];

/** The complete settings of one broker. */
export function brokerSource(layout: HostLayout, index: number): SettingSource {
  const given = [...layout.settings.resolved.values].filter(([, { source }]) => source !== undefined);
  const values: Values = {
    ...Object.fromEntries(given.map(([name, { value }]) => [name, value])),
    'node.id': brokerIdAt(layout.firstId, index),
    'cluster.id': layout.clusterId,
    ...memoryShares(layout),
    ...ownQuorum(layout),
    ...ports(layout, index),
    ...(index === 0 ? {} : ofFurtherBroker(layout, index)),
  };
  const texts = new Map(Object.entries(values).map(([name, value]) => [name, formatSetting(value)]));
  return { name: `settings of broker ${brokerIdAt(layout.firstId, index)}`, texts };
}

/** Throws a `NodeError` (`invalidSettings`) if one of the brokers could not start with its settings. */
export function checkLayout(layout: HostLayout): void {
  const problem = identityProblem(layout) ?? memoryProblem(layout) ?? portProblem(layout);
  if (problem !== undefined) throw invalidSettings(`${layout.indexes.length} brokers cannot run here: ${problem}`);
  for (const index of layout.indexes) resolveNodeSettings([brokerSource(layout, index)]);
}

/** A size that the user has set is for the host. Default sizes are for each broker, as far as its share of the machine allows. */
function memoryShares({ settings, indexes, memory }: HostLayout): Values {
  const granted = withinGrantedMemory(settings, { ...memory, containerBytes: systemBytesOf(memory) / indexes.length });
  const values: Values = { [memoryBytesMax.name]: settingValue(granted.resolved, memoryBytesMax) };
  const sizes = [memoryBytesMax.name, 'queued.max.request.bytes', 'remote.cache.bytes'];
  const givenSizes = sizes.filter((name) => settings.resolved.values.get(name)?.source !== undefined);
  for (const name of [...givenSizes, 'log.scrub.bytes.per.second'])
    values[name] = Math.ceil(numberOf(settings, name) / indexes.length);
  return values;
}

/** The quorum settings of a host that is a cluster of its own. Its peer ports default to loopback, because no other machine needs them. */
function ownQuorum({ settings, firstId, freePeerPorts }: HostLayout): Values {
  if (namesPeers(settings)) return {};
  const host = settings.peerHost ?? '127.0.0.1';
  const address = hostAndPort(host, freePeerPorts[0] ?? settings.peerPort);
  return { 'peer.host': host, 'metadata.nodes': [`${firstId}@${address}`] };
}

function ports({ settings, freePeerPorts }: HostLayout, index: number): Values {
  const values: Values = {};
  for (const name of portNames) values[name] = portAt(settings, numberOf(settings, name), index);
  for (const name of listenerNames) {
    const items = settings.resolved.values.get(name)?.value as readonly string[];
    values[name] = items.map((item) => item.replace(/\d+$/, (port) => String(portAt(settings, Number(port), index))));
  }
  const free = freePeerPorts[index];
  return free === undefined ? values : { ...values, 'peer.port': free };
}

function portAt({ resolved }: NodeSettings, firstPort: number, index: number): number {
  return firstPort === 0 ? 0 : firstPort + index * settingValue(resolved, hostSettings.brokersPortStep);
}

function ofFurtherBroker({ settings, firstId }: HostLayout, index: number): Values {
  const { journalDirectory } = brokerSettings(settings.resolved);
  const values: Values = {
    'broker.host.id': firstId,
    roles: ['broker'],
    'metadata.standby': false,
    'data.dir.required': false,
    join: [],
    'data.dir': brokerDirectoryAt(settings.dataDir, index),
  };
  // All nodes of the setting may have been replaced since. The first broker knows the present members.
  if (namesPeers(settings) && !settings.initialVoters.has(firstId))
    values['metadata.nodes'] = [`${firstId}@${hostAndPort(reachablePeerHost(settings), settings.peerPort)}`];
  if (journalDirectory !== '') values['log.journal.dir'] = brokerDirectoryAt(journalDirectory, index);
  for (const [name, { value }] of settings.resolved.values)
    if (/(^|\.)ssl\.\w+\.location$/.test(name) && value !== '')
      values[name] = String(value).replaceAll(nodeIdMark, String(firstId));
  return values;
}

function identityProblem({ settings, firstId }: HostLayout): string | undefined {
  if (firstId >= brokerIdStep)
    return `the ids from ${brokerIdStep} on are those of additional brokers, and this node has ${firstId}; replace it by a node with a lower id`;
  if (![-1, firstId].includes(numberOf(settings, 'broker.host.id')))
    return 'broker.host.id names another node, but these brokers are a host of their own; remove that setting';
  if (!settings.roles.includes('broker'))
    return 'the first one has only the role metadata; add the role broker, until --brokers 1 has removed the others';
  const { kafka, grpc } = settings.listeners;
  const unnamed = [...kafka, ...grpc].find(({ host, advertised }) => isWildcard(advertised.host ?? host));
  return (
    unnamed &&
    `they listen on ${unnamed.host}, and each must give clients the addresses of the others; set advertised.host to the name by which clients reach this machine, for example --advertised-host localhost`
  );
}

function memoryProblem(layout: HostLayout): string | undefined {
  const count = layout.indexes.length;
  const inMebibytes = (bytes: number): string => `${Math.floor(bytes / 2 ** 20)} MiB`;
  const systemBytes = systemBytesOf(layout.memory);
  if (systemBytes < count * systemBytesPerBrokerMin)
    return `they need at least ${inMebibytes(count * systemBytesPerBrokerMin)} of memory, and this machine or container has ${inMebibytes(systemBytes)}`;
  const { name, min = 0 } = memoryBytesMax;
  if (Number(memoryShares(layout)[name]) >= min) return undefined;
  return `${name} is divided among them, so it must be at least ${inMebibytes(count * min)}`;
}

function portProblem({ settings, firstId, indexes }: HostLayout): string | undefined {
  const { listeners, host, peerHost, peerPort, httpPort } = settings;
  const clients = [...listeners.kafka, ...listeners.grpc];
  const listening = [...clients, { host: peerHost ?? host, port: peerPort }];
  const advertised = clients.map((one) => ({
    host: one.advertised.host ?? one.host,
    port: one.advertised.port ?? one.port,
  }));
  const advice = 'choose other ports, or another brokers.port.step';
  for (const addresses of [listening, advertised]) {
    const owners = new Map(addresses === listening ? [[hostAndPort(host, httpPort), 'the HTTP listener']] : []);
    for (const index of indexes) {
      const broker = `broker ${brokerIdAt(firstId, index)}`;
      for (const first of addresses.filter(({ port }) => port > 0)) {
        const port = portAt(settings, first.port, index);
        if (port > 65_535) return `${broker} would have the port ${port}; ${advice}`;
        const address = hostAndPort(first.host, port);
        const owner = owners.getOrInsert(address, broker);
        if (owner !== broker) return `${owner} and ${broker} would both have ${address}; ${advice}`;
      }
    }
  }
  return undefined;
}

function numberOf({ resolved }: NodeSettings, name: string): number {
  return Number(resolved.values.get(name)?.value);
}
