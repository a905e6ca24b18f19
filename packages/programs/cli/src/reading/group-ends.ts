/** For `--exit-at-end`: records each partition's end offset when it is assigned to this member, and tells when all are reached. */
import type { Consumer, RebalanceListener, TopicPartition } from '@ottla/consumer';

type Member = Pick<Consumer<unknown, unknown>, 'assignment' | 'endOffsets' | 'positionNow'>;

export class GroupEnds implements RebalanceListener {
  readonly #member: Member;
  readonly #exitsAtEnd: boolean;
  readonly #endOffsets = new Map<number, number>();

  constructor(member: Member, exitsAtEnd: boolean) {
    this.#member = member;
    this.#exitsAtEnd = exitsAtEnd;
  }

  readonly assigned = async (partitions: readonly TopicPartition[]): Promise<void> => {
    if (!this.#exitsAtEnd) return;
    for (const { partition, offset } of await this.#member.endOffsets(partitions))
      this.#endOffsets.set(partition, offset);
  };

  readonly revoked = (partitions: readonly TopicPartition[]): void => {
    for (const { partition } of partitions) this.#endOffsets.delete(partition);
  };

  /** Whether all partitions of the member are read to these ends. A member without partitions waits for some. */
  areReached(): boolean {
    const partitions = this.#exitsAtEnd ? this.#member.assignment() : [];
    const isRead = (topicPartition: TopicPartition): boolean =>
      (this.#member.positionNow(topicPartition) ?? -1) >= (this.#endOffsets.get(topicPartition.partition) ?? Infinity);
    return partitions.length > 0 && partitions.every(isRead);
  }
}
