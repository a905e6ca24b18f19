/** With `--exit-at-end`: the ends that the partitions of a group member had when it got them. */
import type { Consumer, RebalanceListener, TopicPartition } from '@ottla/consumer';

type Member = Pick<Consumer<unknown, unknown>, 'assignment' | 'endOffsets' | 'positionNow'>;

export class GroupEnds implements RebalanceListener {
  readonly #member: Member;
  readonly #isWanted: boolean;
  readonly #ends = new Map<number, number>();

  constructor(member: Member, isWanted: boolean) {
    this.#member = member;
    this.#isWanted = isWanted;
  }

  readonly assigned = async (partitions: readonly TopicPartition[]): Promise<void> => {
    if (!this.#isWanted) return;
    for (const { partition, offset } of await this.#member.endOffsets(partitions)) this.#ends.set(partition, offset);
  };

  readonly revoked = (partitions: readonly TopicPartition[]): void => {
    for (const { partition } of partitions) this.#ends.delete(partition);
  };

  /** Whether all partitions of the member are read to these ends. A member without partitions waits for some. */
  areReached(): boolean {
    const partitions = this.#isWanted ? this.#member.assignment() : [];
    const isRead = (topicPartition: TopicPartition): boolean =>
      (this.#member.positionNow(topicPartition) ?? -1) >= (this.#ends.get(topicPartition.partition) ?? Infinity);
    return partitions.length > 0 && partitions.every(isRead);
  }
}
