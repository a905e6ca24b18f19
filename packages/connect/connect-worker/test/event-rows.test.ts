import { expect, test } from 'vitest';
import { rowOfEvent } from '../src/verify/event-rows.ts';

function valuesOf(type: string | undefined, at: unknown): unknown {
  const fields = [{ name: 'at', schema: { type: 'int64', name: `io.debezium.time.${type}` } }] as const;
  return rowOfEvent(
    't',
    { value: { id: 1 } },
    { schema: type === undefined ? undefined : { type: 'struct', fields }, value: { at } },
  )?.values;
}

test('a time is the same before and after its column is widened', () => {
  const infinity = 9_223_372_036_825_200_000n;

  expect(valuesOf('Timestamp', 1_500)).toEqual(valuesOf('MicroTimestamp', 1_500_000n));
  expect(valuesOf('Timestamp', infinity)).toEqual(valuesOf('MicroTimestamp', infinity));
  expect(valuesOf('Time', 1)).toEqual(valuesOf('MicroTime', 1_000));
  expect(valuesOf(undefined, '2026-01-01T00:00:10.000Z')).toEqual(valuesOf(undefined, '2026-01-01T00:00:10Z'));
});

test('a microsecond is a difference', () => {
  expect(valuesOf('Timestamp', 1_500)).not.toEqual(valuesOf('MicroTimestamp', 1_500_001));
});
