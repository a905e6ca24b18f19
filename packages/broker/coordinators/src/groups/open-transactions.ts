import type { TransactionEnd } from '../machine.ts';
import type { GroupTable } from './group-table.ts';

/** The groups in which each open transaction has written offsets. A marker names only the producer. */
export class OpenTransactions {
  readonly #groupIds = new Map<number, Set<string>>();

  note(producerId: number, groupId: string): void {
    this.#groupIds.getOrInsertComputed(producerId, () => new Set()).add(groupId);
  }

  /** Commits or drops the pending offsets of the transaction. */
  end(groups: GroupTable, end: TransactionEnd): void {
    for (const groupId of this.#groupIds.get(end.producerId) ?? []) {
      groups.get(groupId)?.offsets.endTransaction(end);
      groups.measure(groupId);
    }
    this.#groupIds.delete(end.producerId);
  }
}
