/** Records as applications send them: JSON events of a web shop, which zstd compresses to about a fifth. Always the same ones. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const eventCount = 5000;
const types = ['order.created', 'order.shipped', 'cart.updated', 'item.viewed'];
const countries = ['FR', 'IN', 'JP', 'US'];
const firstTimeMs = Date.UTC(2026, 0, 1);

export function jsonEvents(): string[] {
  let state = 1;
  const below = (bound: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
  const hex = (): string => below(2 ** 32).toString(16);
  const line = (): object => ({ article: `art-${below(5000)}`, units: 1 + below(5), price: below(20_000) });
  return Array.from({ length: eventCount }, () =>
    JSON.stringify({
      id: `${hex()}-${hex()}`,
      type: types[below(types.length)],
      time: new Date(firstTimeMs + below(1e9)).toISOString(),
      account: { id: below(1e6), country: countries[below(countries.length)], tier: below(2) === 0 ? 'basic' : 'plus' },
      lines: Array.from({ length: 1 + below(3) }, line),
    }),
  );
}

/** Writes one event on each line, and returns the file. */
export function writeJsonEvents(folder: string): string {
  const file = join(folder, 'events.jsonl');
  writeFileSync(file, jsonEvents().join('\n'));
  return file;
}
