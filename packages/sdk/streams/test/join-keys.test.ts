/** A join fails the records whose keys can never meet, and the remedy of each error works. */
import { crc32 } from 'node:zlib';
import { silentLogger } from '@ottla/base';
import { partitionOfKey } from '@ottla/client-core';
import { expect, test } from 'vitest';
import {
  type Serde,
  type Stream,
  serdes,
  type Table,
  TestDriver,
  type TestDriverOptions,
  Topology,
} from '../src/index.ts';
import { comparedKeysMax } from '../src/limits.ts';
import { schemaSerde } from './drawn-joins/inputs.ts';

const ids = Array.from({ length: 60 }, (_, id) => id);
const pair = (): string => 'pair';
const topicWith = (name: string, key: Serde<unknown>) => ({ name, key, value: serdes.string });

function pairsOf(topology: Topology, write: (driver: TestDriver, id: number) => void, partitions = 3): number {
  const driver = new TestDriver(topology, { partitions, logger: silentLogger });
  for (const id of ids) write(driver, id);
  return driver.read('out').filter(({ value }) => value === 'pair').length;
}

test('tables whose keys have different schemas fail with several partitions, and are joined after selectKey', () => {
  const topics = [topicWith('a', schemaSerde(1)), topicWith('b', schemaSerde(2))];
  const joining = (isMended: boolean): Topology => {
    const topology = new Topology();
    const [left, right] = topics.map((topic) =>
      isMended
        ? topology
            .stream(topic)
            .selectKey((key) => (key as { id: number }).id as unknown)
            .toTable(topic.name)
        : topology.table(topic),
    );
    left!
      .join(right!, pair)
      .toStream()
      .selectKey(() => 'key')
      .to('out');
    return topology;
  };
  const write = (driver: TestDriver, id: number): void => {
    for (const topic of topics) driver.write(topic, { key: { id }, value: 'x' });
  };

  expect(() => pairsOf(joining(false), write)).toThrow(/different bytes.*selectKey/);
  expect([pairsOf(joining(false), write, 1), pairsOf(joining(true), write)]).toEqual([60, 60]);
});

const foreignKeys = {
  'same type': (id: number) => ({ tenant: 't', id: String(id) }),
  'same type and fields': (id: number) => id,
};

test.each(
  Object.entries(foreignKeys).flatMap(([remedy, keyOf]) =>
    ['rows', 'orders', 'global'].map((first) => [remedy, first, keyOf] as const),
  ),
)('a JSON key that lacks the %s fails its record (%s first)', (remedy, first, keyOf) => {
  const rows = topicWith('rows', serdes.json);
  const pairsWith = (foreignKey: (id: number) => unknown): number => {
    const topology = new Topology();
    if (first === 'global')
      topology
        .stream('orders')
        .join(topology.globalTable(rows), pair, { key: (_key, id) => foreignKey(Number(id)) as object })
        .to('out');
    else
      topology
        .table('orders')
        .join(topology.table(rows), pair, { name: 'pairs', foreignKey: (id) => foreignKey(Number(id)) as object })
        .toStream()
        .to('out');
    const driver = new TestDriver(topology, { partitions: 3 });
    const writes = [
      (id: number) => driver.write(rows, { key: { tenant: 't', id }, value: 'x' }),
      (id: number) => driver.write('orders', { key: `o${id}`, value: String(id) }),
    ];
    for (const write of first === 'orders' ? writes.toReversed() : writes) for (const id of ids.slice(0, 10)) write(id);
    const pairs = driver.read('out').length;
    // An empty table shows nothing of its keys, so only this order can fail if the orders come first.
    writes[1]?.(10);
    return pairs;
  };

  expect(() => pairsWith(keyOf)).toThrow(remedy);
  expect(pairsWith((id) => ({ tenant: 't', id }))).toBe(10);
});

test('a key that is not text names the topic of its table, whose keys are text', () => {
  const joining = (keyOf: (id: string | null) => unknown): Topology => {
    const topology = new Topology();
    topology
      .stream('orders')
      .selectKey((_key, id) => keyOf(id) as string)
      .join(topology.table('rows'), pair)
      .to('out');
    return topology;
  };
  const write = (driver: TestDriver, id: number): void => {
    driver.write('rows', { key: String(id), value: 'x' });
    driver.write('orders', { key: 'order', value: String(id) });
  };

  expect(() => pairsOf(joining(Number), write)).toThrow('the key 0 is not text, but the keys of rows are; convert');
  expect(pairsOf(joining(String), write)).toBe(60);
});

test.each([{ sizeMs: 60_000 }, { dayIn: 'Europe/Prague' }])('windows of one day cannot join those of %o', (other) => {
  const grouped = new Topology().stream('orders').groupByKey();
  const days = grouped.windowedBy({ sizeMs: 86_400_000 }).count('days');

  expect(() => days.join(grouped.windowedBy(other).count('other'), pair)).toThrow(/windows differ.*same sizeMs/);
});

test('a table may have keys of several types', () => {
  const topology = new Topology();
  const keyed = (topic: string) => topology.stream(topic).selectKey((_key, text) => JSON.parse(text!) as object);
  keyed('orders')
    .leftJoin(keyed('rows').toTable('rows'), (_order, row) => String(row))
    .to('out');
  const driver = new TestDriver(topology);

  for (const value of ['1', '"a"']) driver.write('rows', { value });
  for (const value of ['2', '"b"']) driver.write('orders', { value });

  expect(driver.counts).toMatchObject({ unmatched: 2, failed: 0 });
});

test.each(['table', 'globalTable'])('a key without a row finds its kind behind many others in a %s', (kind) => {
  const [rows, orders] = [topicWith('rows', serdes.json), topicWith('orders', serdes.json)];
  const topology = new Topology();
  const stream = topology.stream(orders);
  if (kind === 'table') stream.leftJoin(topology.table(rows), pair);
  else stream.leftJoin(topology.globalTable(rows), pair, { key: (key) => key as object });
  const driver = new TestDriver(topology, { logger: silentLogger });

  for (let id = 0; id < comparedKeysMax; id += 1) driver.write(rows, { key: { type: 'shop', shopId: id }, value: 'x' });
  driver.write(rows, { key: { type: 'user', userId: 1 }, value: 'x' });
  driver.write(orders, { key: { type: 'user', userId: 2 }, value: 'x' });

  expect(driver.counts).toMatchObject({ unmatched: 1, failed: 0 });
});

test("a topic of librdkafka's partitioner fails beside one of Java's, but not after repartition or beside its own kind", () => {
  const joining = (isMended: boolean): Topology => {
    const topology = new Topology();
    const orders = topology.stream('orders');
    (isMended ? orders.repartition({ name: 'moved' }) : orders).join(topology.table('rows'), pair).to('out');
    return topology;
  };
  const writing =
    (...foreign: string[]) =>
    (driver: TestDriver, id: number): void => {
      const key = `k${id}`;
      for (const topic of ['rows', 'orders'])
        driver.write(topic, { key, value: 'x', ...(foreign.includes(topic) && { partition: crc32(key) % 3 }) });
    };

  for (const topic of ['rows', 'orders'])
    expect(() => pairsOf(joining(false), writing(topic))).toThrow(`stream('${topic}').repartition`);
  expect([pairsOf(joining(true), writing('orders')), pairsOf(joining(false), writing('rows', 'orders'))]).toEqual([
    60, 60,
  ]);
});

test('onError does not skip a row for the foreign keys that were subscribed before it', () => {
  const rows = topicWith('rows', serdes.json);
  const topology = new Topology();
  topology
    .table('orders')
    .join(topology.table(rows), pair, { name: 'pairs', foreignKey: (text) => JSON.parse(text) as object })
    .toStream()
    .to('out');
  const driver = new TestDriver(topology, { onError: 'skip', logger: silentLogger });

  driver.write('orders', { key: 'o1', value: '"none"' });
  driver.write(rows, { key: 1, value: 'x' });
  driver.write('orders', { key: 'o2', value: '1' });

  expect(driver.read('out')).toMatchObject([{ key: 'o2', value: 'pair' }]);
});

test('a key with an optional field may come before its partner', () => {
  const topics = [topicWith('a', serdes.json), topicWith('b', serdes.json)] as const;
  const topology = new Topology();
  topology.table(topics[0]).join(topology.table(topics[1]), pair).toStream().to('out');
  const driver = new TestDriver(topology);

  for (const key of [{ id: 1 }, { id: 1, variant: 'red' }])
    for (const topic of topics) driver.write(topic, { key, value: 'x' });

  expect(driver.read('out')).toHaveLength(2);
  expect(() => driver.write(topics[0], { key: { code: 1 }, value: 'x' })).toThrow('same type and fields');
});

test('rows of another partitioner fail a later stream after a restart, and onMisplaced accepts rows that were written again', () => {
  const pairsWith = (options: TestDriverOptions, isRewritten: boolean): number => {
    const topology = new Topology();
    topology.stream('orders').join(topology.table('rows'), pair).to('out');
    const driver = new TestDriver(topology, { partitions: 3, logger: silentLogger, ...options });
    for (const id of ids) driver.write('rows', { key: `k${id}`, value: 'x', partition: crc32(`k${id}`) % 3 });
    driver.restart();
    for (const id of isRewritten ? ids : []) driver.write('rows', { key: `k${id}`, value: 'x' });
    for (const id of ids) driver.write('orders', { key: `k${id}`, value: 'x' });
    return driver.read('out').length;
  };

  expect(() => pairsWith({}, false)).toThrow("stream('rows').repartition");
  expect(pairsWith({ onMisplaced: 'warn' }, true)).toBe(60);
});

test('a partitioner of the user fails, unless onMisplaced accepts it', () => {
  const pairsWith = (options: TestDriverOptions): number => {
    const topology = new Topology();
    topology.stream('orders').join(topology.table('rows'), pair).to('out');
    const driver = new TestDriver(topology, { partitions: 3, logger: silentLogger, ...options });
    for (const id of ids)
      for (const topic of ['rows', 'orders']) driver.write(topic, { key: `k${id}`, value: 'x', partition: id % 3 });
    return driver.read('out').length;
  };

  expect(() => pairsWith({})).toThrow(/repartition.*onMisplaced: 'warn'/);
  expect(pairsWith({ onMisplaced: 'warn' })).toBe(60);
});

test("topics of Sarama's partitioner are joined with each other, but not with those of librdkafka", () => {
  // These are published test vectors of FNV-1a. Sarama reads a hash as a signed integer.
  const hashes = { a: 0xe40c_292c, b: 0xe70c_2de5, c: 0xe60c_2c52, foobar: 0xbf9c_f968 };
  const pairsWith = (partitionOf: (key: string, hash: number) => number): number => {
    const topology = new Topology();
    topology.stream('orders').join(topology.table('rows'), pair).to('out');
    const driver = new TestDriver(topology, { partitions: 7, logger: silentLogger });
    for (const [key, hash] of Object.entries(hashes)) {
      driver.write('rows', { key, value: 'x', partition: Math.abs(hash | 0) % 7 });
      driver.write('orders', { key, value: 'x', partition: partitionOf(key, hash) });
    }
    return driver.read('out').length;
  };

  expect(pairsWith((_key, hash) => Math.abs(hash | 0) % 7)).toBe(4);
  expect(() => pairsWith((key) => crc32(key) % 7)).toThrow('repartition');
});

test('two streams whose JSON keys have different orders fail, and match after selectKey', () => {
  const topics = [topicWith('a', serdes.json), topicWith('b', serdes.json)] as const;
  const joining = (isMended: boolean): Topology => {
    const topology = new Topology();
    const [left, right] = topics.map((topic) =>
      isMended ? topology.stream(topic).selectKey((key) => key as object) : topology.stream(topic),
    ) as Stream<object, string>[];
    left!.join(right!, pair, { name: 'pairs', withinMs: 10 }).to('out');
    return topology;
  };
  const write = (driver: TestDriver, id: number): void => {
    driver.write(topics[0], { key: { id, tenant: 't' }, value: 'x' });
    driver.write(topics[1], { key: { tenant: 't', id }, value: 'x' });
  };

  expect(() => pairsOf(joining(false), write)).toThrow(/topics b and a have JSON keys with different orders/);
  expect(pairsOf(joining(true), write)).toBe(60);
});

test('tables that share a key serde fail if it has another schema for each topic', () => {
  const key: Serde<unknown> = {
    ...schemaSerde(0),
    serialize: (one, topic) => schemaSerde(topic === 'a' ? 1 : 2).serialize(one, topic),
    loadToSerialize: () => undefined,
  };
  const topics = [topicWith('a', key), topicWith('b', key)] as const;
  const topology = new Topology();
  topology.table(topics[0]).join(topology.table(topics[1]), pair);
  const write = (driver: TestDriver, id: number): void => {
    for (const topic of topics) driver.write(topic, { key: { id }, value: 'x' });
  };

  expect(() => pairsOf(topology, write)).toThrow(/different bytes.*selectKey/);
});

const jsonRows = topicWith('rows', serdes.json);
const reversedKey = (id: string | null): object => ({ id: Number(id), shop: { city: 'c', name: 'n' } });
const writeRow = (driver: TestDriver, id: number): void =>
  driver.write(jsonRows, { key: { shop: { name: 'n', city: 'c' }, id }, value: 'x' });
const writeOrder = (driver: TestDriver, id: number): void =>
  driver.write('orders', { key: `o${id}`, value: String(id) });

const computedKeys = {
  foreignKey: (topology: Topology) =>
    topology
      .table('orders')
      .join(topology.table(jsonRows), pair, { name: 'pairs', foreignKey: reversedKey })
      .toStream(),
  selectKey: (topology: Topology) =>
    topology
      .stream('orders')
      .selectKey((_key, id) => reversedKey(id))
      .join(topology.table(jsonRows), pair),
  'a global table': (topology: Topology) =>
    topology.stream('orders').join(topology.globalTable(jsonRows), pair, { key: (_key, id) => reversedKey(id) }),
};

function withComputedKeys(kind: keyof typeof computedKeys): Topology {
  const topology = new Topology();
  computedKeys[kind](topology).to('out');
  return topology;
}

test.each(Object.keys(computedKeys) as (keyof typeof computedKeys)[])(
  'a key for %s matches a JSON key whose fields have another order',
  (kind) => {
    const write = (driver: TestDriver, id: number): void => {
      writeRow(driver, id);
      writeOrder(driver, id);
    };

    expect(pairsOf(withComputedKeys(kind), write)).toBe(60);
  },
);

test('a foreign key in another order fails if it was used before the table had a row', () => {
  const driver = new TestDriver(withComputedKeys('foreignKey'), { partitions: 3 });

  writeOrder(driver, 1);

  expect(() => writeRow(driver, 1)).toThrow(/before it knew.*Reset the application/);
});

test('a foreign key of another type fails if it was used before the table had a row', () => {
  const topology = new Topology();
  topology.table('orders').join(topology.table(jsonRows), pair, { name: 'pairs', foreignKey: (id) => id as never });
  const driver = new TestDriver(topology);

  writeOrder(driver, 1);

  expect(() => writeRow(driver, 1)).toThrow(/keys of another kind.*reset the application/);
});

test('JSON keys in two orders fail in one topic or in two, and match after selectKey', () => {
  const orders = topicWith('orders', serdes.json);
  const joining = (areOrdersKeyed: boolean, areRowsKeyed: boolean): Topology => {
    const topology = new Topology();
    const keyed = (topic: typeof orders) => topology.stream(topic).selectKey((key) => key as object);
    const rows = areRowsKeyed ? keyed(jsonRows).toTable('rows') : topology.table(jsonRows);
    ((areOrdersKeyed ? keyed(orders) : topology.stream(orders)) as Stream<object, string>)
      .join(rows as Table<object, string>, pair)
      .to('out');
    return topology;
  };
  const writing = (isMixed: boolean) => (driver: TestDriver, id: number) => {
    driver.write(jsonRows, { key: isMixed && id % 2 === 1 ? { id, tenant: 't' } : { tenant: 't', id }, value: 'x' });
    driver.write(orders, { key: { id, tenant: 't' }, value: 'x' });
  };

  expect(() => pairsOf(joining(false, false), writing(false))).toThrow(/same order, or call selectKey/);
  expect(() => pairsOf(joining(true, false), writing(true))).toThrow(/different orders of fields.*selectKey/);
  expect(pairsOf(joining(true, true), writing(true))).toBe(60);
});

test('the first key that two partitioners put into different partitions fails', () => {
  const topology = new Topology();
  topology.stream('orders').join(topology.table('rows'), pair).to('out');
  const driver = new TestDriver(topology, { partitions: 3, logger: silentLogger });
  const key = ids.map(String).find((one) => crc32(one) % 3 !== partitionOfKey(Buffer.from(one), 3))!;

  driver.write('rows', { key, value: 'x', partition: crc32(key) % 3 });

  expect(() => driver.write('orders', { key, value: 'x' })).toThrow("stream('rows').repartition");
});

test.each(['key', 'foreign key'])(
  'a join by %s notices that a producer uses another schema than the shared serde',
  (by) => {
    const registered = (schemaId: number): Serde<{ id: number } | null> => ({
      serialize: (key) => Uint8Array.of(0, 0, 0, 0, schemaId, key!.id),
      deserialize: (bytes) => bytes && { id: bytes[5]! },
      loadToSerialize: () => undefined,
      loadToDeserialize: () => undefined,
    });
    const shared = registered(1);
    const joining = (isMended: boolean): Topology => {
      const topology = new Topology();
      const [left, right] = ['a', 'b'].map((name) => {
        const topic = { name, key: shared, value: serdes.string };
        const plain = () => topology.stream(topic).selectKey((key) => key!.id);
        return (isMended ? plain().toTable(name) : topology.table(topic)) as Table<unknown, string>;
      });
      const foreignKey = (_value: string, key: unknown): unknown => key;
      (by === 'key' ? left!.join(right!, pair) : left!.join(right!, pair, { name: 'pairs', foreignKey }))
        .toStream()
        .selectKey(() => 'key')
        .to('out');
      return topology;
    };
    const writing = (schemaId: number) => (driver: TestDriver, id: number) => {
      driver.write({ name: 'b', key: registered(schemaId), value: serdes.string }, { key: { id }, value: 'x' });
      driver.write({ name: 'a', key: shared, value: serdes.string }, { key: { id }, value: 'x' });
    };

    expect(() => pairsOf(joining(false), writing(2))).toThrow(/have schema [12].*have schema [12].*selectKey/);
    expect([pairsOf(joining(false), writing(1)), pairsOf(joining(true), writing(2))]).toEqual([60, 60]);
  },
);

test('a stray record does not make onError skip the records that are in their right partitions', () => {
  const key = ids.map(String).find((one) => crc32(one) % 3 !== partitionOfKey(Buffer.from(one), 3))!;
  const pairsWith = (strayBefore: number, options: TestDriverOptions = {}): number => {
    const topology = new Topology();
    topology.stream('orders').join(topology.table('rows'), pair).to('out');
    const driver = new TestDriver(topology, { partitions: 3, onError: 'skip', logger: silentLogger, ...options });
    for (const id of ids) {
      if (id === strayBefore) driver.write('orders', { key, value: 'x', partition: crc32(key) % 3 });
      for (const topic of ['rows', 'orders']) driver.write(topic, { key: `k${id}`, value: 'x' });
    }
    return driver.read('out').length;
  };

  expect(() => pairsWith(0)).toThrow("stream('orders').repartition");
  expect([pairsWith(30), pairsWith(0, { onMisplaced: 'warn' })]).toEqual([60, 60]);
});

test('an empty key, which librdkafka writes to any partition, fails no join', () => {
  const topology = new Topology();
  topology.stream('orders').join(topology.table('rows'), pair).to('out');

  const pairs = pairsOf(topology, (driver, id) => {
    for (const topic of ['rows', 'orders'])
      driver.write(topic, { key: `k${id}`, value: 'x', partition: crc32(`k${id}`) % 3 });
    driver.write('orders', { key: '', value: 'x', partition: id % 3 });
  });

  expect(pairs).toBe(60);
});

test('rows from before their topic got more partitions fail with that cause, and are joined after repartition', () => {
  const joining = (isMended: boolean): Topology => {
    const topology = new Topology();
    const rows = isMended
      ? topology.stream('rows').repartition({ name: 'moved' }).toTable('rows')
      : topology.table('rows');
    topology.stream('orders').join(rows, pair).to('out');
    return topology;
  };
  const write = (driver: TestDriver, id: number): void => {
    driver.write('rows', { key: `k${id}`, value: 'x', partition: partitionOfKey(Buffer.from(`k${id}`), 2) });
    driver.write('orders', { key: `k${id}`, value: 'x' });
  };

  expect(() => pairsOf(joining(false), write)).toThrow(/topic rows .* got more partitions/);
  expect(pairsOf(joining(true), write)).toBe(60);
});
