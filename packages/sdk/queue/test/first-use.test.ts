/** Start-up code calls the methods of a queue in any order, so each must work before the queue exists. */
import { Producer } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import { Queue } from '../src/index.ts';
import {
  admin,
  advance,
  collect,
  connection,
  kept,
  queueOf,
  setConfig,
  settle,
  start,
  stop,
} from './virtual-queues.ts';

afterEach(stop);

type Call = readonly [call: (queue: Queue<string>) => Promise<unknown>, result: unknown];

const codeOf = (error: { state?: string; kafkaError?: string }): unknown => error.state ?? error.kafkaError;

const calls: Readonly<Record<string, Call>> = {
  add: [(queue) => queue.add('a'), '0-0'],
  addUnique: [(queue) => queue.addUnique('a', { customId: 'a' }), { id: '0-0' }],
  addMany: [(queue) => queue.addMany([{ data: 'a' }], { ids: true }), ['0-0']],
  withResult: [(queue) => queue.withResult<number>().getJob('0-0'), undefined],
  work: [(queue) => queue.work(() => undefined).untilEmpty(), 'empty'],
  workInBatches: [(queue) => queue.workInBatches(() => undefined, { size: 2 }).untilEmpty(), 'empty'],
  getJob: [(queue) => queue.getJob('a'), undefined],
  listJobs: [(queue) => queue.listJobs('completed'), { jobs: [] }],
  cancel: [(queue) => queue.cancel('a'), false],
  promote: [(queue) => queue.promote('a'), false],
  freeId: [(queue) => queue.freeId('a'), false],
  drain: [(queue) => queue.drain(), 0],
  result: [(queue) => queue.result('a').catch(codeOf), 'missing'],
  listen: [(queue) => queue.listen(() => undefined), expect.any(Function)],
  schedule: [(queue) => queue.schedule('a', { every: '1h' }, 'a'), expect.any(Date)],
  unschedule: [(queue) => queue.unschedule('a'), false],
  schedules: [(queue) => queue.schedules(), []],
  // This is how a program asks whether a queue exists.
  describe: [(queue) => queue.describe().catch(codeOf), 'GROUP_ID_NOT_FOUND'],
  counts: [(queue) => queue.counts(), { ready: 0 }],
  removeDead: [(queue) => queue.removeDead(), 0],
  pause: [(queue) => queue.pause(), undefined],
  resume: [(queue) => queue.resume(), undefined],
  setMaxActive: [(queue) => queue.setMaxActive(1), undefined],
  redrive: [(queue) => Promise.all([queue.redrive(), queue.redrive('0-0'), queue.redrive('a')]), [0, 0, 0]],
  requeue: [(queue) => queue.requeue(), []],
  delete: [(queue) => queue.delete(), { deletedTopics: [] }],
  close: [(queue) => queue.close(), undefined],
};

const methods = Object.getOwnPropertyNames(Queue.prototype).filter((name) => name !== 'constructor');

test.each(methods)('%s works on a queue that was never used', async (method) => {
  expect(calls).toHaveProperty(method);
  const [call, result] = calls[method]!;
  await start();

  // The second queue is new in a cluster that already has its internal topics.
  for (const name of ['first', 'second']) {
    const queue = queueOf({ keepResults: '1h' }, name);
    expect({ result: await settle(call(queue)) }).toMatchObject({ result });
    await settle(queueOf({}, 'other').counts());
  }
});

test('a queue that is paused before its first use delivers no job until it is resumed', async () => {
  await start();
  await settle(queueOf().pause());
  const queue = queueOf();
  await settle(queue.add('a'));
  const seen = collect(queue);
  await advance(3_000);
  expect(seen).toEqual([]);

  await settle(queue.resume());
  await advance(3_000);

  expect(seen).toEqual(['a#1']);
});

test('delete keeps a topic that was never used as a queue', async () => {
  await start();
  await settle(admin.createTopics([{ name: 'orders' }]));

  await expect(settle(queueOf({}, 'orders').delete())).rejects.toThrow('there is no queue');

  expect(await settle(admin.describeTopics(['orders']))).toHaveLength(1);
});

test('a queue refuses a topic that has deleted jobs before it was opened, until its advice is followed', async () => {
  await start();
  const producer = kept(new Producer(connection()));
  await settle(producer.sendMany(['"gone"', '"waiting"'].map((value) => ({ topic: 'jobs', value }))));
  await settle(admin.deleteRecords({ topic: 'jobs', partition: 0 }, 1));

  await expect(settle(queueOf().add('new'))).rejects.toThrow(/deleted 1 record.*jobs retention.keep.unfinished=true/);
  await setConfig('jobs', 'retention.keep.unfinished', 'true');
  const seen = collect(queueOf());
  await advance(5000);

  expect(seen).toEqual(['waiting#1']);
});
