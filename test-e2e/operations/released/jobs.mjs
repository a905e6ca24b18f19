/**
 * The parts that format 4 added: the state of a queue, a schedule, a tiered topic and a backup point. `write` ran once with that release.
 * `continue` reads it all and goes on from it: on the stored nodes, and on a node that was restored from the stored bucket.
 * Usage: jobs.mjs write|continue COMMAND GRPC_ADDRESS
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from 'ottla/admin';
import { Consumer, serdes } from 'ottla/consumer';
import { Producer } from 'ottla/producer';
import { Queue, RejectJobError } from 'ottla/queue';

const [step, command, bootstrapServers] = process.argv.slice(2);
const admin = new Admin({ bootstrapServers });
const jobs = new Queue('app-jobs', { bootstrapServers, deadLetterTopic: 'app-dead' });
const lines = Array.from({ length: 4000 }, (_, index) => `${index}-`.repeat(200));
const ottla = (...words) =>
  execFileSync(process.execPath, [command, ...words, '--bootstrap-server', bootstrapServers], { encoding: 'utf8' });

if (step === 'write') {
  const keep = { 'retention.ms': '-1' };
  const tiered = {
    ...keep,
    'remote.storage.enable': 'true',
    'segment.bytes': '1048576',
    'local.retention.bytes': '1048576',
  };
  await admin.createTopics([
    { name: 'app-tiered', partitions: 1, configs: tiered },
    { name: 'app-jobs', partitions: 1, configs: keep },
  ]);
  const producer = new Producer({ bootstrapServers, batchSize: 16384 });
  await producer.sendMany(lines.map((value) => ({ topic: 'app-tiered', value })));
  await producer.close();

  await jobs.add('far', { key: 'a', delay: '365d' });
  await jobs.addMany([{ data: 'behind far', key: 'a' }, { data: 'done' }, { data: 'bad' }]);
  assert.deepEqual(await workUntil('bad', 'done'), ['bad', 'done']);
  await jobs.add('waiting', { key: 'b' });
  await jobs.schedule('leap-day', { cron: '30 2 29 2 *', timeZone: 'Europe/Berlin' }, 'planned');
  ottla('backup', 'now');
  for (let tries = 0; /"localStartOffset": ?0\b/.test(ottla('storage', 'status', 'app-tiered', '--json')); tries += 1) {
    assert.ok(tries < 200, 'no local file was deleted');
    await sleep(2000);
  }
} else {
  assert.deepEqual(await values('app-tiered', lines.length), lines);
  assert.deepEqual(
    (await jobs.schedules()).map(({ name, cron, timeZone }) => [name, cron, timeZone]),
    [['leap-day', '30 2 29 2 *', 'Europe/Berlin']],
  );
  await jobs.add('new', { key: 'b' });
  const laterOnes = new Set(['far', 'behind far', 'planned']);
  assert.deepEqual(
    (await workUntil('waiting', 'new')).filter((data) => !laterOnes.has(data)),
    ['new', 'waiting'],
  );
  const [{ value: letter }] = await records('app-dead', 1);
  assert.equal(letter, '"bad"');
}
await jobs.close();
await admin.close();

/** Works until the named jobs have come, and returns all that came, sorted. */
async function workUntil(...awaited) {
  const came = [];
  const worker = jobs.work(
    ({ data }) => {
      came.push(data);
      if (data === 'bad') throw new RejectJobError('as planned');
    },
    { onError: () => {} },
  );
  for (const end = Date.now() + 90_000; !awaited.every((data) => came.includes(data)) && Date.now() < end;)
    await sleep(100);
  await worker.close();
  return came.sort();
}

async function values(topic, count) {
  return (await records(topic, count)).map(({ value }) => value);
}

async function records(topic, count) {
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', valueDeserializer: serdes.string });
  consumer.assign(await consumer.partitionsFor(topic));
  const found = [];
  for (const end = Date.now() + 90_000; found.length < count && Date.now() < end;)
    found.push(...(await consumer.poll(1000)));
  await consumer.close();
  return found;
}
