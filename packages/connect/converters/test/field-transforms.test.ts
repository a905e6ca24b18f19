/** The transforms that replace classes of Confluent and of kafka-connect-transform-common, with the samples of their manuals. */
import {
  type ConnectRecord,
  configOf,
  createPluginContext,
  decimalSchema,
  type RawConfig,
  type Transform,
} from '@ottla/connect';
import { expect, test } from 'vitest';
import { converterPlugins } from '../src/index.ts';

async function transformOf(name: string, config: RawConfig): Promise<Transform> {
  const plugin = converterPlugins.find((one) => one.name === name);
  if (plugin?.kind !== 'transform') throw new Error(`${name} is missing`);
  const context = createPluginContext();
  return plugin.create(configOf(plugin, config), { ...context, clock: { ...context.clock, wallMs: () => 77 } });
}

const order = {
  ...{ product: 'Imperial Stout', amount: 41.5, price: '12.50', id: 2n ** 63n - 1n, paid: true, note: null },
  ...{ 'ship to': { city: 'Ulm' }, lines: [{ n: 1 }, { n: 5 }] },
};
const record: ConnectRecord = { topic: 'orders', value: order };
const keeping = (condition: string, more: RawConfig = {}): Promise<Transform> =>
  transformOf('filter-by', { 'filter.condition': condition, 'filter.type': 'include', ...more });

test.each<[string, boolean]>([
  ['$[?(@.product =~ /.*Stout/)]', true],
  ['$[?(@.product =~ /stout/i)]', false],
  ['$[?(@.amount < 42)]', true],
  ['$[?(@.price >= 12.5 && @.price < 100)]', true],
  ['$[?(@.id == 9223372036854775806)]', false],
  [`$['ship to'][?(@.city in ['Bonn', "Ulm"])]`, true],
  [`$[?(@['ship to'].city nin ['Ulm'])]`, false],
  ['$.lines[?(@.n > 4)]', true],
  ['$[?(@.paid == false || @.paid == true && @.amount > 50)]', false],
  ['$[?(!(@.note) && @.note == null && @.product != 1)]', true],
  ['$[?(@.note == 1 || @.paid == true)]', true],
])('the condition %s is %s', async (condition, isKept) => {
  expect((await keeping(condition))(record)).toBe(isKept ? record : null);
  expect((await keeping(condition, { 'filter.type': 'exclude' }))(record)).toBe(isKept ? null : record);
});

test.each([
  '@.a == 1',
  '$..a[?(@.b)]',
  '$[?(@.a = 1)]',
  '$[?(@.a[0] == 1)]',
  '$[?(@.a.length() > 1)]',
  '$[?((@.a)]',
  '$[?(@.a <)]',
])('the condition %s is refused', (condition) =>
  expect(keeping(condition)).rejects.toThrow('filter.condition is not understood'),
);

test('a missing field fails a filter until the config decides, and a tombstone passes', async () => {
  const condition = '$[?(@.absent < 1)]';
  const failing = await keeping(condition);

  expect(() => failing(record)).toThrow('set missing.or.null.behavior');
  expect(failing({ ...record, value: null })).not.toBeNull();
  expect((await keeping(condition, { 'missing.or.null.behavior': 'include' }))(record)).toBe(record);
  expect((await keeping(condition, { 'missing.or.null.behavior': 'exclude' }))(record)).toBeNull();
});

test.each([
  ['LOWER_HYPHEN', 'UPPER_CAMEL', 'day12-sys01', 'Day12Sys01'],
  ['UPPER_CAMEL', 'LOWER_UNDERSCORE', 'OrderItems', 'order_items'],
  ['UPPER_UNDERSCORE', 'LOWER_CAMEL', 'ORDER_ITEMS', 'orderItems'],
])('from %s to %s, %s becomes %s', async (from, to, topic, changed) => {
  expect((await transformOf('change-topic-case', { from, to }))({ ...record, topic })?.topic).toBe(changed);
});

test('the first time in a value that is not null names its topic', async () => {
  const transform = await transformOf('message-timestamp-router', {
    'message.timestamp.keys': 'timestamp,time',
    'message.timestamp.format': 'EEE MMM dd HH:mm:ss zzz yyyy',
  });

  expect(transform({ topic: 'a', value: { time: 'Thu Dec 03 02:37:03 GMT 2020' } })?.topic).toBe('a-2020.12.03');
  expect(() => transform(record)).toThrow('none of the fields timestamp, time');
});

test('the present becomes a field, and a field becomes the timestamp', async () => {
  const stamp = await transformOf('timestamp-now-field', { fields: 'at' });
  const extract = await transformOf('extract-timestamp', { 'field.name': 'at' });
  const fields = [{ name: 'at', schema: { type: 'string' } } as const];

  expect(extract(stamp({ topic: 'a', value: { at: 'old' }, valueSchema: { type: 'struct', fields } })!)).toMatchObject({
    ...{ value: { at: 77 }, timestamp: 77 },
    valueSchema: { fields: [{ name: 'at', schema: { name: 'org.apache.kafka.connect.data.Timestamp' } }] },
  });
});

test('a filter compares decimals as numbers, and refuses values without an order', async () => {
  const variable = { type: 'struct', name: 'io.debezium.data.VariableScaleDecimal', fields: [] } as const;
  const schemas = { paid: decimalSchema(2), total: decimalSchema(2), sum: variable, flag: { type: 'int16' } } as const;
  const fields = Object.entries(schemas).map(([name, schema]) => ({ name, schema }));
  const value = { paid: '100.00', total: '20.00', sum: { scale: 1, value: Uint8Array.of(125) }, flag: 1 };
  const typed = { topic: 'a', value, valueSchema: { type: 'struct', fields } } as const;
  const greater = await keeping('$[?(@.sum > 12)]');

  expect((await keeping('$[?(@.paid > @.total && @.sum == 12.5 && @.flag == true)]'))(typed)).toBe(typed);
  expect(() => greater({ topic: 'a', value })).toThrow('compares a struct');
  expect(() => greater({ topic: 'a', value: { sum: 'BOI=' } })).toThrow('no order');
});

test('microseconds do not name a topic as if they were milliseconds', async () => {
  const transform = await transformOf('message-timestamp-router', { 'message.timestamp.keys': 'at' });
  const fields = [{ name: 'at', schema: { type: 'int64', name: 'io.debezium.time.MicroTimestamp' } } as const];

  expect(() => transform({ topic: 'a', value: { at: 1e15 }, valueSchema: { type: 'struct', fields } })).toThrow(
    'set time.precision.mode to connect',
  );
});
