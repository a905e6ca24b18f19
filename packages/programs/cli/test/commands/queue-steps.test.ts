/** The commands on a queue with steps, as a user runs them. */
import { type Node, startNode } from '@ottla/node';
import { Queue, RejectJobError, StepQueue } from '@ottla/queue';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Ended, ottla } from '../typed.ts';

let node: Node;
const run = (...args: readonly string[]): Promise<Ended> => ottla(...args, '--bootstrap-server', node.grpcBootstrap);
const patiently = { timeout: 20_000 };
const forged = 'a\u001b[2J\nb';

beforeAll(async () => {
  node = await startNode({ memory: true, settings: { 'offsets.topic.num.partitions': '1' } });
});

afterAll(() => node.stop());

/** Its job `order-7` waits for the signal `approved`, and then returns the value of that. */
async function queueWithWaitingJob(name: string): Promise<StepQueue<string>> {
  const queue = new StepQueue<string>(name, { bootstrapServers: node.grpcBootstrap, keep: { completed: '1h' } });
  queue.work(
    async (job) => {
      await job.step(forged, () => ({ note: forged }));
      await job.step('insure', () => Promise.reject(new RejectJobError(forged))).catch(() => undefined);
      return (await job.waitFor('approved', { timeout: '3d' }).finally(() => job.step('release', () => 1)))?.value;
    },
    { onError: () => undefined },
  );
  await queue.add('kettle', { customId: 'order-7' });
  await expect.poll(async () => (await queue.getJob('order-7'))?.waitsInSteps, patiently).toBeDefined();
  return queue;
}

test('a job shows its steps and its wait as plain text, and a signal ends the wait', async () => {
  await using queue = await queueWithWaitingJob('orders');

  const { out } = await run('queue', 'job', 'orders', 'order-7');
  const json: unknown = JSON.parse((await run('queue', 'job', 'orders', 'order-7', '--json')).out);

  expect(out).toMatch(/^waitsFor +the signal approved$/m);
  expect(out).not.toMatch(/^(until|checkpoint|b)/m);
  expect(out).not.toContain('\u001b');
  expect(out).toMatch(/^a \[2J b +step +completed +\S+Z +\d+ ms +\{"note":/m);
  expect(out).toMatch(/^insure +step +failed .* a \[2J b$/m);
  expect(out).toMatch(/^approved +waitFor +waiting .* signal approved; until \S+Z$/m);
  expect(json).toMatchObject({
    state: 'delayed',
    waitsInSteps: 'the signal approved',
    steps: [{ name: forged, result: { note: forged } }, { error: forged }, { signals: ['approved'] }],
  });
  const signal = ['queue', 'signal', 'orders', 'order-7', 'approved'];
  expect((await run(...signal, '--value', 'yes')).err).toContain('--value is not JSON');
  expect((await run(...signal, '--value', '{"by":"ada"}')).out).toBe('sent signal approved to job order-7 of orders\n');
  expect(await queue.result('order-7', patiently)).toEqual({ by: 'ada' });
  expect(await run(...signal)).toMatchObject({ code: 1, err: expect.stringContaining('is completed') });
  expect((await run('queue', 'signal', 'orders', 'order-8', 'approved')).err).toContain('has no job order-8');
});

test('a list shows the real wait, promote says why it cannot end that, and cancel lets the handler clean up', async () => {
  await using queue = await queueWithWaitingJob('lists');

  expect((await run('queue', 'jobs', 'lists', '--state', 'delayed')).out).toContain('the signal approved');
  expect((await run('queue', 'promote', 'lists', 'order-7')).err).toContain(
    'still waits for the signal approved; promote ends only a delay or a backoff',
  );
  expect((await run('queue', 'promote', 'lists', '--state', 'delayed', '--execute')).out).toContain('promoted 0 jobs');
  expect((await run('queue', 'cancel', 'lists', 'order-7', '--clean-up')).code).toBe(0);

  await expect(queue.result('order-7', patiently)).rejects.toMatchObject({ state: 'cancelled' });
  expect((await run('queue', 'job', 'lists', 'order-7')).out).toMatch(/^approved +waitFor +cancelled/m);
});

test('drain cancels the children too', async () => {
  await using parts = new Queue('parts', { bootstrapServers: node.grpcBootstrap });
  await using queue = new StepQueue('parents', { bootstrapServers: node.grpcBootstrap });
  queue.work((job) => job.children('part', parts, [{ data: 1 }]));
  await queue.add(0);
  await expect.poll(async () => (await queue.counts()).delayed, patiently).toBe(1);

  const { out } = await run('queue', 'drain', 'parents', '--delayed', '--execute');

  expect([out, (await parts.counts()).ready]).toEqual(['cancelled 1 job of parents\n', 0]);
});

test('a 64-bit integer keeps its digits in a signal, and in the result that is shown', async () => {
  await using queue = await queueWithWaitingJob('ids');

  await run('queue', 'signal', 'ids', 'order-7', 'approved', '--value', '{"id":9007199254740993}');

  expect(await queue.result('order-7', patiently)).toEqual({ id: 9007199254740993n });
  for (const flags of [[], ['--json']])
    expect((await run('queue', 'job', 'ids', 'order-7', ...flags)).out).toContain('{"id":9007199254740993}');
});

test('a queue without steps takes no signal, and a topic with the name of its journal is not deleted with it', async () => {
  await using queue = new Queue<string>('plain', { bootstrapServers: node.grpcBootstrap });
  await run('topic', 'create', 'plain.steps');

  expect((await run('queue', 'signal', 'plain', await queue.add('a'), 'go')).err).toContain('queue plain has no steps');
  expect((await run('queue', 'delete', 'plain', '--execute')).code).toBe(0);
  expect((await run('topic', 'list')).out).toContain('plain.steps');
});

test('the journal is neither deleted nor shortened by itself, and goes with its queue', async () => {
  await (await queueWithWaitingJob('trials')).close();

  for (const command of [
    'topic delete trials.steps',
    'topic alter trials.steps --config retention.ms=7d',
    'config set topic trials.steps retention.bytes=1GB',
    'config set topic trials.steps cleanup.policy=compact',
    'config set topic trials.steps key.index.enable=false',
  ])
    expect(await run(...command.split(' ')), command).toMatchObject({
      code: 1,
      err: expect.stringMatching(/queue trials .*steps/),
    });
  expect((await run('queue', 'requeue', 'trials', '--execute')).err).toContain('would repeat them under a new id');
  expect((await run('queue', 'delete', 'trials')).out).toMatch(/trials\.steps/);
  expect((await run('queue', 'delete', 'trials', '--execute')).code).toBe(0);
  expect((await run('topic', 'list')).out).not.toContain('trials');
});

test('the roles for steps are granted and revoked only for named queues', async () => {
  const rules = async (): Promise<string[]> =>
    (JSON.parse((await run('acl', 'list', 'shop', '--json')).out) as Record<string, string>[])
      .filter(({ resourceName }) => /steps|tx/.test(resourceName ?? ''))
      .map(({ operation, resourceName }) => `${operation} ${resourceName}`);
  const roles = ['shop', '--topic', 'orders'];

  await run('acl', 'grant', ...roles, '--worker', '--watcher');
  expect(await rules()).toEqual([]);
  await run('acl', 'grant', ...roles, '--worker', '--watcher', '--steps');
  expect(await rules()).toEqual(expect.arrayContaining(['delete orders.steps', 'write ottla-tx-']));
  await run('acl', 'revoke', ...roles, '--worker', '--steps');
  expect(await rules()).toEqual(expect.not.arrayContaining(['delete orders.steps']));
  expect(await rules()).toContain('read orders.steps');

  expect((await run('acl', 'grant', ...roles, '--worker', '--steps', '--prefix')).err).toContain('name of each queue');
  expect((await run('acl', 'grant', ...roles, '--consumer', '--steps')).err).toContain('add --adder');
});
