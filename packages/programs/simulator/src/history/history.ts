/** Collects the operations of a run. It checks nothing. */
import { Tally } from '../trace/tally.ts';
import type {
  OffsetOperation,
  PartitionKey,
  PollOperation,
  ProducerIdGrant,
  RecordDeletion,
  Refusal,
  SendOperation,
  TopicLife,
} from './operations.ts';

/** All operations of the clients in one run. */
export class History {
  readonly sends: SendOperation[] = [];
  readonly polls: PollOperation[] = [];
  readonly refusals: Refusal[] = [];
  readonly grants: ProducerIdGrant[] = [];
  /** In the order of their responses. */
  readonly offsets: OffsetOperation[] = [];
  readonly topicLives: TopicLife[] = [];
  readonly recordDeletions: RecordDeletion[] = [];
  readonly tally: Tally = new Tally();
  /** Topics that a client tried to delete. The rules no longer apply to them. */
  readonly deletedTopics: Set<string> = new Set();
  /** The node has crashed or its disk has failed. Records that were not acknowledged with acks=all may be lost. */
  disturbed = false;
  /** Partitions can get another leader, which may know an older high watermark at first. */
  leadersChange = false;
  /** The number of times that a new client has read everything. */
  finalReads = 0;
  #moment = 0;

  get acknowledgedRecords(): number {
    return this.sends.reduce((sum, { outcome, values }) => sum + (outcome === 'ok' ? values.length : 0), 0);
  }

  get polledRecords(): number {
    return this.polls.reduce((sum, { records }) => sum + records.length, 0);
  }

  /** A number that grows, so that it shows which of two requests or responses was first. */
  moment(): number {
    this.#moment += 1;
    return this.#moment;
  }

  /** Records a send with the outcome `unknown`. The caller updates the returned object when it gets a response. */
  send(operation: Omit<SendOperation, 'outcome' | 'baseOffset'>): SendOperation {
    const open: SendOperation = { ...operation, outcome: 'unknown', baseOffset: undefined };
    this.sends.push(open);
    return open;
  }

  poll(operation: PollOperation): void {
    this.polls.push(operation);
  }

  /** Whether the rules still apply to the partition. */
  isAlive(key: PartitionKey): boolean {
    return !this.deletedTopics.has(topicOf(key));
  }
}

/** The name of a partition of a topic. */
export function partitionKey(topic: string, partition: number): PartitionKey {
  return `${topic}/${partition}`;
}

/** All partitions of these topics, which are given with their numbers of partitions. */
export function partitionKeys(topics: Iterable<readonly [string, number]>): PartitionKey[] {
  return [...topics].flatMap(([topic, length]) => Array.from({ length }, (_, index) => partitionKey(topic, index)));
}

/** The topic of a partition. */
export function topicOf(key: PartitionKey): string {
  return key.slice(0, key.lastIndexOf('/'));
}

/** The index of a partition. */
export function indexOf(key: PartitionKey): number {
  return Number(key.slice(key.lastIndexOf('/') + 1));
}
