/**
 * Triggers unclean elections, as an operator would, for partitions that wait for a broker that is lost for good.
 *
 * A replica that loses power just after the creation of its topic returns without a directory. The directory might also have been
 * deleted with records, so the replica is not eligible. If the only complete replica is then lost for good, the partition needs an
 * unclean election.
 *
 * If that replica was the only member of the ISR, the logs are compared. The comparison waits for the lost replica for
 * `unclean.recovery.timeout.ms` (see docs/operations/durability.md).
 *
 * The simulated operator elects only in partitions that have never committed a record. Any other partition without a leader fails the run.
 */
import type { PartitionIndex } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { completeReplicas } from '@ottla/metadata-core';
import type { Member } from './cluster.ts';
import type { MembershipOptions } from './membership.ts';

export class StrandedPartitions {
  /** Each log that was ever open. A machine hides its node as soon as it begins to stop, and that node may still commit records. */
  readonly #logs = new Set<PartitionLog>();
  /** The partitions that have committed a record, as `topicId/index`. */
  readonly #withCommittedRecords = new Set<string>();
  /** The complete replicas of the partitions whose logs were compared, until they have two again. Empty during the comparison. */
  readonly #compared = new Map<string, readonly number[]>();
  #lostBrokers: readonly Member[] = [];

  /**
   * Whether a log comparison is running, or a partition that had one has complete replicas only on these brokers.
   * A comparison elects the longest log. The others may be old copies, so they cannot lead until they have its end, even if that was never
   * committed (docs/operations/runbook-partitions.md). The loss of the winner in that moment needs an unclean election.
   */
  awaitsCopiesFrom(brokers: readonly Member[]): boolean {
    const isAmong = (id: number): boolean => brokers.some((member) => member.id === id);
    return [...this.#compared.values()].some((complete) => complete.every(isAmong));
  }

  lose(brokers: readonly Member[]): void {
    this.#lostBrokers = [...this.#lostBrokers, ...brokers];
  }

  /** Notes which partitions have committed records or compare logs, and elects a leader in those that wait for a lost broker. */
  inspect({ cluster, note }: MembershipOptions): void {
    for (const { machine } of cluster.all)
      for (const log of machine.node?.logs.logs.values() ?? []) this.#logs.add(log);
    for (const { topicId, partition, highWatermark } of this.#logs)
      if (highWatermark > 0) this.#withCommittedRecords.add(`${topicId}/${partition}`);
    const metadata = cluster.members.find(({ machine }) => machine.node !== undefined)?.machine.node?.metadata;
    if (metadata === undefined) return;
    const compared = new Set(this.#compared.keys());
    this.#compared.clear();
    const isLost = (id: number): boolean => this.#lostBrokers.some((member) => member.id === id);
    for (const { id, name: topic, partitions } of metadata.image().topics.values()) {
      for (const [index, state] of partitions.entries()) {
        const key = `${id}/${index}`;
        if (state.comparison !== undefined) this.#compared.set(key, []);
        else if (compared.has(key) && completeReplicas(state).length < 2)
          this.#compared.set(key, completeReplicas(state));
        if (this.#lostBrokers.length === 0 || state.leader >= 0 || this.#withCommittedRecords.has(key)) continue;
        const awaitsLost = state.comparison !== undefined && state.replicas.some(isLost);
        if (!awaitsLost && !completeReplicas(state).every(isLost)) continue;
        note(`elects a leader of ${topic}-${index}, which waits for a lost replica`);
        const partition = index as PartitionIndex;
        void metadata.submit({ kind: 'electLeaders', election: 'unclean', partitions: [{ topic, partition }] });
      }
    }
  }
}
