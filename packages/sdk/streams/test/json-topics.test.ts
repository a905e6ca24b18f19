/** Topics and stores with `serdes.json`. */
import { expect, test } from 'vitest';
import { jsonTopic, type Serde, serdes, TestDriver, Topology } from '../src/index.ts';
import { textsOf } from './texts.ts';

function writing(value: unknown): TestDriver {
  const topology = new Topology();
  topology
    .stream('in')
    .mapValues(() => value)
    .to(jsonTopic('out'));
  const driver = new TestDriver(topology);
  driver.write('in', { key: 'k', value: 'x' });
  return driver;
}

test('a result that JSON cannot hold fails its record', () => {
  expect(textsOf(writing({ at: new Date(0), absent: undefined }))).toEqual(['k={"at":"1970-01-01T00:00:00.000Z"}']);
  expect(() => writing({ tags: new Set([1]) })).toThrow('value.tags is an instance of Set');
  expect(() => writing([Number.NaN])).toThrow('value[0] is NaN');
});

test.each([
  ['key[0] is Infinity', [Infinity], 1],
  ['value.seen is an instance of Map', [1], { seen: new Map([[1, 2]]) }],
])('a key and a store refuse it too: %s', (reason, key, aggregate) => {
  const topology = new Topology();
  topology
    .stream('in')
    .groupBy(() => key, { key: serdes.json as Serde<number[]> })
    .aggregate<unknown>(
      () => 0,
      () => aggregate,
      { name: 'seen', value: serdes.json },
    );

  expect(() => new TestDriver(topology).write('in', { value: 'x' })).toThrow(reason);
});

test('64-bit integers stay apart in flat records, and are written back with their digits', () => {
  const topology = new Topology();
  topology.stream(jsonTopic('in')).to(jsonTopic('out'));
  const driver = new TestDriver(topology);
  const ids = ['1', '9007199254740991', '9007199254740992', '9007199254740993', '-9223372036854775807', '2'];

  for (const id of ids) driver.write('in', { key: 'k', value: `{"id":${id}}` });

  expect(textsOf(driver)).toEqual(ids.map((id) => `k={"id":${id}}`));
});

test('a report joins change events by 64-bit ids', () => {
  type Id = number | bigint;
  const tableOf = <Row>(name: string) => ({
    name,
    key: serdes.json as Serde<{ id: Id }>,
    value: serdes.json as Serde<Row>,
  });
  const topology = new Topology();
  topology
    .table(tableOf<{ customer: Id; cents: number }>('purchases'))
    .join(topology.table(tableOf<{ country: string }>('customers')), ({ cents }, { country }) => ({ country, cents }), {
      name: 'located',
      foreignKey: ({ customer }) => ({ id: customer }),
    })
    .groupBy((_id, { country, cents }) => [country, cents])
    .reduce(
      (total, cents) => total + cents,
      (total, cents) => total - cents,
      'totals',
    )
    .toStream()
    .to('out');
  const driver = new TestDriver(topology);

  for (const [index, country] of ['CZ', 'PT', 'FI'].entries()) {
    const id = 2n ** 60n + BigInt(index);
    driver.write('customers', { key: `{"id":${id}}`, value: `{"country":"${country}"}` });
    driver.write('purchases', { key: `{"id":${id}}`, value: `{"customer":${id},"cents":${100 + index}}` });
  }

  expect(textsOf(driver)).toEqual(['CZ=100', 'PT=101', 'FI=102']);
});
