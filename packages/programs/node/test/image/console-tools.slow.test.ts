/** `kafka-console-consumer` and `kafka-console-producer`. An end-to-end suite compares their output with that of Kafka's own. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CompressionTypes, Kafka, logLevel, Partitioners } from 'kafkajs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Node, startCluster, startNode } from '../../src/index.ts';
import { type RunningTool, startTool } from './run-tool.ts';

const settings = {
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};
const patiently = { timeout: 60_000 };
let node: Node;
beforeAll(async () => {
  node = await startNode({ memory: true, settings });
});
afterAll(() => node.stop());

const address = (): string => `127.0.0.1:${node.ports.kafka}`;
const tool = (line: string, chunks?: readonly string[]): Promise<string> =>
  startTool(`${line} --bootstrap-server ${address()}`, chunks).ended;
const produce = (flags: string, text: string): Promise<string> => tool(`kafka-console-producer ${flags}`, [text]);
const consume = (flags: string): Promise<string> => tool(`kafka-console-consumer ${flags}`);

function follow(flags: string, servers = address()): RunningTool {
  const running = startTool(`kafka-console-consumer ${flags} --bootstrap-server ${servers}`);
  onTestFinished(async () => {
    await running.stop();
  });
  return running;
}

function client(): Kafka {
  return new Kafka({ brokers: [address()], logLevel: logLevel.NOTHING });
}

test('a consumer that starts before its topic prints each line, and counts them at Ctrl-C', async () => {
  const running = follow('--topic events --from-beginning');
  await expect.poll(() => tool('kafka-topics --list'), patiently).toContain('events');

  await produce('--topic events', 'one\nzwölf\n');
  await expect.poll(() => running.streams.output, patiently).toBe('one\nzwölf\n');
  await running.stop();

  expect(running.streams.errors).toMatch(/^Processed a total of 2 messages$/m);
});

test('keys, headers and nulls make the way from the producer to the consumer', async () => {
  const reading = '--property parse.key=true --property parse.headers=true --property null.marker=NIL';
  await produce(`--topic parts ${reading} --property key.separator=→`, 'a:1,b:NIL\tk→v\nNIL\tNIL→NIL\n');
  const printing = ['key', 'headers', 'offset', 'partition', 'timestamp'].map(
    (name) => `--property print.${name}=true`,
  );

  const lines = await consume(`--topic parts --from-beginning --max-messages 2 ${printing.join(' ')}`);

  expect(lines.replaceAll(/\d{13}/g, 'T')).toBe(
    'CreateTime:T\tPartition:0\tOffset:0\ta:1,b:null\tk\tv\nCreateTime:T\tPartition:0\tOffset:1\tNO_HEADERS\tnull\tnull\n',
  );
  await expect(produce(`--topic parts ${reading}`, 'a:1\tv\n')).rejects.toThrow(
    'No key separator found on line number 1',
  );
});

test('a partition is read from an offset inside a batch, and without a start only new records count', async () => {
  await produce('--topic numbers', '0\n1\n2\n3\n');

  expect(await consume('--topic numbers --partition 0 --offset 1 --max-messages 2')).toBe('1\n2\n');
  expect(await consume('--topic numbers --timeout-ms 1')).toBe('');
  expect(await consume('--include numb.* --consumer-property auto.offset.reset=earliest --max-messages 1')).toBe('0\n');
});

test('a group continues behind the last printed record, also if its first run has printed none', async () => {
  await produce('--topic jobs', 'old\n');
  const first = follow('--topic jobs --group workers');
  const admin = client().admin();
  await admin.connect();
  onTestFinished(() => admin.disconnect());
  await expect
    .poll(() => admin.fetchOffsets({ groupId: 'workers', topics: ['jobs'] }), patiently)
    .toMatchObject([{ partitions: [{ offset: '1' }] }]);
  await first.stop();
  await produce('--topic jobs', 'a\nb\nc\n');

  await startTool(`kafka-console-consumer --topic jobs --group workers --bootstrap-server ${address()}`, [], true)
    .ended;

  expect(await consume('--topic jobs --group workers --max-messages 2')).toBe('a\nb\n');
  expect(await consume('--topic jobs --consumer-property group.id=workers --from-beginning --max-messages 1')).toBe(
    'c\n',
  );
});

test('two members of a group share the partitions, and print each record once', async () => {
  await tool('kafka-topics --create --topic shared --partitions 2');
  const members = [1, 2].map(() => follow('--topic shared --group pair --from-beginning'));
  const sent: string[] = [];

  await expect
    .poll(async () => {
      const lines = ['a', 'b', 'c', 'd'].map((key) => `${key}\t${key}${sent.length}`);
      await produce('--topic shared --property parse.key=true', lines.join('\n'));
      sent.push(...lines.map((line) => line.slice(2)));
      return members.every(({ streams }) => streams.output !== '');
    }, patiently)
    .toBe(true);

  const printed = (): string[] => members.flatMap(({ streams }) => streams.output.trim().split('\n')).sort();
  await expect.poll(printed, patiently).toEqual(sent.sort());
});

test('read_committed leaves out only the aborted transaction, and no marker is printed', async () => {
  await tool('kafka-topics --create --topic money');
  const producer = client().producer({ transactionalId: 'bank', createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  for (const [value, end] of [
    [1n, 'commit'],
    [2n, 'abort'],
    [3n, 'commit'],
  ] as const) {
    const transaction = await producer.transaction();
    const messages = [{ value: Buffer.from(BigInt64Array.of(value).buffer).reverse() }];
    await transaction.send({ topic: 'money', messages, compression: CompressionTypes.GZIP });
    await transaction[end]();
  }
  const deserializer = '--value-deserializer org.apache.kafka.common.serialization';
  const flags = `--topic money --from-beginning ${deserializer}.LongDeserializer`;

  expect(await consume(`${flags} --max-messages 3`)).toBe('1\n2\n3\n');
  expect(await consume(`${flags} --max-messages 2 --isolation-level read_committed`)).toBe('1\n3\n');
  await expect(consume(flags.replace('Long', 'Integer'))).rejects.toThrow('IntegerDeserializer is not 4');
});

test.each([
  ['--topic a --include b', /Exactly one of/],
  ['--topic a --offset 1', /needs --partition/],
  ['--topic a --partition 0 --offset x', /earliest or latest/],
  ['--topic a --partition 7', /no partition 7/],
  ['--topic a --partition 0 --group g', /cannot be given with a group/],
  ['--topic a --group g --consumer-property group.id=h', /different groups/],
  ['--topic a --from-beginning --consumer-property auto.offset.reset=latest', /contradicts/],
  ['--topic a --formatter my.Formatter', /only the DefaultMessageFormatter/],
  ['--topic a --value-deserializer my.Avro', /ottla consume --decode/],
])('%s is refused', async (flags, message) => {
  await expect(consume(flags)).rejects.toThrow(message);
});

test('a property without an effect is named', async () => {
  const running = follow('--topic a --max-messages 0 --property print.keys=true --consumer-property fetch.min.bytes=9');
  await running.ended;

  expect(running.streams.errors).toMatch(/ignores fetch\.min\.bytes\.\n.*ignores print\.keys\./);
});

test('the consumer logs in with its file, and reports a missing permission', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-consumer-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const users = { 'sasl.users': 'admin="a" guest="g"', 'super.users': 'User:admin' };
  const secured = await startNode({ memory: true, settings: { 'security.protocol': 'SASL_PLAINTEXT', ...users } });
  onTestFinished(() => secured.stop());
  const file = join(folder, 'client.properties');
  writeFileSync(file, 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=admin\nsasl.password=a');
  const flags = `--topic secret --bootstrap-server 127.0.0.1:${secured.ports.kafka}`;
  await startTool(`kafka-console-producer ${flags} --producer.config ${file}`, ['x']).ended;
  const read = `kafka-console-consumer ${flags} --consumer.config ${file} --from-beginning --max-messages 1`;

  expect(await startTool(read).ended).toBe('x\n');
  await expect(
    startTool(`${read} --command-property sasl.username=guest --command-property sasl.password=g`).ended,
  ).rejects.toThrow(/TOPIC_AUTHORIZATION_FAILED/);
});

test('the consumer goes on when the leader of its partition is killed', { timeout: 180_000 }, async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const run = (line: string, chunks?: readonly string[]): Promise<string> =>
    startTool(`${line} --topic orders --bootstrap-server ${cluster.kafkaBootstrap}`, chunks).ended;
  const leader = async (): Promise<number> => Number(/Leader: (\d+)/.exec(await run('kafka-topics --describe'))?.[1]);
  await run('kafka-topics --create --replication-factor 3');
  await run('kafka-console-producer', ['before']);
  const running = follow('--topic orders --from-beginning --max-messages 2', cluster.kafkaBootstrap);
  await expect.poll(() => running.streams.output, patiently).toBe('before\n');
  const killed = await leader();

  await cluster.kill(killed - 1);
  await expect.poll(leader, patiently).toBeOneOf([1, 2, 3].filter((id) => id !== killed));
  await run('kafka-console-producer', ['after']);

  expect(await running.ended).toBe('before\nafter\n');
});
