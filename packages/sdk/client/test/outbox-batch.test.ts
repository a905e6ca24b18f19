/** How the relay finds rejected rows. The end-to-end suite `outbox` has the cases with a database. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { publishBatch } from '../src/outbox/batch.ts';
import type { Row } from '../src/outbox/row.ts';

function rowsOf(given: readonly Partial<Row>[]): Row[] {
  const plain = { topic: 'jobs', key: null, value: 'good', options: '', error: null };
  return given.map((row, at) => ({ ...plain, seq: String(at), id: String(at), ...row }));
}

/** The cluster rejects the value `bad`, and all of the topic `denied`. */
async function relay(batch: readonly Row[]) {
  const result = { published: [] as Row[], setAside: [] as Row[], transactions: 0 };
  await publishBatch(batch, {
    publish: (rows) => {
      result.transactions += 1;
      const culprit = rows.find(({ topic, value }) => topic === 'denied' || value === 'bad');
      if (culprit === undefined) result.published.push(...rows);
      return Promise.resolve(culprit && { reason: 'no', isOfTopic: culprit.topic === 'denied' });
    },
    setAside: (rows) => Promise.resolve(void result.setAside.push(...rows)),
  });
  return result;
}

test('each key is published in order up to its first rejected row, and only that row is set aside', async () => {
  const anyRow = fc.record({
    topic: fc.constantFrom('jobs', 'events', 'denied'),
    key: fc.constantFrom(null, '', 'a', 'b'),
    value: fc.constantFrom('good', 'good', 'good', 'bad'),
  });
  const property = fc.property(fc.array(anyRow, { maxLength: 40, size: 'max' }), async (given) => {
    const rows = rowsOf(given);
    const isBad = ({ topic, value }: Row): boolean => topic === 'denied' || value === 'bad';
    const isBlocked = (row: Row, at: number): boolean =>
      row.key !== null && rows.slice(0, at).some((one) => isBad(one) && one.topic === row.topic && one.key === row.key);
    const free = rows.filter((row, at) => !isBlocked(row, at));
    const byTopic = (some: Row[]): Row[] => some.toSorted((a, b) => a.topic.localeCompare(b.topic));

    const { published, setAside } = await relay(rows);

    expect(byTopic(published)).toEqual(byTopic(free.filter((row) => !isBad(row))));
    expect(byTopic(setAside)).toEqual(byTopic(free.filter(isBad)));
  });

  await fc.assert(property, { numRuns: 200 });
});

test('one bad row, or a denied topic, costs few transactions', async () => {
  const many = (row: (at: number) => Partial<Row>): Row[] => rowsOf(Array.from({ length: 1_000 }, (_, at) => row(at)));

  expect((await relay(many(() => ({})))).transactions).toBe(1);
  expect((await relay(many((at) => (at === 700 ? { value: 'bad' } : {})))).transactions).toBeLessThanOrEqual(21);
  expect((await relay(many((at) => (at % 2 === 0 ? { topic: 'denied' } : {})))).transactions).toBe(3);
});

test('a row that is tried again does not abort the transaction of new rows', async () => {
  const { published, transactions } = await relay(rowsOf([{ value: 'bad', error: 'no' }, {}, {}]));

  expect([published.length, transactions]).toEqual([2, 2]);
});
