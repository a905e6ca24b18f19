import {
  type ConnectRecord,
  configOf,
  createPluginContext,
  type RawConfig,
  type Schema,
  type Transform,
} from '@ottla/connect';
import { expect, test } from 'vitest';
import { converterPlugins } from '../src/index.ts';
import { writeData } from '../src/json/write.ts';
import { keepsFieldOrder, successorOf } from '../src/registry/evolution.ts';

const struct = (name: string, fields: Record<string, Schema>): Schema => ({
  ...{ type: 'struct', name },
  fields: Object.entries(fields).map(([field, schema]) => ({ name: field, schema })),
});
const text: Schema = { type: 'string' };
const row = { id: 'e1', aggregatetype: 'orders', aggregateid: '7', type: 'OrderPaid', payload: '{"amount": 12.5}' };
const rowSchema = struct('db.public.outbox.Value', Object.fromEntries(Object.keys(row).map((name) => [name, text])));

const eventOf = (op: string, after: object | null = row): ConnectRecord => ({
  ...{ topic: 'db.public.outbox', key: { id: 'e1' }, keySchema: struct('db.public.outbox.Key', { id: text }) },
  ...{
    value: { op, after, source: {}, ts_ms: 5 },
    valueSchema: struct('db.public.outbox.Envelope', { after: rowSchema }),
  },
});

async function transformOf(
  name: string,
  config: RawConfig,
  warned?: (warnings: readonly string[]) => void,
): Promise<Transform> {
  const plugin = converterPlugins.find((one) => one.name === name);
  if (plugin?.kind !== 'transform') throw new Error(`${name} is missing`);
  return plugin.create(configOf(plugin, config), createPluginContext({ warned }));
}

test('a row of an outbox becomes a message, and its delete is dropped', async () => {
  const transform = await transformOf('outbox', {
    'table.expand.json.payload': 'true',
    'table.fields.additional.placement': 'type:header',
  });

  expect(transform(eventOf('c'))).toMatchObject({
    ...{ topic: 'outbox.event.orders', key: '7', value: { amount: 12.5 }, timestamp: 5 },
    headers: [
      { name: 'id', value: 'e1' },
      { name: 'type', value: 'OrderPaid' },
    ],
  });
  expect([eventOf('d', null), { ...eventOf('d'), value: null }].map(transform)).toEqual([null, null]);
});

test.each([
  '{"amount":12345678901234567.89,"rates":[0.123456789012345678901,1e400,-1E-400]}',
  '{"id":9007199254740993,"sum":0.30000000000000004,"text":"0.123456789012345678901"}',
  '1.00000000000000000001',
])('the payload %s of an outbox keeps its digits', async (payload) => {
  const transform = await transformOf('outbox', { 'table.expand.json.payload': 'true' });

  expect(writeData(transform(eventOf('c', { ...row, payload }))?.value)).toBe(payload);
});

test('a plug-in that stringifies the payload of an outbox gets a long decimal as text', async () => {
  const transform = await transformOf('outbox', { 'table.expand.json.payload': 'true' });

  const record = transform(eventOf('c', { ...row, payload: '[12345678901234567.89]' }));

  expect(JSON.stringify(record?.value)).toBe('["12345678901234567.89"]');
});

test('columns of an outbox stand beside the payload, and an update is named', async () => {
  const warnings: string[] = [];
  const config = { 'table.fields.additional.placement': 'type:envelope:kind', 'route.topic.replacement': '$1.events' };
  const transform = await transformOf('outbox', config, (all) => warnings.push(...all));

  expect(transform(eventOf('c'))).toMatchObject({
    topic: 'orders.events',
    value: { payload: row.payload, kind: 'OrderPaid' },
  });
  expect(transform(eventOf('u'))).toBeNull();
  expect(warnings.join()).toMatch(/was updated/);
});

test('routed tables share the names of their schemas, and keep their keys apart', async () => {
  const transform = await transformOf('table-router', {
    'topic.regex': '(.*)\\.public\\..*',
    'topic.replacement': '$1.all',
  });

  expect(transform(eventOf('c'))).toMatchObject({
    ...{ topic: 'db.all', key: { id: 'e1', __dbz__physicalTableIdentifier: 'db.public.outbox' } },
    ...{
      keySchema: { name: 'db.all.Key' },
      valueSchema: { name: 'db.all.Envelope', fields: [{ schema: { name: 'db.all.Value' } }] },
    },
  });
});

test('the successor of a schema keeps the positions of its fields', () => {
  const [registered, changed] = [
    struct('a', { one: text, two: text, three: text }),
    struct('a', { added: text, one: text, three: text }),
  ];
  const optional = { ...text, optional: true };

  expect(keepsFieldOrder(changed, registered)).toBe(false);
  expect(successorOf(changed, registered)).toEqual(
    struct('a', { one: text, two: optional, three: text, added: optional }),
  );
});
