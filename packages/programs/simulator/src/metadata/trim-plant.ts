/**
 * A deliberate bug, which the simulation must find: a snapshot is reported as durable, but written only after the entries that it covers
 * were deleted.
 */
import type { KeyValueOperation, KeyValueStores } from '@ottla/base';
import { changedPort } from '../plants/changed-port.ts';

/** The number of batches that are written before the snapshot. */
const batchesBefore = 4;

/** The first letters of keys in the store: `D` describes the newest snapshot, `P` is a piece of one, `E` an entry. */
const [description, piece, entry] = [0x44, 0x50, 0x45];

export function lateSnapshots(stores: KeyValueStores): KeyValueStores {
  return {
    open: async (path) => {
      const store = await stores.open(path);
      let late: readonly KeyValueOperation[] = [];
      let batches = 0;
      return changedPort(store, {
        batch: async (operations, options) => {
          if (late.length === 0 && isOwnSnapshot(operations)) {
            late = operations.filter(isOfSnapshot);
            batches = 0;
          }
          await store.batch(
            operations.filter((operation) => !late.includes(operation)),
            options,
          );
          batches += 1;
          if (batches < batchesBefore) return;
          const due = late;
          late = [];
          if (due.length > 0) await store.batch(due, options);
        },
      });
    },
  };
}

/** Whether the batch stores a snapshot that this node has made. One from another node deletes entries in the same batch. */
function isOwnSnapshot(operations: readonly KeyValueOperation[]): boolean {
  const has = (letter: number | undefined, kind: KeyValueOperation['kind']): boolean =>
    operations.some((operation) => operation.key[0] === letter && operation.kind === kind);
  return has(description, 'put') && !has(entry, 'delete');
}

function isOfSnapshot({ kind, key }: KeyValueOperation): boolean {
  return kind === 'put' && (key[0] === description || key[0] === piece);
}
