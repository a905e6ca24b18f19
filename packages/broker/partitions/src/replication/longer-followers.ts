/**
 * A broker cannot tell that it was started on an older copy of its files. It finds out as a leader, when a follower has more than the
 * log had at the start. If nothing was committed since, the follower keeps its records, and the logs are compared.
 *
 * Below the level of `logComparisons`, the leader adds the follower to the ISR and then leaves it, which every version understands.
 * It does so only if the end of the follower's log proves that it has all records of the leader.
 */
import type { BrokerId, LeaderEpoch, Logger } from '@ottla/base';
import { hasCapability, isActive, type MetadataImage } from '@ottla/metadata-core';
import { type ReplicaEnd, replicaEndOf } from '@ottla/replication';
import type { Partition } from '../partition/partition.ts';
import type { FollowerIdentity } from './replication-types.ts';

interface LongerFollowersOptions {
  readonly image: () => MetadataImage;
  readonly logger: Logger;
  readonly requestComparison: (partition: Partition) => void;
}

/** A log as this process has found it. */
interface FoundLog extends ReplicaEnd {
  /** The leader epoch in which each follower has caused a comparison. If this broker leads again, that follower has lost it. */
  compared?: Map<BrokerId, LeaderEpoch>;
  successor?: FollowerIdentity & { readonly leaderEpoch: LeaderEpoch };
}

/** Marks a log as accepted: every high watermark is above its end of -1, so `#unconfirmed` never returns it. */
const accepted = { endOffset: -1, lastEpoch: -1, removedTombstonesEnd: 0 } as FoundLog;

export class LongerFollowers {
  readonly #options: LongerFollowersOptions;
  readonly #found = new WeakMap<Partition, FoundLog>();

  constructor(options: LongerFollowersOptions) {
    this.#options = options;
  }

  /** The first call for a partition comes before its first append. */
  roleChanged(partition: Partition): void {
    if (partition.state.replicas.length > 1 && !this.#found.has(partition))
      this.#found.set(partition, replicaEndOf(partition.log));
  }

  /** Whether a follower whose log differs must wait, because it may replace this leader. */
  yieldsTo(partition: Partition, follower: FollowerIdentity, end: ReplicaEnd): boolean {
    const { logger, requestComparison } = this.#options;
    const found = this.#unconfirmed(partition);
    if (found === undefined || !partition.rules.mayHaveMore(end, found)) return false;
    const image = this.#options.image();
    const { leaderEpoch, topicName: topic, index } = partition;
    const compares = hasCapability(image, 'logComparisons');
    if (!compares && found.lastEpoch >= 0 && found.lastEpoch !== end.lastEpoch) return false;
    const comparedIn = found.compared?.get(follower.id);
    if (comparedIn !== undefined) return comparedIn === leaderEpoch;
    if (!this.#isInService(follower) || this.successorOf(partition) !== undefined) return true;
    logger.info('partition.follower_has_more', {
      topic,
      partition: index,
      follower: follower.id,
      endOffset: end.endOffset,
      ownEndOffset: found.endOffset,
    });
    if (compares) {
      found.compared = new Map(found.compared).set(follower.id, leaderEpoch);
      requestComparison(partition);
    } else found.successor = { ...follower, leaderEpoch };
    return true;
  }

  /** The follower to which this leader hands over. It has no subscription, so nothing is committed once it is proposed for the ISR. */
  successorOf(partition: Partition): FollowerIdentity | undefined {
    const successor = this.#found.get(partition)?.successor;
    if (successor?.leaderEpoch !== partition.leaderEpoch) return undefined;
    return this.#isInService(successor) && this.#unconfirmed(partition) !== undefined ? successor : undefined;
  }

  /** The log as it was at the start of this process; undefined once a leader has accepted it, or it has new committed records. */
  #unconfirmed(partition: Partition): FoundLog | undefined {
    // The leader of a standby has cut its log back on purpose. That also holds after the promotion.
    if (partition.mode.kind === 'standby' && partition.log.rewinds > 0) this.#found.set(partition, accepted);
    const found = this.#found.get(partition);
    return found === undefined || partition.highWatermark > found.endOffset || partition.following.hasFollowed
      ? undefined
      : found;
  }

  #isInService({ id, epoch }: FollowerIdentity): boolean {
    const broker = this.#options.image().brokers.get(id);
    return isActive(broker) && broker.epoch === epoch;
  }
}
