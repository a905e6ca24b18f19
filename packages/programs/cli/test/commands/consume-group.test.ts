/** `ottla consume --group`: what was written is committed, and the member leaves its group however the command ends. */
import { once } from 'node:events';
import { Admin } from '@ottla/admin';
import { type Node, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isWindows } from '../../../../foundation/testing/test/support/windows.ts';
import { ottla, spawnOttla } from '../typed.ts';

let node: Node;
let admin: Admin;
let producer: Producer;

beforeAll(async () => {
  node = await startNode({ memory: true });
  process.env['OTTLA_BOOTSTRAP_SERVER'] = node.grpcBootstrap;
  admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  producer = new Producer({ bootstrapServers: node.grpcBootstrap });
});

afterAll(async () => {
  await producer.close();
  await admin.close();
  await node.stop();
});

async function create(topic: string, values: readonly string[]): Promise<void> {
  await admin.createTopics([{ name: topic, partitions: 1 }]);
  await produce(topic, values);
}

async function produce(topic: string, values: readonly string[]): Promise<void> {
  await producer.sendMany(values.map((value) => ({ topic, value })));
}

/** The number of members, and the committed offset of the first partition. */
async function stateOf(group: string): Promise<readonly [number, number | undefined]> {
  const [found] = await admin.describeGroups([group]);
  return [found?.members.length ?? -1, found?.offsets[0]?.offset];
}

test('the next run continues behind the last printed record', async () => {
  await create('orders', ['a', 'b', 'c', 'd']);
  const consume = async (...args: readonly string[]) => (await ottla('consume', 'orders', '--group', 'g', ...args)).out;

  expect(await consume('--max-messages', '1')).toBe('a\n');
  expect(await stateOf('g')).toEqual([0, 1]);
  expect(JSON.parse(await consume('--max-messages', '1', '--json'))).toMatchObject({ offset: 1, value: 'b' });
  expect(await consume('--exit-at-end', '--format', '%o %s,')).toBe('2 c,3 d,');
  expect(await consume('--exit-at-end')).toBe('');
  await produce('orders', ['e']);
  expect(await consume('--max-messages', '1')).toBe('e\n');
  expect(await stateOf('g')).toEqual([0, 5]);
}, 60_000);

test.skipIf(isWindows)(
  'Ctrl-C ends the membership, and everything that was printed is committed',
  async () => {
    await create('live', ['a']);
    const member = spawnOttla('consume', 'live', '--group', 'live', '--from-beginning');
    let out = '';
    const printed = new Promise<void>((resolve) => {
      member.stdout!.on('data', (chunk: Buffer) => {
        out += chunk.toString('utf8');
        if (out === 'a\nb\n') resolve();
      });
    });
    await once(member.stdout!, 'data');
    await produce('live', ['b']);
    await printed;

    member.kill('SIGINT');
    const ended = await member.ended;

    expect(ended).toEqual({ code: 0, out: 'a\nb\n', err: '' });
    expect(await stateOf('live')).toEqual([0, 2]);
  },
  60_000,
);

test('a member whose reader had enough leaves the group', async () => {
  await create('piped', ['a']);
  const member = spawnOttla('consume', 'piped', '--group', 'piped', '--from-beginning');
  await once(member.stdout!, 'data');
  member.stdout!.destroy();
  await once(member.stdout!, 'close');

  await produce('piped', ['b']);
  const { code, err } = await member.ended;

  expect([code, err]).toEqual([0, '']);
  expect(await stateOf('piped')).toEqual([0, 1]);
}, 60_000);

test('options that a group decides are refused, and a missing topic is reported', async () => {
  const refused = [
    ['--partition', '0'],
    ['--offset', '5'],
    ['--time', '2h'],
  ];
  for (const options of refused) {
    const { code, err } = await ottla('consume', 'orders', '--group', 'g', ...options);
    expect([code, err]).toEqual([2, expect.stringContaining('to --group: ')]);
  }

  expect((await ottla('consume', 'ordres', '--group', 'g')).err).toContain('topic ordres');
});
