/**
 * The parts that format 5 added: an index by key, options and results of jobs, a mirror link and a kept backup point. `write` ran once with
 * that release. `continue` reads it all and goes on from it.
 * Usage: keys.mjs write|continue COMMAND GRPC_ADDRESS [KAFKA_ADDRESS_OF_SOURCE GRPC_ADDRESS_OF_SOURCE]
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from 'ottla/admin';
import { Consumer, serdes } from 'ottla/consumer';
import { ConflictError, KeyedTopic } from 'ottla/keys';
import { Producer } from 'ottla/producer';
import { Queue } from 'ottla/queue';

const [step, command, bootstrapServers, sourceKafka, sourceGrpc] = process.argv.slice(2);
const ottla = (...words) =>
  execFileSync(process.execPath, [command, ...words, '--bootstrap-server', bootstrapServers], {
    encoding: 'utf8',
    stdio: 'pipe',
  });
const keep = { 'retention.ms': '-1' };
const copied = ['one', 'two', 'three'];
const admin = new Admin({ bootstrapServers });
const producer = new Producer({ bootstrapServers, batchSize: 16384 });
const accounts = new KeyedTopic('app-accounts', { bootstrapServers });
const ranked = new Queue('app-ranked', {
  bootstrapServers,
  deadLetterTopic: 'app-ranked-dead',
  keepResults: '1h',
  rateLimit: { max: 100, per: '1s' },
});

if (step === 'write') {
  const indexed = { ...keep, 'key.index.enable': 'true', 'segment.bytes': '1048576' };
  await admin.createTopics([
    { name: 'app-accounts', partitions: 1, configs: indexed },
    { name: 'app-ranked', partitions: 1, configs: keep },
  ]);
  await accounts.append('ada', [{ value: 1 }, { value: 2 }], { expected: null });
  await producer.sendMany(
    Array.from({ length: 3000 }, (_, index) => ({
      topic: 'app-accounts',
      key: `k${index % 100}`,
      value: `"${'x'.repeat(800)}"`,
    })),
  );
  await accounts.append('ada', [{ value: 3 }], { expected: 1, id: 'third' });

  await ranked.add('done');
  assert.deepEqual(await work(1), ['done']);
  await ranked.add('low', { priority: 'low', customId: 'twin' });
  await ranked.add('cancelled', { customId: 'gone' });
  await ranked.add('urgent', { priority: 'urgent' });
  assert.ok(await ranked.cancel('gone'));

  const sourceAdmin = new Admin({ bootstrapServers: sourceGrpc });
  const sourceProducer = new Producer({ bootstrapServers: sourceGrpc });
  await sourceAdmin.createTopics([{ name: 'app-mirrored', partitions: 1, configs: keep }]);
  await sourceProducer.sendMany(copied.map((value) => ({ topic: 'app-mirrored', value })));
  await Promise.all([sourceAdmin.close(), sourceProducer.close()]);
  ottla('mirror', 'create', 'app-link', '--from', sourceKafka, '--no-acls');
  while (!(await admin.listTopics()).some(({ name }) => name === 'app-mirrored')) await sleep(200);
  assert.deepEqual(await mirrored(), copied);
  ottla('mirror', 'pause', 'app-link');
  ottla('backup', 'keep', 'app-kept');
} else {
  const history = [];
  for await (const { position, value } of accounts.history('ada')) history.push([position, value]);
  assert.deepEqual(history, [
    [0, 1],
    [1, 2],
    [3002, 3],
  ]);
  assert.ok((await accounts.append('ada', [{ value: 3 }], { expected: 1, id: 'third' })).isRepeated);
  await assert.rejects(accounts.append('k7', [{ value: 0 }], { expected: null }), ConflictError);
  await accounts.append('ada', [{ value: 4 }], { expected: 3002 });

  await ranked.getJob(await ranked.add('duplicate', { customId: 'twin' }));
  await ranked.add('last', { priority: 'background' });
  assert.deepEqual(await work(3), ['urgent', 'low', 'last']);

  assert.deepEqual(await mirrored(), copied);
  await assert.rejects(producer.send({ topic: 'app-mirrored', value: 'too early' }));
  ottla('mirror', 'promote', 'app-link', '--force');
  assert.ok((await producer.send({ topic: 'app-mirrored', value: 'four' })).offset >= 3);
  ottla('backup', 'verify', '--point', 'app-kept');
}
await Promise.all([accounts.close(), ranked.close(), producer.close(), admin.close()]);

/** Works until `count` jobs have come, and returns them in their order. */
async function work(count) {
  const came = [];
  const worker = ranked.work(({ data }) => came.push(data));
  for (const end = Date.now() + 90_000; came.length < count && Date.now() < end;) await sleep(100);
  await worker.close();
  return came;
}

async function mirrored() {
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', valueDeserializer: serdes.string });
  consumer.assign([{ topic: 'app-mirrored', partition: 0 }]);
  const found = [];
  for (const end = Date.now() + 90_000; found.length < copied.length && Date.now() < end;)
    found.push(...(await consumer.poll(1000)));
  await consumer.close();
  return found.map(({ value }) => value);
}
