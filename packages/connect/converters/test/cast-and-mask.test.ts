/** `cast`, `mask-field` and `replace-field` give the right value, or reject the record. */
import { configOf, createPluginContext, decimalSchema, type RawConfig, type TransformPlugin } from '@ottla/connect';
import { expect, test } from 'vitest';
import { converterPlugins } from '../src/index.ts';

const pluginOf = (name: string): TransformPlugin =>
  converterPlugins.find((one) => one.name === name) as TransformPlugin;

async function applied(name: string, config: RawConfig, value: unknown): Promise<unknown> {
  const transform = await pluginOf(name).create(configOf(pluginOf(name), config), createPluginContext());
  return transform({ topic: 't', value })?.value;
}

test.each<[unknown, string, unknown]>([
  ['1', 'boolean', true],
  ['Yes', 'boolean', true],
  ['t', 'boolean', true],
  [' TRUE', 'boolean', true],
  ['0', 'boolean', false],
  ['no', 'boolean', false],
  [0.5, 'boolean', true],
  [-128.9, 'int8', -128],
  [2 ** 31 - 1, 'int32', 2 ** 31 - 1],
  [2 ** 60, 'int64', 2n ** 60n],
])('%o as %s is %o', async (value, spec, result) => {
  expect(await applied('cast', { spec }, value)).toBe(result);
});

test.each<[unknown, string]>([
  ['maybe', 'boolean'],
  ['', 'boolean'],
  [2 ** 31, 'int32'],
  [2n ** 63n, 'int64'],
  [128.5, 'int8'],
  [1e30, 'int64'],
  [Number.NaN, 'int32'],
  [1e39, 'float32'],
  ['1e999', 'float64'],
])('%o is rejected as %s', async (value, type) => {
  await expect(applied('cast', { spec: `a:${type}` }, { a: value })).rejects.toThrow(new RegExp(`field a: .*${type}`));
});

test('a decimal that is too large is rejected', async () => {
  const cast = await pluginOf('cast').create(configOf(pluginOf('cast'), { spec: 'int8' }), createPluginContext());

  expect(() => cast({ topic: 't', value: '300.00', valueSchema: decimalSchema(2) })).toThrow('int8');
});

test("Kafka's class converts as Java does", async () => {
  const preset = pluginOf('cast').presets?.['org.apache.kafka.connect.transforms.Cast$Value'];

  expect(await applied('cast', { ...preset, spec: 'a:int8,b:boolean' }, { a: 257, b: '1' })).toEqual({
    a: 1,
    b: false,
  });
});

const row = { id: 1, email: 'a@example.com' };
const event = { before: null, after: row, source: {}, op: 'c' };

test.each<[string, unknown]>([
  ['email', event],
  ['email', { ...event, before: row, after: null, op: 'd' }],
  ['email', { ...event, after: JSON.stringify(row) }],
  ['after.email', event],
  ['user.email', { user: row }],
])('the nested field %s is not passed on as if it were hidden (%#)', async (name, value) => {
  await expect(applied('mask-field', { fields: name }, value)).rejects.toThrow(/unwrap|flatten/);
  await expect(applied('replace-field', { exclude: name }, value)).rejects.toThrow(/unwrap|flatten/);
});

test('the fields of an event itself can be removed', async () => {
  expect(await applied('replace-field', { exclude: 'source,transaction' }, event)).not.toHaveProperty('source');
});

test('mask-field warns of a field until a record has it', async () => {
  let warnings: readonly string[] = [];
  const context = createPluginContext({
    warned: (all) => {
      warnings = all;
    },
  });
  const mask = await pluginOf('mask-field').create(configOf(pluginOf('mask-field'), { fields: 'email' }), context);

  mask({ topic: 'orders', value: { id: 1 } });
  expect(warnings).toEqual([expect.stringContaining('email')]);
  mask({ topic: 'users', value: row });
  mask({ topic: 'orders', value: { id: 2 } });
  expect(warnings).toEqual([]);
});
