/** The order in which a table gives its rows to a run. */
import { indexRowBytes } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { RowTable } from '../src/keys/row-table.ts';
import { KEY_ROWS_PER_STEP, KEY_TABLE_ROWS_MAX } from '../src/limits.ts';

test.each([0, 1, 20_000, KEY_TABLE_ROWS_MAX])('%d rows are sorted by hash and offset, in small parts', (count) => {
  const edges = [2 ** 32 - 1, 0, 2 ** 31, 2 ** 31 - 1];
  const hashOf = (row: number): number => edges[row] ?? Math.imul(row % 5000, 0x9e3779b1) >>> 0;
  const rows = Array.from({ length: count }, (_, row) => row);
  const bytes = Buffer.alloc(count * indexRowBytes);
  for (const row of rows) bytes.writeUInt32LE(hashOf(row), row * indexRowBytes);
  const table = new RowTable(0, 0);
  table.add(bytes, count + 1, 0);

  const parts = [...table.sortedParts()];

  expect(parts.flatMap((part) => [...part]).join()).toBe(rows.sort((one, other) => hashOf(one) - hashOf(other)).join());
  for (const { length } of parts) expect(length).toBeLessThan(1.1 * KEY_ROWS_PER_STEP);
});
