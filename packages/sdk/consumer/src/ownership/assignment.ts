/**
 * Tracks the partitions that a consumer owns, without I/O. An *ownership* is one continuous period in which the consumer has a partition.
 * If the partition is lost and assigned again, a new one begins, so that late work from the old one cannot affect it.
 * A partition has at most one current ownership. Its `terms` are set if the group assigned it, and undefined if the application did.
 */
import { InvalidStateError } from '@ottla/client-core';
import type { ReaderPorts } from '../fetching/partition-reader.ts';
import { PartitionState } from '../fetching/partition-state.ts';
import { type PartitionPosition, partitionKey, type TopicPartition } from '../record.ts';
import { type GroupTerms, Ownership } from './ownership.ts';

export class Assignment {
  /** `run` has several handlers at the same time, or several queues in a partition. */
  isParallel = false;
  readonly #ports: ReaderPorts;
  readonly #byKey = new Map<string, Ownership>();
  #owners: readonly Ownership[] | undefined;
  /** Ended ownerships whose records the application may still process. */
  #former: readonly Ownership[] = [];
  #isWanted: (topic: string) => boolean = () => true;
  #hasLostRecords = false;
  #hasLostWithoutNotice = false;

  constructor(ports: ReaderPorts) {
    this.#ports = ports;
  }

  /** The ownerships that have not ended. */
  get owners(): readonly Ownership[] {
    this.#owners ??= [...this.#byKey.values()];
    return this.#owners;
  }

  /** Those that the application sees as assigned. */
  get assigned(): Ownership[] {
    return this.owners.filter(({ isAnnounced, phase }) => isAnnounced && phase !== 'releasing');
  }

  /** Whether an ownership has ended since the last `restore`, although records that the application has received were not committed. */
  get hasLostRecords(): boolean {
    return this.#hasLostRecords;
  }

  /** Like `hasLostRecords`, and the application had no chance to commit or drop these records first. */
  get hasLostWithoutNotice(): boolean {
    return this.#hasLostWithoutNotice;
  }

  get holdsRewoundRecords(): boolean {
    return [...this.owners, ...this.#former].some(({ holdsRewoundRecords }) => holdsRewoundRecords);
  }

  /** Begins a new ownership. An earlier one of the partition ends. */
  open(topicPartition: TopicPartition, terms?: GroupTerms): Ownership {
    const before = this.find(topicPartition);
    if (before !== undefined) this.end([before]);
    const owner = new Ownership(new PartitionState(identity(topicPartition), this.#ports), terms);
    owner.isSuspended = terms !== undefined && !this.#isWanted(owner.topic);
    this.#byKey.set(partitionKey(topicPartition), owner);
    this.#owners = undefined;
    return owner;
  }

  /** The application assigns exactly these partitions. Those that it has assigned before keep their ownerships. */
  set(partitions: readonly TopicPartition[]): { readonly added: Ownership[]; readonly released: Ownership[] } {
    const wanted = new Map(partitions.map((topicPartition) => [partitionKey(topicPartition), topicPartition]));
    const released = this.assigned.filter((owner) => owner.terms === undefined && !wanted.delete(partitionKey(owner)));
    for (const owner of released) owner.release();
    return { added: [...wanted.values()].map((topicPartition) => this.open(topicPartition)), released };
  }

  /** `isNoticed`: the listener `revoked` has run while the partitions were still owned. */
  end(owners: readonly Ownership[], isNoticed = false): void {
    const ending = owners.filter(({ isOwned }) => isOwned);
    for (const owner of ending) {
      owner.end();
      this.#byKey.delete(partitionKey(owner));
      this.#hasLostRecords ||= owner.hasUncommittedRecords;
      this.#hasLostWithoutNotice ||= owner.hasUncommittedRecords && owner.terms !== undefined && !isNoticed;
    }
    this.#owners = undefined;
    this.#former = [...this.#former, ...ending].filter(({ isInUse }) => isInUse);
  }

  /** Returns no more records of the group's other topics, although the coordinator has not revoked their partitions yet. */
  want(isWanted: (topic: string) => boolean): void {
    this.#isWanted = isWanted;
    for (const owner of this.owners) if (owner.terms !== undefined) owner.isSuspended = !isWanted(owner.topic);
  }

  /** All partitions return to their committed offsets. Returns the ownerships that wait for them. */
  restore(): Ownership[] {
    this.#hasLostRecords = false;
    this.#hasLostWithoutNotice = false;
    const reading = this.owners.filter(({ phase }) => phase === 'reading');
    for (const owner of [...this.owners, ...this.#former]) owner.restore();
    return reading;
  }

  find(topicPartition: TopicPartition): Ownership | undefined {
    return this.#byKey.get(partitionKey(topicPartition));
  }

  /**
   * The ownership that a call of the application means. A handler cannot know that the group has just taken its partition away, so its
   * calls do not fail. Throws an `InvalidStateError` if the partition is not assigned.
   */
  get(topicPartition: TopicPartition): Ownership {
    const owner = this.find(topicPartition);
    if (owner?.isAnnounced === true && (owner.phase !== 'releasing' || owner.terms !== undefined)) return owner;
    const former = this.#formerOf(topicPartition, ({ terms, isInUse }) => terms !== undefined && isInUse);
    if (former !== undefined) return former;
    throw new InvalidStateError(`${topicPartition.topic}-${topicPartition.partition} is not assigned; assign it first`);
  }

  /**
   * A handler from an earlier ownership that seeks to its record must not move the new one past the records of other keys. Returns the
   * offset from which this call skips records that a parallel handler has asked for again.
   */
  seek(topicPartition: TopicPartition, offset: number): number | undefined {
    const owner = this.get(topicPartition);
    const isRetry = owner.isRetry(offset) || this.#formerOf(topicPartition, (one) => one.isRetry(offset)) !== undefined;
    const skippedOffset = this.isParallel && !isRetry ? owner.skippedRetry(offset) : undefined;
    owner.seek(offset, isRetry);
    return skippedOffset;
  }

  /** The ownership under which the application has received the record before this offset; undefined if the partition is not assigned. */
  ofCommit(position: PartitionPosition): Ownership | undefined {
    const isOfLost = (former: Ownership): boolean =>
      former.terms !== undefined && former.isBehindRunning(position.offset);
    return this.#formerOf(position, isOfLost) ?? this.find(position);
  }

  #formerOf({ topic, partition }: TopicPartition, fits: (former: Ownership) => boolean): Ownership | undefined {
    return this.#former.find((former) => former.topic === topic && former.partition === partition && fits(former));
  }
}

/** The topic and the partition number alone. */
export function identity({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}
