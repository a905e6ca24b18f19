/** The disk reports that brokers send to the balancer, which moves replicas between them, and the status that it shows to operators. */
import type { BrokerId, ProtocolOutcome, TopicId } from '@ottla/base';
import { integer, list, object, optional, type TypeOf, text, union, variant } from '../checks.ts';
import type { BalancerMode } from '../configs/balancer-configs.ts';
import type { MoveReason } from '../state/partition.ts';

/** The balancer of the metadata leader, from any node. The promises never reject. */
export interface BalancerAccess {
  /** A report that reaches no leader is dropped, because the next one replaces it. */
  report(report: DiskReport): Promise<void>;
  /** An error if no leader responds. */
  status(): Promise<BalancerStatus | ProtocolOutcome>;
}

export const ReportedTopic = object({
  topicId: text<TopicId>(),
  partitions: list(integer()),
  /** The size of each of these logs. */
  bytes: list(integer()),
  /** The partitions whose logs are damaged, or still have the files of a damaged log beside them. */
  damaged: list(integer()),
});
export type ReportedTopic = TypeOf<typeof ReportedTopic>;

/** The volume of a broker and the logs on it, at one moment. */
export const DiskReport = object({
  brokerId: integer<BrokerId>(),
  /** The version of the program. */
  version: text(),
  /** Both are -1 if they are unknown. Blocks that only the super user may write are in neither. */
  usedBytes: integer(),
  freeBytes: integer(),
  /** The part of `usedBytes` that is in deleted segments, which wait for `file.delete.delay.ms`. Brokers of 0.10.0 leave it out. */
  deletedFileBytes: optional(integer()),
  /** Clients cannot write with less free space. */
  reserveBytes: integer(),
  /** Empty logs are left out. If there are very many logs, so are the smallest, which then count as other files on the volume. */
  topics: list(ReportedTopic),
});
export type DiskReport = TypeOf<typeof DiskReport>;

/** The calls of `BalancerAccess`, as a node forwards them to the leader. */
export const BalancerCommand = union(variant('reportDisk', { report: DiskReport }), variant('describeBalancer', {}));
export type BalancerCommand = TypeOf<typeof BalancerCommand>;

/** See `DescribeBalancerResponse` in `balancer.proto`. */
export interface BalancerStatus {
  readonly mode: BalancerMode;
  readonly modeChosen: boolean;
  readonly paused: boolean;
  readonly state: BalancerState;
  readonly summary: string;
  readonly leaderId: number;
  readonly moves: readonly BalancerMove[];
  readonly morePlanned: boolean;
  readonly obstacles: readonly BalancerObstacle[];
  readonly brokers: readonly BalancedBroker[];
  readonly lostReplicas: number;
  readonly blockedRepairs: number;
  readonly manualPartitions: number;
  readonly manualTopics: readonly string[];
}

export const balancerStates = ['off', 'paused', 'stopped', 'moving', 'blocked', 'waiting', 'idle'] as const;
export type BalancerState = (typeof balancerStates)[number];

export interface BalancerMove {
  readonly topic: string;
  readonly partition: number;
  readonly fromId: number;
  readonly toId: number;
  readonly reason: MoveReason;
  readonly why: string;
  readonly state: 'copying' | 'stalled' | 'planned';
  readonly sizeBytes: number;
  readonly copiedBytes: number;
}

export interface BalancerObstacle {
  readonly reason: MoveReason;
  readonly nodeId: number;
  readonly partitions: number;
  readonly found: string;
  readonly remedy: string;
}

export interface BalancedBroker {
  readonly id: number;
  readonly state: 'active' | 'cordoned' | 'away' | 'lost';
  readonly rack: string | undefined;
  readonly replicas: number;
  readonly logBytes: number;
  readonly diskPercent: number | undefined;
  readonly awayMs: number | undefined;
}
