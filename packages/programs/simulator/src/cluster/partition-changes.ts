/** Counts the elections, the changes of the ISR and the reassignments of a run. */
import type { PartitionState } from '@ottla/metadata-core';
import type { PartitionKey } from '../history/operations.ts';
import type { ClusterView } from './invariants/cluster-invariant.ts';

export class PartitionChanges {
  readonly #last = new Map<PartitionKey, PartitionState>();

  inspect({ keys, states, history }: ClusterView): void {
    for (const key of keys()) {
      const state = states.of(key);
      const before = this.#last.get(key);
      if (state === undefined || state === before) continue;
      this.#last.set(key, state);
      if (before !== undefined) for (const change of changesOf(before, state)) history.tally.add(change);
    }
  }
}

function* changesOf(before: PartitionState, after: PartitionState): Generator<string> {
  if (after.leader !== before.leader) {
    if (after.leader < 0) yield 'partition without leader';
    else if (before.isr.includes(after.leader)) yield 'election';
    else yield before.eligibleLeaders.includes(after.leader) ? 'election of an eligible leader' : 'other election';
  }
  if (after.isr.length < before.isr.length) yield 'smaller ISR';
  if (after.isr.length > before.isr.length) yield 'larger ISR';
  if (after.reassignment !== undefined && before.reassignment === undefined) yield 'reassignment begun';
  if (after.reassignment === undefined && before.reassignment !== undefined) yield 'reassignment ended';
}
