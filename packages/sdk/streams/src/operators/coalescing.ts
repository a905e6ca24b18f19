/** Passes on only the last change of each key in a commit, as the cache of Kafka Streams does. */
import { timeId } from '../encoding/ids.ts';
import type { Node } from '../graph/graph.ts';
import { copyOf } from '../state/store.ts';
import type { Changes } from './tables.ts';
import type { WindowKey } from './windows.ts';

interface Held {
  readonly key: unknown;
  value: unknown;
  timestamp: number;
}

export function coalescing(table: Changes): Node['create'] {
  const { lends } = table;
  const isWindowed = table.origins[0]?.windows !== undefined;
  const windowIdOf = ({ key, start, end }: WindowKey): string => timeId(start) + timeId(end) + table.key.pack(key);
  return (task, forward) => {
    const held = new Map<string, Held>();
    const flush = (): void => {
      // Windows behind this operator need the order of time.
      const all = [...held.values()].sort((one, other) => one.timestamp - other.timestamp);
      held.clear();
      for (const { key, value, timestamp } of all)
        task.emitDue(forward, key, lends === undefined ? value : copyOf(lends, value), timestamp);
    };
    task.onTime({ flush });
    return (key, value, timestamp) => {
      const id = isWindowed ? windowIdOf(key as WindowKey) : table.key.pack(key);
      const known = held.get(id);
      task.undo?.push(() => (known === undefined ? held.delete(id) : held.set(id, known)));
      if (known === undefined || task.undo !== undefined) held.set(id, { key, value, timestamp });
      else {
        known.value = value;
        known.timestamp = timestamp;
      }
    };
  };
}
