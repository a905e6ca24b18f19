import { authorizerSettingDeclarations } from '@ottla/admission';
import {
  type EnumSetting,
  type NumberSetting,
  type ResolvedSettings,
  type SettingDeclaration,
  type StringSetting,
  settingValue,
} from '@ottla/base';
import { loginSettingDeclarations } from '@ottla/login';
import { sessionTimeoutMsMax, sessionTimeoutMsMin } from '@ottla/metadata-core';
import { heartbeatsPerTimeoutMin } from '@ottla/partitions';
import { groupSettingDeclarations, transactionSettingDeclarations } from '@ottla/services';
import { gatherMs, journalBytes, journalDirectory } from './commit-settings.ts';
import { hostIdOf, hostIdSetting } from './host-setting.ts';
import { queuedBytesMin } from './limits.ts';
import { type MemoryShares, memoryShares } from './memory-shares.ts';
import { scrubSettingDeclarations } from './scrub-settings.ts';

/**
 * The broker's settings, one declaration each, with Kafka's names where they exist. They are resolved once at start.
 * Settings that can change at run time, and defaults for topics (`log.retention.ms`), are declared by the metadata.
 */

const advertisedHost: StringSetting = {
  kind: 'string',
  name: 'advertised.host',
  documentation:
    'The host that clients should connect to. If empty, they are given the `host` setting. Kafka clients are given the IP address at which they reached this node if it has no TLS or listens on all addresses.',
  default: '',
  charsMax: 255,
  applies: 'restart',
};
const advertisedPort: NumberSetting = {
  kind: 'int',
  name: 'advertised.port',
  documentation:
    'The Kafka port that clients should connect to. With 0, each client is given the port that it used to reach the node.',
  default: 0,
  min: 0,
  max: 65_535,
  applies: 'restart',
};
const requestBytesMax: NumberSetting = {
  kind: 'size',
  name: 'socket.request.max.bytes',
  documentation:
    'The maximum size of a request in bytes. A larger Produce request fails with MESSAGE_TOO_LARGE. For any other request that is too large, the node closes the connection.',
  default: 104_857_600,
  min: 1024,
  max: 1_073_741_824,
  boundReason: 'the whole request is held in memory',
  applies: 'restart',
};
/**
 * The memory of the whole node. If it is not set, the node uses what the system allows at start, up to the default.
 */
export const memoryBytesMax: NumberSetting = {
  kind: 'size',
  name: 'memory.max.bytes',
  documentation:
    "The node's memory budget in bytes. It is divided among requests, fetch responses, coordination keys and caches. If you do not set it, the default is reduced to fit the container, the machine and the Node.js heap limit.",
  default: 536_870_912,
  min: 67_108_864,
  boundReason: 'the process itself needs that much',
  applies: 'restart',
};
const minFreeBytes: NumberSetting = {
  kind: 'size',
  name: 'log.min.free.bytes',
  documentation:
    'The minimum free space on the volume that holds the logs. Below this, the node stops storing records from clients, and replicas that still have space take over. Reading and deleting still work. 0 means 5% of the volume, but at most 1 GiB.',
  default: 0,
  min: 0,
  applies: 'restart',
};
const readTrustMs: NumberSetting = {
  kind: 'duration',
  name: 'log.read.trust.ms',
  documentation:
    'How long the node trusts record batches after it has written or verified them. During this time, it sends them to Kafka clients without checking them again, unless something else has changed their file. On Linux, it sends them with sendfile. With 0, every read is checked and copied.',
  default: 600_000,
  min: 0,
  applies: 'restart',
};
const queuedBytesMax: NumberSetting = {
  kind: 'size',
  name: 'queued.max.request.bytes',
  documentation:
    'The memory limit, in bytes, for pending requests across all connections. At the limit, the node stops reading from its connections. 0 means three eighths of memory.max.bytes.',
  default: 0,
  min: 0,
  applies: 'restart',
};
const connectionsMax: NumberSetting = {
  kind: 'int',
  name: 'max.connections',
  documentation:
    'The maximum number of connections to the Kafka port, and to each gRPC port. Additional connections are closed immediately.',
  default: 20_000,
  min: 1,
  applies: 'restart',
};
const connectionsPerIpMax: NumberSetting = {
  kind: 'int',
  name: 'max.connections.per.ip',
  documentation:
    'The maximum number of connections to the Kafka port from one IP address. Additional connections are closed immediately.',
  default: 2_147_483_647,
  min: 1,
  applies: 'restart',
};
const connectionsIdleMsMax: NumberSetting = {
  kind: 'duration',
  name: 'connections.max.idle.ms',
  documentation: 'How long a connection can go without a request before the node closes it.',
  default: 600_000,
  min: 1000,
  applies: 'restart',
};
const fetchBytesMax: NumberSetting = {
  kind: 'size',
  name: 'fetch.max.bytes',
  documentation:
    'The maximum size of a fetch response in bytes, even if the client asks for more. In a fetch session, no more partitions are added once a response has reached both 16 MiB and the minimum size that the client asked for.',
  default: 57_671_680,
  min: 1024,
  max: 1_073_741_824,
  boundReason: 'the whole response is held in memory',
  applies: 'restart',
};
const fetchSessionSlots: NumberSetting = {
  kind: 'int',
  name: 'max.incremental.fetch.session.cache.slots',
  documentation:
    'The maximum number of incremental fetch sessions. A client that cannot get a session has to list all its partitions in every fetch request.',
  default: 1000,
  min: 0,
  applies: 'restart',
};
const fetchSessionEvictionMs: NumberSetting = {
  kind: 'duration',
  name: 'min.incremental.fetch.session.eviction.ms',
  documentation: 'How long a fetch session must be unused before it can be evicted to make room for a new one.',
  default: 120_000,
  min: 0,
  applies: 'restart',
};
const producerIdExpirationMs: NumberSetting = {
  kind: 'duration',
  name: 'producer.id.expiration.ms',
  documentation: "How long a partition keeps the state of an idempotent producer after that producer's last write.",
  default: 86_400_000,
  min: 1,
  applies: 'restart',
};
const retentionCheckIntervalMs: NumberSetting = {
  kind: 'duration',
  name: 'log.retention.check.interval.ms',
  documentation:
    'How often retention asks the queues for their finished jobs. A tiered topic also keeps a local file at least this long after its last append, unless `local.retention.ms` is shorter.',
  default: 300_000,
  min: 1,
  applies: 'restart',
};
const clockSkewMsMax: NumberSetting = {
  kind: 'duration',
  name: 'clock.skew.max.ms',
  documentation:
    "If a broker's clock differs from most other brokers' clocks by more than this, the broker pauses all time-based expiry, such as retention. A sudden change of more than this in its own clock counts as a clock jump.",
  default: 60_000,
  min: 1000,
  applies: 'restart',
};
const clockJumpWaitMs: NumberSetting = {
  kind: 'duration',
  name: 'clock.jump.wait.ms',
  documentation:
    'How long time-based expiry is paused after a clock jump that no other broker can confirm, for example in a single-node cluster. In-memory nodes do not pause.',
  default: 900_000,
  min: 0,
  applies: 'restart',
};
const quotaWindowNum: NumberSetting = {
  kind: 'int',
  name: 'quota.window.num',
  documentation: "The number of samples that are used to measure a client's rate for quotas.",
  default: 11,
  min: 2,
  max: 1000,
  boundReason: 'each client with a quota needs that many numbers',
  applies: 'restart',
};
const quotaWindowSizeSeconds: NumberSetting = {
  kind: 'int',
  name: 'quota.window.size.seconds',
  documentation: 'The length of each quota sample in seconds.',
  default: 1,
  min: 1,
  max: 3600,
  applies: 'restart',
};
const rack: StringSetting = {
  kind: 'string',
  name: 'broker.rack',
  documentation: 'The rack or availability zone of this node. Replicas are spread across racks.',
  default: '',
  charsMax: 255,
  applies: 'restart',
};

const rackAwareSelector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const replicaSelector: EnumSetting = {
  kind: 'enum',
  name: 'replica.selector.class',
  documentation:
    'How a leader selects the replica that a consumer reads from. With the RackAwareReplicaSelector, a consumer that sets client.rack reads from an in-sync replica with a matching broker.rack. If empty, all consumers read from the leader.',
  default: '',
  allowed: ['', rackAwareSelector],
  applies: 'restart',
};

const sessionTimeoutMs: NumberSetting = {
  kind: 'duration',
  name: 'broker.session.timeout.ms',
  documentation:
    'How long a broker can go without sending a heartbeat to the metadata leader before it is fenced (taken out of service). Other brokers then take over its partitions if they can.',
  default: 9000,
  min: sessionTimeoutMsMin,
  max: sessionTimeoutMsMax,
  boundReason: 'with less, a pause of the garbage collector could fence a broker',
  applies: 'restart',
};
const heartbeatIntervalMs: NumberSetting = {
  kind: 'duration',
  name: 'broker.heartbeat.interval.ms',
  documentation: `The interval between a broker's heartbeats. Regardless of this value, a broker sends at least ${heartbeatsPerTimeoutMin} heartbeats per broker.session.timeout.ms.`,
  default: 2000,
  min: 100,
  boundReason: 'each heartbeat is a message to the metadata leader',
  applies: 'restart',
};

const diskHangTimeoutMs: NumberSetting = {
  kind: 'duration',
  name: 'disk.hang.timeout.ms',
  documentation:
    'How long a small test write or sync may take before the disk counts as hung. The node then reports that it is not ready, and hands its partitions over to brokers with healthier disks. 0 turns these checks off. Other values below one second are treated as one second.',
  default: 10_000,
  min: 0,
  applies: 'restart',
};

const replicaLagMsMax: NumberSetting = {
  kind: 'duration',
  name: 'replica.lag.time.max.ms',
  documentation:
    'How long a follower can go without catching up with its leader before it is removed from the in-sync replicas. A disconnected follower is removed sooner.',
  default: 30_000,
  min: 1000,
  applies: 'restart',
};

/** All settings that the broker itself reads. */
export const brokerSettingDeclarations: readonly SettingDeclaration[] = Object.freeze([
  advertisedHost,
  advertisedPort,
  requestBytesMax,
  memoryBytesMax,
  minFreeBytes,
  journalBytes,
  gatherMs,
  journalDirectory,
  readTrustMs,
  ...scrubSettingDeclarations,
  queuedBytesMax,
  connectionsMax,
  connectionsPerIpMax,
  connectionsIdleMsMax,
  fetchBytesMax,
  fetchSessionSlots,
  fetchSessionEvictionMs,
  producerIdExpirationMs,
  retentionCheckIntervalMs,
  clockSkewMsMax,
  clockJumpWaitMs,
  quotaWindowNum,
  quotaWindowSizeSeconds,
  rack,
  hostIdSetting,
  replicaSelector,
  sessionTimeoutMs,
  heartbeatIntervalMs,
  replicaLagMsMax,
  diskHangTimeoutMs,
  ...authorizerSettingDeclarations,
  ...loginSettingDeclarations,
  ...groupSettingDeclarations,
  ...transactionSettingDeclarations,
]);

/** The resolved settings in the form that the broker uses. */
export interface BrokerSettings {
  /** Undefined: the address that the client used. */
  readonly advertisedHost: string | undefined;
  /** Undefined: the port that the client used. */
  readonly advertisedPort: number | undefined;
  readonly requestBytesMax: number;
  readonly minFreeBytes: number;
  readonly journalBytes: number;
  readonly gatherMs: number;
  /** Empty if the journal is beside the logs. */
  readonly journalDirectory: string;
  readonly readTrustMs: number;
  /** The memory of each part of the node. `queued.max.request.bytes` overrides the share for requests. */
  readonly memory: MemoryShares;
  readonly connectionsMax: number;
  readonly connectionsPerIpMax: number;
  readonly connectionsIdleMsMax: number;
  readonly fetchBytesMax: number;
  readonly fetchSessionSlots: number;
  readonly fetchSessionEvictionMs: number;
  readonly producerIdExpirationMs: number;
  readonly retentionCheckIntervalMs: number;
  readonly clock: { readonly skewMsMax: number; readonly waitMs: number };
  readonly quotaWindowNum: number;
  readonly quotaWindowSizeSeconds: number;
  readonly rack: string | undefined;
  readonly hostId: number | undefined;
  /** Whether clients are sent to a replica on their rack. */
  readonly readsFromNearest: boolean;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly replicaLagMsMax: number;
  readonly diskHangTimeoutMs: number;
}

/** Selects the broker's settings from all resolved ones. */
export function brokerSettings(resolved: ResolvedSettings): BrokerSettings {
  const host = settingValue(resolved, advertisedHost);
  const port = settingValue(resolved, advertisedPort);
  const rackName = settingValue(resolved, rack);
  const shares = memoryShares(settingValue(resolved, memoryBytesMax));
  const queued = settingValue(resolved, queuedBytesMax);
  return Object.freeze({
    advertisedHost: host === '' ? undefined : host,
    advertisedPort: port === 0 ? undefined : port,
    requestBytesMax: settingValue(resolved, requestBytesMax),
    minFreeBytes: settingValue(resolved, minFreeBytes),
    journalBytes: settingValue(resolved, journalBytes),
    gatherMs: settingValue(resolved, gatherMs),
    journalDirectory: settingValue(resolved, journalDirectory),
    readTrustMs: settingValue(resolved, readTrustMs),
    memory: queued > 0 ? { ...shares, requestBytes: Math.max(queued, queuedBytesMin) } : shares,
    connectionsMax: settingValue(resolved, connectionsMax),
    connectionsPerIpMax: settingValue(resolved, connectionsPerIpMax),
    connectionsIdleMsMax: settingValue(resolved, connectionsIdleMsMax),
    fetchBytesMax: settingValue(resolved, fetchBytesMax),
    fetchSessionSlots: settingValue(resolved, fetchSessionSlots),
    fetchSessionEvictionMs: settingValue(resolved, fetchSessionEvictionMs),
    producerIdExpirationMs: settingValue(resolved, producerIdExpirationMs),
    retentionCheckIntervalMs: settingValue(resolved, retentionCheckIntervalMs),
    clock: { skewMsMax: settingValue(resolved, clockSkewMsMax), waitMs: settingValue(resolved, clockJumpWaitMs) },
    quotaWindowNum: settingValue(resolved, quotaWindowNum),
    quotaWindowSizeSeconds: settingValue(resolved, quotaWindowSizeSeconds),
    rack: rackName === '' ? undefined : rackName,
    hostId: hostIdOf(resolved),
    readsFromNearest: settingValue(resolved, replicaSelector) === rackAwareSelector,
    sessionTimeoutMs: settingValue(resolved, sessionTimeoutMs),
    heartbeatIntervalMs: settingValue(resolved, heartbeatIntervalMs),
    replicaLagMsMax: settingValue(resolved, replicaLagMsMax),
    diskHangTimeoutMs: settingValue(resolved, diskHangTimeoutMs),
  });
}
