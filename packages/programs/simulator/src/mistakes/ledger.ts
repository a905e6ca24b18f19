/**
 * The *ledger* lists the records that were acknowledged with acks=all, so that the checks can search the disks for them.
 *
 * INV-COPY-1: no mistake on one machine makes another one delete an acknowledged record. So each record must be in the log of its
 * partition at the end. A record that only the machine with the mistake had may be lost. If that machine was only replaced by a clone, the
 * record must still be on its disk.
 */
import type { FileSystem } from '@ottla/base';
import { batchBaseOffset, forEachBatch } from '@ottla/record-batch';
import type { Violation } from '../checkers/violation.ts';

/** The offset and the value of a record, as `12:<single-7>`. A retry may have left the same value at another offset. */
type RecordId = string;

/** Each value is unique, and can be found in the bytes of its batch. */
export function valueOf(topic: string, count: number): string {
  return `<${topic}-${count}>`;
}

export class Ledger {
  /** The records that the cluster must serve. */
  readonly #expectedRecords = new Set<RecordId>();
  #count = 0;

  get acknowledgedRecords(): number {
    return this.#count;
  }

  acknowledged(offset: number, value: string): void {
    this.#expectedRecords.add(`${offset}:${value}`);
    this.#count += 1;
  }

  /** Stops expecting the records that none of the `held` sets has, and returns them. Called when a directory is given up. */
  excuseAllBut(held: readonly ReadonlySet<RecordId>[]): readonly RecordId[] {
    const excused = [...this.#expectedRecords].filter((id) => !held.some((records) => records.has(id)));
    for (const id of excused) this.#expectedRecords.delete(id);
    return excused;
  }

  /** Reports the acknowledged records that no replica has. `served` has the records of all replicas, which must be in sync. */
  check(served: readonly ReadonlySet<RecordId>[]): Violation | undefined {
    return lostFrom('the partitions', this.excuseAllBut(served));
  }
}

export function lostFrom(location: string, lost: readonly RecordId[]): Violation | undefined {
  if (lost.length === 0) return undefined;
  const message = `${lost.length} acknowledged records are missing in ${location}: ${lost.slice(0, 5).join(' ')}`;
  return { invariant: 'INV-COPY-1', message };
}

/** The records in the segments of these topics. With `setAside`, also those in the files that only an operator deletes. */
export async function recordsOn(
  disk: FileSystem,
  topicIds: readonly string[],
  setAside: boolean,
): Promise<ReadonlySet<RecordId>> {
  const found = new Set<RecordId>();
  const read = async (directory: string, isWanted: (name: string) => boolean): Promise<void> => {
    if ((await disk.stat(directory)) === undefined) return;
    for (const { name } of await disk.list(directory))
      if (isWanted(name)) collect(await disk.readFile(`${directory}/${name}`), found);
  };
  for (const topicId of topicIds) {
    await read(`/data/logs/${topicId}/0`, (name) => name.endsWith('.log'));
    if (setAside) await read(`/data/logs/${topicId}`, (name) => name.includes('.diverged-'));
  }
  return found;
}

/** Each batch has one record. */
function collect(bytes: Uint8Array, found: Set<RecordId>): void {
  const text = Buffer.from(bytes).toString('latin1');
  const value = /<\w+-\d+>/g;
  forEachBatch(bytes, (at) => {
    value.lastIndex = at;
    found.add(`${batchBaseOffset(bytes, at)}:${value.exec(text)?.[0] ?? ''}`);
  });
}
