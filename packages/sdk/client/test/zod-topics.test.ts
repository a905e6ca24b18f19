/** Topics with a schema of Zod, together with the registry and with Streams. The expectations on types are checked by the compiler. */
import { startNode } from '@ottla/node';
import { defineTopic, jsonSchema, SchemaRegistry } from '@ottla/schemas';
import { TestDriver, Topology } from '@ottla/streams';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { z as z43 } from 'zod-4.3';
import { z as z44 } from 'zod-4.4';

test('dates are registered as text, and come back as dates', async () => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const registry = new SchemaRegistry(`http://127.0.0.1:${node.ports.http}`);
  const schema = z.object({
    plain: z.date().min(new Date(0)),
    coerced: z.coerce.date(),
    created: z.date().default(() => new Date()),
  });
  const { value } = defineTopic('events', { registry, value: schema });
  const event = { plain: new Date(1), coerced: new Date(2), created: new Date(3) };

  await value.loadToSerialize?.('events', 'value');

  expect(value.deserialize(value.serialize(event, 'events'), 'events')).toEqual(event);
  const text = { type: 'string', format: 'date-time' };
  const { properties } = JSON.parse((await registry.version('events-value')).schema) as { properties: unknown };
  expect(properties).toEqual({ plain: text, coerced: text, created: text });
  expect(() => defineTopic('events', { registry, value: z.map(z.string(), z.date()) })).toThrow(/Map cannot be/);
});

const olderZods = [
  ['4.3', z43 as unknown as typeof z],
  ['4.4', z44 as unknown as typeof z],
] as const;
const eventOf = (zod: typeof z) => zod.object({ at: zod.date(), due: zod.coerce.date().optional() });

test.each(olderZods)(
  'Zod %s registers dates as text too, so a program still writes after its update',
  async (_version, older) => {
    const node = await startNode({ memory: true });
    onTestFinished(() => node.stop());
    const registry = new SchemaRegistry(`http://127.0.0.1:${node.ports.http}`);

    for (const zod of [older, z]) {
      await defineTopic('events', { registry, value: eventOf(zod) }).value.loadToSerialize?.('events', 'value');

      const { version, schema } = await registry.version('events-value');
      const text = { type: 'string', format: 'date-time' };
      expect([version, JSON.parse(schema)]).toMatchObject([1, { properties: { at: text, due: text } }]);
    }
  },
);

test('each Zod writes to a subject that allows any value for a date', async () => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const registry = new SchemaRegistry(`http://127.0.0.1:${node.ports.http}`);
  const untyped = z.toJSONSchema(eventOf(z), { target: 'draft-07', io: 'input', unrepresentable: 'any' });
  await jsonSchema(untyped, { registry }).loadToSerialize('events', 'value');
  const event = { at: new Date(1) };

  for (const zod of [...olderZods.map(([, older]) => older), z]) {
    const { value } = defineTopic('events', { registry, value: eventOf(zod) });
    await value.loadToSerialize?.('events', 'value');

    expect(value.deserialize(value.serialize(event, 'events'), 'events')).toEqual(event);
  }
});

test('an aggregate is written to a topic whose schema allows no null, and a deletion still is null', () => {
  const totals = defineTopic('totals', { value: z.object({ count: z.number() }) });
  const topology = new Topology();
  const changes = topology
    .stream('clicks')
    .groupByKey()
    .aggregate(
      () => ({ count: 0 }),
      (_key, click, { count }) => (click === 'forget' ? null : { count: count + 1 }),
      'totals',
    )
    .toStream();
  changes.to(totals);
  // @ts-expect-error The count is a number.
  changes.filter(() => false).to(defineTopic('texts', { value: z.object({ count: z.string() }) }));
  const driver = new TestDriver(topology);

  for (const value of ['click', 'forget']) driver.write('clicks', { key: 'k', value });

  expect(driver.read(totals).map(({ value }) => value)).toEqual([{ count: 1 }, null]);
});
