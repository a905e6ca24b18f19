export { DiskReporter } from './cluster/disk-reporter.ts';
export { wasRemovedAfter } from './cluster/former-replica.ts';
export { type ClientProtocol, endpointFor, endpointName } from './cluster/listener-endpoints.ts';
export { MetadataPublisher } from './cluster/metadata-publisher.ts';
export { Readiness } from './cluster/readiness.ts';
export { DirectoryMarker, olderCopyPrefix } from './cluster/registration/directory-marker.ts';
export { Registration } from './cluster/registration/registration.ts';
export { isBrokerOwner } from './cluster/registration/registration-step.ts';
export { rememberedSettings } from './cluster/topic-settings.ts';
export { heartbeatsPerTimeoutMin, parkedRequestsMax, sessionTimeoutsPerMark } from './limits.ts';
export { AppendQueue } from './partition/append-queue.ts';
export { countLed, countWithoutLeader, type LedPartitions } from './partition/led-partitions.ts';
export {
  findPartition,
  findPermitted,
  isHidden,
  type PartitionLookup,
  topicDenial,
  topicOf,
} from './partition/lookup.ts';
export { Partition } from './partition/partition.ts';
export { PartitionTable } from './partition/partition-table.ts';
export type {
  AcceptedWrite,
  AppendWaiter,
  PartitionTiers,
  ReadWaiter,
  StoredRecords,
  WriteOutcome,
} from './partition/partition-types.ts';
export type { ReplicaReader } from './partition/replica-tracker.ts';
export type { SchemaRule } from './partition/schema-rule.ts';
export { type TopicTraffic, TrafficMetrics } from './partition/topic-traffic.ts';
export { chooseMoment } from './points/choose-moment.ts';
export { PointHolds, type PointKind, pointCutOf } from './points/point-holds.ts';
export { type DamagedReplica, damagedReplicas } from './replication/damaged-replicas.ts';
export { ReplicaRepairs } from './replication/replica-repairs.ts';
export { Replication } from './replication/replication.ts';
export { ReplicationServer } from './replication/replication-server.ts';
export { batchesOfRange, writeWhole } from './replication/set-aside-file.ts';
export type { SetAsideRecords } from './replication/set-aside-records.ts';
export {
  type Acks,
  type Cancel,
  type CurrentLeader,
  failure,
  type IsolationLevel,
  nothingToCancel,
  type Submitted,
  topicNamed,
  topicWithId,
  unknownTopic,
} from './request-types.ts';
export { type Deadline, Deadlines } from './waiting/deadlines.ts';
export { DelayedFetch } from './waiting/delayed-fetch.ts';
export { Purgatory } from './waiting/purgatory.ts';
