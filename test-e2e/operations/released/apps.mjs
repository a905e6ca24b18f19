/**
 * The parts that format 3 added: transactions, users, ACLs, schemas, the state of a stream application, a connector's position, and
 * records that only the journal has. `write` ran once with that release. `continue` reads it all and goes on from it.
 * Usage: apps.mjs write|continue COMMAND GRPC_ADDRESS HTTP_URL DIRECTORY
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Admin } from 'ottla/admin';
import { Consumer, serdes } from 'ottla/consumer';
import { Producer } from 'ottla/producer';
import { SchemaRegistry } from 'ottla/schemas';
import { Streams, Topology } from 'ottla/streams';

const [step, command, bootstrapServers, url, directory] = process.argv.slice(2);
const admin = new Admin({ bootstrapServers });
const registry = new SchemaRegistry({ url });
const numbers = (from, to) => Array.from({ length: to - from }, (_, index) => `${from + index}`);
const acl = {
  principal: 'User:reader',
  permission: 'allow',
  operation: 'read',
  resourceType: 'topic',
  resourceName: 'app-',
  pattern: 'prefixed',
  host: '*',
};
const order = (...fields) =>
  JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, ...fields] });
const schemas = [
  ['orders-value', { type: 'AVRO', schema: order() }],
  ['orders-value', { type: 'AVRO', schema: order({ name: 'note', type: 'string', default: '' }) }],
  ['clicks-value', { type: 'JSON', schema: '{"type":"object","properties":{"page":{"type":"string"}}}' }],
  ['users-value', { type: 'PROTOBUF', schema: 'syntax = "proto3"; message User { string name = 1; }' }],
];

if (step === 'write') {
  mkdirSync(directory, { recursive: true });
  await admin.createTopics(
    ['app-paid', 'app-words', 'app-lines', 'app-small'].map((name) => ({
      name,
      partitions: 1,
      configs: { 'retention.ms': '-1' },
    })),
  );
  await admin.users.create('reader', 'only-for-this-check');
  await admin.acls.create([acl]);
  for (const [subject, schema] of schemas) await registry.register(subject, schema);
  await registry.setConfig('orders-value', { compatibility: 'FULL' });
  await pay(['first'], ['aborted']);
  await countWords(1);
  await countUntil(100);
  const producer = new Producer({ bootstrapServers, lingerMs: 0 });
  for (const value of numbers(0, 1300)) await producer.send({ topic: 'app-small', value });
  await producer.close();
} else {
  assert.deepEqual(await values('app-small', 1300), numbers(0, 1300));
  assert.deepEqual(
    (await admin.users.list()).map(({ name }) => name),
    ['reader'],
  );
  assert.deepEqual(await admin.acls.list(), [acl]);
  for (const [index, [subject, schema]] of schemas.entries())
    assert.equal((await registry.lookUp(subject, schema)).id, index + 1);
  assert.equal((await registry.config('orders-value')).compatibility, 'FULL');
  await pay(['second'], ['aborted']);
  assert.deepEqual(await values('app-paid', 2), ['first', 'second']);
  await countWords(2);
  await countUntil(200);
}
await admin.close();

async function pay(committed, aborted) {
  const producer = new Producer({ bootstrapServers, transactionalId: 'payer' });
  for (const [batch, end] of [
    [aborted, 'abort'],
    [committed, 'commit'],
  ]) {
    const transaction = await producer.beginTransaction();
    await transaction.sendMany(batch.map((value) => ({ topic: 'app-paid', value })));
    await transaction[end]();
  }
  await producer.close();
}

/** Each round adds three times `pear`. The count continues from the state on the disk. */
async function countWords(round) {
  const topology = new Topology();
  const counts = topology
    .stream('app-words')
    .dropNulls()
    .groupBy((_key, word) => word)
    .count('counts');
  const producer = new Producer({ bootstrapServers });
  await producer.sendMany(['pear', 'plum', 'pear', 'pear'].map((value) => ({ topic: 'app-words', key: 'k', value })));
  await producer.close();
  const streams = new Streams(topology, {
    applicationId: 'app-counter',
    bootstrapServers,
    stateDirectory: `${directory}/state`,
  });
  await streams.start();
  await streams.waitFor();
  assert.deepEqual(
    [...streams.view(counts).range()],
    [
      ['pear', 3 * round],
      ['plum', round],
    ],
  );
  await streams.close();
}

/** The connector continues at its stored position, so the topic has each number once. */
async function countUntil(to) {
  writeFileSync(`${directory}/lines.yaml`, `connector.class: counter\nuntil: ${to}\nvalue.converter: string\n`);
  const flags = [
    '--plugin',
    fileURLToPath(new URL('counter-plugin.mjs', import.meta.url)),
    '--group',
    'app-connect',
    '--bootstrap-server',
    bootstrapServers,
  ];
  const worker = spawn(process.execPath, [command, 'connect', 'run', 'lines.yaml', ...flags], {
    cwd: directory,
    stdio: 'ignore',
  });
  const ended = once(worker, 'exit');
  try {
    assert.deepEqual(await values('app-lines', to), numbers(0, to));
  } finally {
    worker.kill();
    await Promise.race([ended, sleep(30_000, undefined, { ref: false })]);
  }
}

async function values(topic, count) {
  const consumer = new Consumer({
    bootstrapServers,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
    valueDeserializer: serdes.string,
  });
  consumer.assign([{ topic, partition: 0 }]);
  const found = [];
  for (const end = Date.now() + 90_000; found.length < count && Date.now() < end;)
    found.push(...(await consumer.poll(1000)).map(({ value }) => value));
  await consumer.close();
  return found;
}
