/** kill -9 under full load. The node starts again with the same directory and ports. */
import kafkajs from 'kafkajs';
import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { seededRandom } from '../../support/dataset.ts';
import { Ledger } from '../../support/load/ledger.ts';
import { loadPrograms, startWriter } from '../../support/load/writers.ts';
import { firstSeed, sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { createTopic, quietKafka, readPartition } from '../../support/topics.ts';
import { sleep } from '../../support/wait.ts';

const rounds = sized(10);
const shortestRoundMs = 150;
const roundSpreadMs = 900;
const warmUpMs = 3_000;
const largeLogBytes = 1024 ** 3;
const valueBytes = 64 * 1024;
const batchRecords = 15;

// Idempotent producers of several clients write unique values all the time.
test('after kills at random times, every acknowledged record exists once and in order', async ({ startNode, skip }) => {
  const { programs, skipped } = await loadPrograms();
  // A small journal is used from the first records on, and changes its file often.
  const node = await startNode({ flags: ['--set', 'log.journal.bytes=2MiB'] });
  const topic = { name: 'killed', partitions: 4 };
  await createTopic(node.kafkaBootstrap(), topic.name, topic.partitions);
  const ledger = new Ledger();
  const writers = programs.map((program) => startWriter(program, node.at(program.listener), topic, ledger));
  await sleep(warmUpMs);

  const readyTimes = await killAndRestart(node, ledger);

  await sleep(1_000);
  const codes = await Promise.all(writers.map((writer) => writer.finish()));
  for (let partition = 0; partition < topic.partitions; partition += 1)
    await readPartition(node.kafkaBootstrap(), { topic: topic.name, partition }, ({ value }) =>
      ledger.read(partition, value?.toString('latin1') ?? ''),
    );
  const { acknowledged, read, unknown, problems: differences } = ledger.evaluate();
  console.log(
    `kill: ${rounds} rounds (seed ${firstSeed}), ${acknowledged} acknowledged, ${read} read, ${unknown} given up by clients, slowest start ${Math.max(...readyTimes).toFixed(0)} ms`,
  );
  const failedWriters = writers.flatMap((writer, index) =>
    codes[index] === 0 ? [] : [`${writer.name} ended with ${codes[index]}: ${writer.errors().slice(-500)}`],
  );
  const silentWriters = programs.map(({ name }) => name).filter((name) => ledger.acknowledgedOf(name) === 0);
  // The skip below would hide the failure of a soft assertion.
  expect({ differences, failedWriters, silentWriters }).toEqual({
    differences: [],
    failedWriters: [],
    silentWriters: [],
  });
  skip(skipped.length > 0, skipped.join('; '));
});

test('a node that is killed while it writes 1 GiB of log starts with all records', async ({ startNode }) => {
  const node = await startNode();
  const kafka = node.kafkaBootstrap();
  await createTopic(kafka, 'large', 1);
  const producer = quietKafka(kafka).producer({
    retry: { retries: 0 },
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  let acknowledged = 0;
  for (let killed: Promise<void> | undefined; killed === undefined;) {
    const messages = Array.from({ length: batchRecords }, (_, index) => ({
      partition: 0,
      value: Buffer.alloc(valueBytes, acknowledged + index),
    }));
    const sent = producer.send({ topic: 'large', acks: -1, messages });
    if (acknowledged * valueBytes >= largeLogBytes) killed = node.kill();
    acknowledged += await sent.then(
      () => batchRecords,
      () => 0,
    );
    await killed;
  }
  await producer.disconnect();
  await node.start();
  console.log(`kill: ready ${node.process.readyMs.toFixed(0)} ms after a kill -9 with 1 GiB of log`);
  let read = 0;
  await readPartition(kafka, { topic: 'large', partition: 0 }, () => {
    read += 1;
  });
  expect(read).toBeGreaterThanOrEqual(acknowledged);
});

/** Returns the milliseconds of each start. */
async function killAndRestart(node: SingleNode, ledger: Ledger): Promise<number[]> {
  const random = seededRandom(firstSeed);
  const readyTimes: number[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    await sleep(shortestRoundMs + random(roundSpreadMs));
    await node.kill();
    await node.start();
    readyTimes.push(node.process.readyMs);
    if (round % 10 === 0) console.log(`  round ${round}: ${ledger.acknowledgedCount} acknowledged so far`);
  }
  return readyTimes;
}
