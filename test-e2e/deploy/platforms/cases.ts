/** `cases.js NAME` runs one case of the suite `platforms`. It runs on the tested system, in a project with the installed package. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { Admin } from 'ottla/admin';
import { Producer } from 'ottla/producer';
import { until } from '../../support/wait.ts';
import { consume } from '../install/consume.ts';
import { produce } from '../install/produce.ts';
import { program, runNode, start } from './commands.ts';

/** Only a case that hangs takes that long, also in an emulator on a busy machine. */
const caseMsMax = 1_740_000;
const upkeepMsMax = 180_000;

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));
const namesBelow = (folder: string): string[] => readdirSync(folder, { recursive: true, encoding: 'utf8' });

async function samples(): Promise<void> {
  const node = await start('samples');
  for (const [file, output] of JSON.parse(readFileSync('samples.json', 'utf8')) as [string, string | null][]) {
    const printed = await runNode(node.address, file);
    if (output !== null) assert.equal(printed, output);
  }
  // `fetch` fails under Wine 8 in any program.
  const url = `http://127.0.0.1:${node.httpPort}/api/v1/topics/greetings/records`;
  assert.match(await text(await new Promise<IncomingMessage>((resolve) => get(url, resolve))), /hello/);
  await node.stop();
}

async function kill(): Promise<void> {
  const flags = [join('kill', 'my dätä'), `--set=log.journal.dir=${join('kill', 'journal')}`] as const;
  const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
  const first = await start(...flags);
  await produce(first.address, 'codecs', codecs);
  await fill(first.address, 'orders', 100);
  await assert.rejects(start(...flags), /is in use by process/);
  await first.kill();

  const second = await start(...flags);
  assert.deepEqual(await read(second.address, 'orders'), numbers(100));
  assert.deepEqual(await consume(second.address, 'codecs', codecs.length), codecs);
  assert.deepEqual(readdirSync('kill').sort(), ['journal', 'my dätä']);
  await second.stop();
}

/** Retention, compaction, and the deletion of a topic that was read. Each must also remove its files. */
async function upkeep(): Promise<void> {
  const node = await start(
    'upkeep',
    '--set=log.retention.check.interval.ms=100',
    '--set=log.segment.delete.delay.ms=0',
  );
  const segmentSizes = (): number[] => {
    try {
      return namesBelow('upkeep/logs')
        .filter((name) => name.includes('.log'))
        .map((name) => statSync(join('upkeep/logs', name)).size);
    } catch {
      // A file was removed during the listing.
      return [Infinity];
    }
  };
  const admin = new Admin({ bootstrapServers: node.address });
  const policies = {
    retained: { 'retention.bytes': '16384' },
    compacted: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
  };
  for (const [topic, configs] of Object.entries(policies)) {
    await fill(node.address, topic, 150, { configs: { 'segment.bytes': '16384', ...configs } });
    // The number of files says less: it depends on how many runs of the compaction meet the writes.
    const bytes = (): number => segmentSizes().reduce((sum, size) => sum + size, 0);
    await until(`the ten segments of ${topic} shrink to the size of three`, () => bytes() <= 3 * 16384, upkeepMsMax);
    const left = await read(node.address, topic);
    assert.ok(left.length < 50 && left.at(-1) === '149', `${topic} has ${left.join()}`);
    await admin.deleteTopics([topic]);
    await until(`the files of ${topic} are removed`, () => segmentSizes().length === 0, upkeepMsMax);
  }
  await admin.close();
  await node.stop();
}

/** The second start fails if a broker outlives its killed supervisor. */
async function brokers(): Promise<void> {
  const first = await start('host', '--brokers', '2');
  await fill(first.address, 'orders', 40, { partitions: 4 });
  assert.ok(
    namesBelow('host/brokers').some((name) => name.endsWith('.log')),
    'the second broker has no records',
  );
  await first.kill();

  const second = await start('host', '--brokers', '2');
  assert.deepEqual((await read(second.address, 'orders')).sort(), numbers(40).sort());
  await second.stop();
}

async function backup(): Promise<void> {
  mkdirSync('bucket');
  const url = pathToFileURL('bucket').href;
  const original = await start('original', '--remote-storage-url', url, '--backup-enable', 'true');
  await fill(original.address, 'orders', 50);
  await runNode(original.address, program, 'backup', 'now');
  await runNode(original.address, program, 'restore', url, '--data-dir', 'copy');
  await original.stop();

  const copy = await start('copy');
  assert.deepEqual(await read(copy.address, 'orders'), numbers(50));
  await copy.stop();
}

/** Creates a topic with numbered records of 1 KB. All have the same key, and each is a batch. */
async function fill(
  bootstrapServers: string,
  topic: string,
  count: number,
  { partitions = 1, configs = {} } = {},
): Promise<void> {
  const admin = new Admin({ bootstrapServers });
  await admin.createTopics([{ name: topic, partitions, configs }]);
  await admin.close();
  const producer = new Producer({ bootstrapServers, compressionType: 'none' });
  for (const [index, number] of numbers(count).entries())
    await producer.send({ topic, partition: index % partitions, key: 'key', value: number.padEnd(1000) });
  await producer.close();
}

async function read(address: string, topic: string): Promise<string[]> {
  return (await runNode(address, program, 'consume', topic, '--from-beginning', '--exit-at-end')).trim().split(/\s+/);
}

setTimeout(() => assert.fail('the case hangs'), caseMsMax).unref();
const cases: Record<string, () => Promise<void>> = { samples, kill, upkeep, brokers, backup };
await cases[process.argv[2]!]!();
console.log(`passed with Node ${process.version} on ${process.platform} ${process.arch}`);
