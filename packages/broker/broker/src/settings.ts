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
  documentation: 'The host to which clients should connect. Empty: the address that the client itself used.',
  default: '',
  charsMax: 255,
  applies: 'restart',
};
const advertisedPort: NumberSetting = {
  kind: 'int',
  name: 'advertised.port',
  documentation: 'The Kafka port to which clients should connect. 0: the port that the client itself used.',
  default: 0,
  min: 0,
  max: 65_535,
  applies: 'restart',
};
const requestBytesMax: NumberSetting = {
  kind: 'size',
  name: 'socket.request.max.bytes',
  documentation:
    'The maximum size of a request in bytes. A larger Produce request gets MESSAGE_TOO_LARGE, any other closes the connection.',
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
    'The memory of the node in bytes. Requests, fetch responses, coordination keys and caches have shares of it. If it is not set, the default is reduced to what the container, the machine or the heap of Node.js allows.',
  default: 536_870_912,
  min: 67_108_864,
  boundReason: 'the process itself needs that much',
  applies: 'restart',
};
const minFreeBytes: NumberSetting = {
  kind: 'size',
  name: 'log.min.free.bytes',
  documentation:
    'Free space on the volume of the logs below which the node stores no more records of clients. Replicas with space take over. Reading and deleting still work. 0: a twentieth of the volume, at most 1 GiB.',
  default: 0,
  min: 0,
  applies: 'restart',
};
const readTrustMs: NumberSetting = {
  kind: 'duration',
  name: 'log.read.trust.ms',
  documentation:
    'For this time after the node has written or verified batches, it sends them to Kafka clients without checking them again, if nobody else has changed their file. On Linux they go by sendfile. 0: every read is checked and copied.',
  default: 600_000,
  min: 0,
  applies: 'restart',
};
const queuedBytesMax: NumberSetting = {
  kind: 'size',
  name: 'queued.max.request.bytes',
  documentation:
    'Memory for unanswered requests of all connections, in bytes. At the limit, connections are not read. 0: three eighths of memory.max.bytes.',
  default: 0,
  min: 0,
  applies: 'restart',
};
const connectionsMax: NumberSetting = {
  kind: 'int',
  name: 'max.connections',
  documentation:
    'The maximum number of connections of the Kafka port, and of each gRPC port. Additional connections are closed immediately.',
  default: 20_000,
  min: 1,
  applies: 'restart',
};
const connectionsPerIpMax: NumberSetting = {
  kind: 'int',
  name: 'max.connections.per.ip',
  documentation:
    'The maximum number of connections of the Kafka port from one address. Additional connections are closed immediately.',
  default: 2_147_483_647,
  min: 1,
  applies: 'restart',
};
const connectionsIdleMsMax: NumberSetting = {
  kind: 'duration',
  name: 'connections.max.idle.ms',
  documentation: 'Connections without a request for this time are closed.',
  default: 600_000,
  min: 1000,
  applies: 'restart',
};
const fetchBytesMax: NumberSetting = {
  kind: 'size',
  name: 'fetch.max.bytes',
  documentation:
    'The maximum size of a fetch response in bytes, whatever the client requests. In a fetch session, no more partitions are added once a response has reached both 16 MiB and the minimum size that the client asked for.',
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
    'The maximum number of incremental fetch sessions. If none is free, a client sends all partitions in each fetch.',
  default: 1000,
  min: 0,
  applies: 'restart',
};
const fetchSessionEvictionMs: NumberSetting = {
  kind: 'duration',
  name: 'min.incremental.fetch.session.eviction.ms',
  documentation: 'A fetch session that was unused for this time can be replaced by a new one.',
  default: 120_000,
  min: 0,
  applies: 'restart',
};
const producerIdExpirationMs: NumberSetting = {
  kind: 'duration',
  name: 'producer.id.expiration.ms',
  documentation: 'A partition removes the state of an idempotent producer that wrote nothing for this time.',
  default: 86_400_000,
  min: 1,
  applies: 'restart',
};
const retentionCheckIntervalMs: NumberSetting = {
  kind: 'duration',
  name: 'log.retention.check.interval.ms',
  documentation:
    'The minimum time from the last append to a segment until it is deleted for its age, so that records with old timestamps can be read. A shorter `retention.ms` replaces it.',
  default: 300_000,
  min: 1,
  applies: 'restart',
};
const clockSkewMsMax: NumberSetting = {
  kind: 'duration',
  name: 'clock.skew.max.ms',
  documentation:
    'Nothing expires by time on a broker whose clock differs by more than this from those of the others. If its own clock changes by more than this at once, that counts as a clock jump.',
  default: 60_000,
  min: 1000,
  applies: 'restart',
};
const clockJumpWaitMs: NumberSetting = {
  kind: 'duration',
  name: 'clock.jump.wait.ms',
  documentation:
    'How long nothing expires by time after a jump of the clock that no other broker can confirm, as on a single node. A node whose records are in memory does not wait.',
  default: 900_000,
  min: 0,
  applies: 'restart',
};
const quotaWindowNum: NumberSetting = {
  kind: 'int',
  name: 'quota.window.num',
  documentation: 'The number of samples over which the rates of clients with quotas are measured.',
  default: 11,
  min: 2,
  max: 1000,
  boundReason: 'each client with a quota needs that many numbers',
  applies: 'restart',
};
const quotaWindowSizeSeconds: NumberSetting = {
  kind: 'int',
  name: 'quota.window.size.seconds',
  documentation: 'The length of one such sample in seconds.',
  default: 1,
  min: 1,
  max: 3600,
  applies: 'restart',
};
const rack: StringSetting = {
  kind: 'string',
  name: 'broker.rack',
  documentation: 'The rack or zone of this node. Replicas are distributed over the racks.',
  default: '',
  charsMax: 255,
  applies: 'restart',
};

const rackAwareSelector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const replicaSelector: EnumSetting = {
  kind: 'enum',
  name: 'replica.selector.class',
  documentation:
    'How leaders select the replica from which a consumer reads. With the RackAwareReplicaSelector, consumers with client.rack read from an in-sync replica with the same broker.rack. Empty: all read from the leader.',
  default: '',
  allowed: ['', rackAwareSelector],
  applies: 'restart',
};

const sessionTimeoutMs: NumberSetting = {
  kind: 'duration',
  name: 'broker.session.timeout.ms',
  documentation:
    'A broker that sends no heartbeat to the metadata leader for this time is fenced. Other brokers take over its partitions if they can.',
  default: 9000,
  min: sessionTimeoutMsMin,
  max: sessionTimeoutMsMax,
  boundReason: 'with less, a pause of the garbage collector could fence a broker',
  applies: 'restart',
};
const heartbeatIntervalMs: NumberSetting = {
  kind: 'duration',
  name: 'broker.heartbeat.interval.ms',
  documentation: `The time between two heartbeats of a broker. It sends at least ${heartbeatsPerTimeoutMin} in each broker.session.timeout.ms, whatever this value is.`,
  default: 2000,
  min: 100,
  boundReason: 'each heartbeat is a message to the metadata leader',
  applies: 'restart',
};

const diskHangTimeoutMs: NumberSetting = {
  kind: 'duration',
  name: 'disk.hang.timeout.ms',
  documentation:
    'A node whose disk does not answer a small write or sync for this time is not ready, and gives its partitions to brokers with better disks. 0 turns the probes off, and other values below a second count as one.',
  default: 10_000,
  min: 0,
  applies: 'restart',
};

const replicaLagMsMax: NumberSetting = {
  kind: 'duration',
  name: 'replica.lag.time.max.ms',
  documentation:
    'A follower that has not caught up with its leader for this time leaves the in-sync replicas. One without a connection leaves them sooner.',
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
