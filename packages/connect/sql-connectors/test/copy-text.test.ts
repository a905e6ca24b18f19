import { expect, test } from 'vitest';
import { copyTextOf } from '../src/postgres/copy-text.ts';

test('rows for COPY have their nulls, bytes and special characters escaped, also beyond the first buffer', () => {
  const long = '€'.repeat(500);
  const rows = [
    ['a', null, 1, ''],
    ['x\t\\\r\n', Uint8Array.of(255), '😀', long],
  ];

  expect(copyTextOf(rows).toString()).toBe(`a\t\\N\t1\t\nx\\t\\\\\\r\\n\t\\\\xff\t😀\t${long}\n`);
});
