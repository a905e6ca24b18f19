/** Which registry a serializer without the `registry` option uses. */
import { Consumer } from '@ottla/consumer';
import { startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { avro, defineTopic, SchemaRegistry } from '@ottla/schemas';
import { Streams, Topology } from '@ottla/streams';
import { expect, onTestFinished, test } from 'vitest';

const sale = avro<{ total: number }>({ type: 'record', name: 'Sale', fields: [{ name: 'total', type: 'int' }] });

test('producers, consumers, queues and keyed topics use the registry of their client', async () => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const client = await node.connect();
  await (await client.admin()).createTopics([{ name: 'events', configs: { 'key.index.enable': 'true' } }]);
  const sales = defineTopic('sales', { value: sale });

  await sales.producer({ client }).send({ value: { total: 5 } });
  await (await client.queue(defineTopic('jobs', { value: sale }))).add({ total: 6 });
  await (await client.keyedTopic('events', { serde: sale })).append('key', [{ value: { total: 7 } }], {
    expected: null,
  });

  const consumer = sales.consumer({ client });
  consumer.assign([{ topic: 'sales', partition: 0 }]);
  expect((await consumer.poll(10_000)).map(({ value }) => value)).toEqual([{ total: 5 }]);
  expect(await new SchemaRegistry({ client }).subjects()).toEqual(['events-value', 'jobs-value', 'sales-value']);
});

test('without a client, the default registry is refused for another cluster than the local one', () => {
  const bootstrapServers = '127.0.0.1:19093';

  expect(() => new Producer({ bootstrapServers, valueSerializer: sale })).toThrow(/give it .* the option registry/);
  expect(() => new Consumer({ bootstrapServers, keyDeserializer: sale })).toThrow(/give it .* the option registry/);
});

test('a stream application refuses the default registry on another cluster than the local one', async () => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const client = await node.connect();
  await (await client.admin()).createTopics([{ name: 'totals' }, { name: 'sales' }]);
  const topology = new Topology();
  topology
    .stream('totals')
    .mapValues((text) => ({ total: Number(text) }))
    .to(defineTopic('sales', { value: sale }));

  await expect(new Streams(topology, { applicationId: 'sales', client }).start()).rejects.toThrow(/option registry/);
});
