/**
 * INV-HW-2 over all nodes: each in-sync replica has everything that any leader has ever called committed, so it can become the leader.
 * The ISR is the newest one that any node knows.
 */
import type { PartitionKey } from '../../history/operations.ts';
import { KnownLogs } from '../replicas.ts';
import type { ClusterInvariant, ClusterView } from './cluster-invariant.ts';

export class CommittedOnIsr implements ClusterInvariant {
  readonly #highest = new Map<PartitionKey, number>();
  /** In the order of the members. */
  #logs: readonly KnownLogs[] = [];

  inspect({ members, states, keys, report }: ClusterView): void {
    if (this.#logs.length === 0) this.#logs = members.map((member) => new KnownLogs(member));
    for (const key of keys()) {
      const state = states.of(key);
      if (state === undefined) continue;
      // The ISR counts as empty if its last member has reported a loss of data. That member stays listed until the logs have been compared.
      const isr = state.comparison?.awaitsAbsent === true ? [] : state.isr;
      const logs = this.#logs.map((known) => known.get(key));
      let highest = this.#highest.get(key) ?? 0;
      for (const log of logs) if (log !== undefined && log.highWatermark > highest) highest = log.highWatermark;
      this.#highest.set(key, highest);
      for (const [index, member] of members.entries()) {
        const log = logs[index];
        if (log === undefined || log.durableEndOffset >= highest || !isr.some((id) => id === member.id)) continue;
        report(
          'INV-HW-2',
          `${key}: the high watermark was ${highest}, but ${member.host} is in the ISR and has only ${log.durableEndOffset}`,
        );
      }
    }
  }
}
