/** Joins in the test driver. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonTopic, serdes, TestDriver, Topology } from '../src/index.ts';
import { textsOf } from './texts.ts';

test('time in one partition causes no miss of an outer join in another (S6)', () => {
  const topology = new Topology();
  topology
    .stream('a')
    .outerJoin(topology.stream('b'), (one, other) => `${String(one)}+${String(other)}`, {
      name: 'join',
      withinMs: 10,
      idleTimeoutMs: 50,
    })
    .to('out');
  const driver = new TestDriver(topology, { partitions: 2, onMisplaced: 'warn' });

  driver.write('a', { key: 'x', value: '1', partition: 0, timestamp: 0 });
  driver.write('b', { key: 'y', value: '2', partition: 1, timestamp: 1_000 });
  driver.write('b', { key: 'x', value: '3', partition: 0, timestamp: 10 });
  driver.advanceTime(50);

  expect(textsOf(driver)).toEqual(['x=1+3', 'y=null+2']);
});

test.each(['join', 'leftJoin'] as const)(
  'a %s by a foreign key equals the join of SQL after random changes (S7)',
  async (kind) => {
    const key = fc.constantFrom('a', 'b', 'c', 'ab');
    const change = fc.tuple(fc.constantFrom('orders', 'customers'), key, fc.option(fc.oneof(key, fc.constant('none'))));
    await fc.assert(
      fc.property(fc.array(change, { minLength: 20, maxLength: 40 }), (changes) => {
        const topology = new Topology();
        const orders = topology.table('orders');
        const join: typeof orders.leftJoin = orders[kind];
        const joined = join(topology.table('customers'), (order, row) => `${order}+${String(row)}`, {
          name: 'joined',
          foreignKey: (order) => (order === 'none' ? null : order),
        });
        const driver = new TestDriver(topology, { partitions: 3 });
        const rows = { orders: new Map<string, string | null>(), customers: new Map<string, string | null>() };

        for (const [topic, id, value] of changes) {
          driver.write(topic, { key: id, value });
          rows[topic].set(id, value);
        }

        const expected = [...rows.orders].flatMap(([id, order]) => {
          const row = rows.customers.get(order ?? '') ?? null;
          return order === null || (row === null && kind === 'join') ? [] : [[id, `${order}+${String(row)}`] as const];
        });
        expect(new Map(driver.view(joined).range())).toEqual(new Map(expected));
      }),
      { numRuns: 15 },
    );
  },
);

test('within the grace, the order of arrival does not change a join with a table (S9)', async () => {
  const records = [
    ['prices', '1', 10],
    ['orders', 'x', 12],
    ['prices', '2', 14],
    ['orders', 'y', 15],
    ['prices', null, 17],
    ['orders', 'z', 18],
  ] as const;
  for (const order of await fc.sample(fc.shuffledSubarray([...records], { minLength: 6 }), { numRuns: 30 })) {
    const topology = new Topology();
    topology
      .stream('orders')
      .leftJoin(topology.table('prices'), (item, price) => `${item}:${String(price)}`, { graceMs: 10 })
      .to('out');
    const driver = new TestDriver(topology);

    for (const [topic, value, timestamp] of order) driver.write(topic, { key: 'a', value, timestamp });
    driver.write('orders', { key: 'b', value: 'next', timestamp: 100 });

    expect(textsOf(driver)).toEqual(['a=x:1', 'a=y:2', 'a=z:null']);
    expect(driver.entryCount('prices-join')).toBe(2);
  }
});

test('a stream with other keys is moved to the partitions of the table that it joins', () => {
  const topology = new Topology();
  const users = { name: 'users', key: serdes.int32, value: serdes.string };
  topology
    .stream('in')
    .selectKey((_key, id) => Number(id))
    .join(topology.table(users), (_id, name) => name)
    .selectKey(() => 'user')
    .to('out');
  const driver = new TestDriver(topology, { partitions: 5 });

  for (const id of [-1, 2, 3]) driver.write(users, { key: id, value: `u${id}` });
  for (const id of [-1, 2, 3]) driver.write('in', { value: String(id) });

  expect(textsOf(driver)).toEqual(['user=u-1', 'user=u2', 'user=u3']);
});

test('a row does not overtake an earlier record that waits for mapAsync', async () => {
  const topology = new Topology();
  topology
    .stream('orders')
    .mapAsync(async (item) => item)
    .join(topology.table('prices'), (item, price) => `${item}:${price}`)
    .to('out');
  const driver = new TestDriver(topology);

  driver.write('prices', { key: 'a', value: '1', timestamp: 0 });
  driver.write('orders', { key: 'a', value: 'x', timestamp: 10 });
  driver.write('prices', { key: 'a', value: '2', timestamp: 20 });
  await driver.settle();

  expect(textsOf(driver)).toEqual(['a=x:1']);
  expect(driver.view('prices').get('a')).toBe('2');
});

test('a record does not overtake an earlier row that waits for mapAsync', async () => {
  const topology = new Topology();
  const prices = topology
    .stream('prices')
    .mapAsync(async (price) => price)
    .toTable('checked');
  topology
    .stream('orders')
    .join(prices, (item, price) => `${item}:${price}`)
    .to('out');
  const driver = new TestDriver(topology);

  driver.write('prices', { key: 'a', value: '1', timestamp: 0 });
  driver.write('orders', { key: 'a', value: 'x', timestamp: 10 });
  await driver.settle();

  expect(textsOf(driver)).toEqual(['a=x:1']);
});

test.each(['key', 'foreign key'])(
  'a row far ahead of the clock does not move later results of a join by %s there',
  (by) => {
    const topology = new Topology();
    const [orders, customers] = [topology.table('orders'), topology.table('customers')];
    const foreign = { name: 'joined', foreignKey: () => 'a' };
    (by === 'key' ? orders.join(customers, String) : orders.join(customers, String, foreign)).toStream().to('out');
    const driver = new TestDriver(topology, { maxAheadMs: 1_000 });

    driver.write('customers', { key: 'a', value: 'Ann', timestamp: 9e11 });
    driver.write('orders', { key: 'a', value: 'tea', timestamp: 5 });

    expect(driver.read('out').map(({ timestamp }) => timestamp)).toEqual([5]);
  },
);

test('a join does not see what the stream of its late records changes', () => {
  const topology = new Topology();
  const users = topology.stream(jsonTopic<{ email?: string }>('users'));
  users
    .join(topology.stream('visits'), ({ email }) => email, {
      ...{ name: 'join', withinMs: 10, graceMs: 0 },
      late: (late) => late.peek((_key, user) => delete (user as { email?: string }).email),
    })
    .to('out');
  const driver = new TestDriver(topology);

  driver.write('visits', { key: 'a', value: 'x', timestamp: 5 });
  driver.write('visits', { key: 'b', value: 'x', timestamp: 20 });
  driver.write('users', { key: 'a', value: '{"email":"ann@example.com"}', timestamp: 5 });

  expect([textsOf(driver), driver.counts.late]).toEqual([['a=ann@example.com'], 1]);
});

test('without a grace, late gets the records that are joined with a newer row', () => {
  const topology = new Topology();
  topology
    .stream('orders')
    .join(topology.table('prices'), (order, price) => `${order}+${price}`, { late: (orders) => orders.to('late') })
    .to('out');
  const driver = new TestDriver(topology);

  driver.write('prices', { key: 'tea', value: '5', timestamp: 100 });
  driver.write('orders', { key: 'tea', value: 'old', timestamp: 99, headers: new Map([['shop', 'east']]) });
  driver.write('orders', { key: 'tea', value: 'new', timestamp: 100 });

  expect(textsOf(driver)).toEqual(['tea=old+5', 'tea=new+5']);
  expect(driver.read('late')).toMatchObject([{ value: 'old', headers: [{ key: 'shop' }] }]);
});

test('an outer join of tables rejects a foreign key instead of joining by the primary one', () => {
  const topology = new Topology();
  const outerJoin = topology.table('orders').outerJoin as (...given: unknown[]) => unknown;

  expect(() => outerJoin(topology.table('customers'), String, { name: 'a', foreignKey: String })).toThrow(/leftJoin/);
});

test('a row behind one call does not overtake an earlier record behind two', async () => {
  const topology = new Topology();
  const called = (topic: string) => topology.stream(topic).mapAsync(async (value) => value);
  called('orders')
    .mapAsync(async (item) => item)
    .leftJoin(called('prices').toTable('checked'), (item, price) => `${item}:${String(price)}`)
    .to('out');
  const driver = new TestDriver(topology);

  driver.write('orders', { key: 'a', value: 'x', timestamp: 10 });
  driver.write('prices', { key: 'a', value: '2', timestamp: 20 });
  await driver.settle();

  expect(textsOf(driver)).toEqual(['a=x:null']);
});
