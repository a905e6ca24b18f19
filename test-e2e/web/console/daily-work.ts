/** Daily work in the console of a node with 1,000 topics and 100,000 jobs: first as a viewer, then as an administrator. */
import assert from 'node:assert/strict';
import { Admin, aclRights } from '@ottla/admin';
import { queueOptions } from '@ottla/base';
import { Coordination } from '@ottla/coordination';
import { startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { groupConfigsOf, type Job, Queue } from '@ottla/queue';
import type { Browser } from 'playwright-core';
import { expect } from 'vitest';
import { until, Visitor } from './browser.ts';
import { markup, password } from './stage.ts';

const topicCount = 1_000;
const groupCount = 220;
const jobCount = 100_000;
const largestTopic = 'topic-873';
/** Every 20,000th job fails. Thousands of newer ones are completed. */
const newestDead = 80_007;
const reason = `invoice ${newestDead} has no customer ${markup}`;

interface Invoice {
  readonly number: number;
}

export async function dailyWork(browser: Browser): Promise<void> {
  const settings = { 'http.security.protocol': 'SASL_PLAINTEXT', 'offsets.topic.num.partitions': 1 };
  const node = await startNode({ memory: true, security: true, settings });
  const client = { bootstrapServers: node.grpcBootstrap, ...node.security!.clientOptions };
  const [admin, producer] = [new Admin(client), new Producer(client)];
  const queue = new Queue<Invoice>('invoices', {
    ...client,
    attempts: 2,
    backoff: { delay: 10 },
    keep: { completed: '1h' },
  });
  const url = `http://127.0.0.1:${node.ports.http}/`;
  const [viewer, administrator] = [await Visitor.at(browser, url, 'Asia/Kolkata'), await Visitor.at(browser, url)];
  let isRepaired = false;
  const sendInvoice = ({ data: { number } }: Job<Invoice>): void => {
    if (!isRepaired && number % 20_000 === 7) throw new Error(`invoice ${number} has no customer ${markup}`);
  };
  try {
    await furnish(admin, producer);
    for (let first = 0; first < jobCount; first += 5_000)
      await queue.addMany(Array.from({ length: 5_000 }, (_, n) => ({ data: { number: first + n } })));
    // The first step of a node's history is shorter, so its rates would not add up to the totals.
    await until('the first sample', async () => (await admin.nodes.history()).points.length > 0, true);
    queue.work(sendInvoice, { concurrency: 500, onError: () => undefined });
    const ended = async () =>
      (await admin.queues.describe('invoices')).flatMap((one) => [one.dead, one.ready + one.active + one.delayed]);
    await until('the dead and the unfinished jobs', ended, [5, 0]);

    await logIn(viewer, 'vera', password);
    await findLargest(viewer);
    const id = await readNewestDead(viewer);
    await meetRefusals(viewer, id);
    await listKeys(viewer, client);
    await switchZone(viewer, (await queue.getJob(id))!.addedAt!);
    assert.equal((await queue.getJob(id))?.state, 'dead');
    await resendElsewhere(viewer, admin);
    await viewer.page.close();

    await logIn(administrator, 'admin', node.security!.password);
    await findLargest(administrator);
    await readNewestDead(administrator);
    isRepaired = true;
    await administrator.press(`Run again job ${id}`);
    await until('the job', async () => (await queue.getJob(id))?.state, 'completed');
    await administrator.sees('Attempt 1 completed');
    await administrator.press('Close');
    await addJobs(administrator, queue);
    await seeCharts(administrator, admin);
    await seeOptions(administrator, admin);
    await sortOtherLists(administrator);
    await useSmallScreens(administrator);
  } finally {
    expect.soft([...viewer.problems, ...administrator.problems]).toEqual([]);
    await Promise.all([viewer.page.context().close(), administrator.page.context().close()]);
    await Promise.all([queue.close(0), producer.close(0), admin.close()]);
    await node.stop();
  }
}

/** Of the groups, `group-99` has the largest lag. It is the last one by name, beyond the limit of one request for lags. */
async function furnish(admin: Admin, producer: Producer): Promise<void> {
  for (let first = 0; first < topicCount; first += 250)
    await admin.createTopics(Array.from({ length: 250 }, (_, n) => ({ name: `topic-${first + n}`, partitions: 1 })));
  await admin.createTopics([{ name: 'invoices', partitions: 1 }]);
  // Random bytes cannot be compressed.
  const noise = (): Uint8Array => crypto.getRandomValues(new Uint8Array(60_000));
  await Promise.all(Array.from({ length: 200 }, () => producer.send({ topic: largestTopic, value: noise() })));
  await producer.send({ topic: 'topic-5', value: noise() });
  await Promise.all(
    Array.from({ length: groupCount }, (_, n) =>
      admin.setGroupOffsets(`group-${n}`, [{ topic: largestTopic, partition: 0, offset: n === 99 ? 0 : 150 }]),
    ),
  );
  await admin.users.create('vera', password);
  await admin.acls.create(
    aclRights.allResources.flatMap((target) =>
      (aclRights.roles.viewer[target.resourceType] ?? []).map((operation) => ({
        ...target,
        operation,
        principal: 'vera',
      })),
    ),
  );
}

async function logIn(visitor: Visitor, user: string, secret: string): Promise<void> {
  await visitor.open('topics');
  await visitor.fill({ User: user, Password: secret });
  await visitor.press('Log in');
}

const firstOf = (visitor: Visitor, table: string) => async (): Promise<string | undefined> =>
  (await visitor.rows(table, 0))[0];

async function findLargest(visitor: Visitor): Promise<void> {
  await visitor.press('Size');
  await until('the largest topic', firstOf(visitor, 'topics'), largestTopic);
  await visitor.page.reload();
  await until('the largest topic after a reload', firstOf(visitor, 'topics'), largestTopic);
  assert.equal(await visitor.page.locator('th[aria-sort=descending]').innerText(), 'Size');
}

/** Leaves the job open, and returns its id. */
async function readNewestDead(visitor: Visitor): Promise<string> {
  await visitor.open('queues/invoices');
  await visitor.sees('up to 16 MiB in each partition');
  await until('the newest job', async () => (await visitor.rows('jobs', 1))[0], `{"number":${jobCount - 1}}`);
  await visitor.page.getByRole('button', { name: 'Dead 5', exact: true }).click();
  await until('the newest dead job', async () => (await visitor.rows('jobs', 3))[0], reason);
  const link = visitor.page.locator('[aria-label=jobs] tbody a').first();
  const id = await link.innerText();
  await link.click();
  const steps = visitor.page.locator('.timeline li > span');
  await until('the timeline', () => steps.allInnerTexts(), [
    'Waited',
    'Attempt 1 failed',
    'Waited',
    'Attempt 2 failed',
  ]);
  assert.deepEqual(await visitor.page.locator('.timeline p').allInnerTexts(), [reason, reason]);
  for (const shown of await visitor.page.locator('.timeline strong').allInnerTexts()) assert.match(shown, /^\d/);
  const stack = visitor.page.getByRole('region', { name: 'Stack trace' }).locator('pre');
  assert.match(await stack.innerText(), /daily-work\.ts.*\n {4}… \d+ frames? of Ottla and Node\.js/);
  await visitor.press('All frames');
  assert.match(await stack.innerText(), /attempt\.[jt]s/);
  await visitor.press('All frames');
  assert.equal(await visitor.page.locator(':is(main, dialog) img').count(), 0);
  return id;
}

/** Each address, with the buttons that a viewer must find disabled. */
const refusedButtons = {
  'queues/invoices?state=dead': ['Pause', 'Delete queue', 'Redrive', 'Drain', 'Add job'],
  'queues/invoices/configs': ['Edit attempts'],
  'topics/topic-5': ['Delete topic', 'Produce', 'Resend'],
  'topics/topic-5/partitions': ['Add partitions'],
  topics: ['Create topic'],
  'groups/group-99': ['Delete group', 'Reset offsets'],
  schedules: ['Create schedule'],
  schemas: ['Register schema'],
  coordination: ['Create key'],
  balancer: ['Set mode', 'Pause'],
  access: ['Create user'],
  'access/acls': ['Create ACL'],
};

async function meetRefusals(viewer: Visitor, id: string): Promise<void> {
  const disabled = (name: string) => viewer.page.getByRole('button', { name, exact: true, disabled: true }).last();
  await disabled(`Run again job ${id}`).click({ force: true });
  await viewer.sees('You need the read permission on group invoices.');
  await viewer.inspect('dead job of a viewer');
  await viewer.press('Close');
  for (const [address, names] of Object.entries(refusedButtons)) {
    await viewer.open(address);
    for (const name of names)
      assert.match((await disabled(name).getAttribute('title')) ?? '', /^You need the \w+ permission on/);
  }
  await viewer.open('topics/topic-5');
  await disabled('Delete topic').press('Enter');
  await viewer.sees('You need the delete permission on topic topic-5.');
  assert.equal(await viewer.page.locator('dialog').count(), 0);
  assert.ok(await viewer.page.getByRole('button', { name: 'Export' }).isEnabled());
  await viewer.inspect('topic of a viewer');
}

/** A viewer may list keys, but not read their values. */
async function listKeys(viewer: Visitor, client: ConstructorParameters<typeof Coordination>[0]): Promise<void> {
  const coordination = new Coordination(client);
  await coordination.put('/settings', 'secret').finally(() => coordination.close());
  await viewer.open('coordination');
  await viewer.seesRows('keys', [0], ['/settings']);
  await viewer.sees('Values are hidden. You need the read permission on a key.');
  assert.equal(await viewer.page.getByRole('link', { name: '/settings' }).count(), 0);
  await viewer.open('coordination?key=/settings');
  await viewer.sees('Not allowed');
  assert.equal(await viewer.page.getByRole('button', { name: 'Try again' }).count(), 0);
  await viewer.press('Close');
}

/** India is five and a half hours ahead of UTC. */
async function switchZone(visitor: Visitor, addedAt: Date): Promise<void> {
  const shown = (aheadMs: number): string =>
    new Date(addedAt.getTime() + aheadMs).toISOString().slice(0, 19).replace('T', ' ');
  await visitor.open(`topics/invoices?from=offset&at=${newestDead}`);
  await visitor.sees(shown(19_800_000));
  await visitor.press('Local time');
  await visitor.sees(shown(0));
  await visitor.page.reload();
  await visitor.sees('Time (UTC)');
  await visitor.press('UTC');
  await visitor.fill({ Start: 'time', Time: shown(19_800_000) });
  await visitor.page.keyboard.press('Enter');
  await until('the typed time', async () => decodeURIComponent(visitor.page.url()).includes('+05:30'), true);
  await visitor.sees(shown(19_800_000));
}

async function addJobs(visitor: Visitor, queue: Queue<Invoice>): Promise<void> {
  const [later, original, copy] = [0, 1, 2].map((n) => `0-${jobCount + n}`) as [string, string, string];
  await visitor.showJobs('All');
  await visitor.submit('Add job', { Data: '{"number":' }, 'The data is not JSON');
  await visitor.fill({
    Data: '{"number":1}',
    Name: markup,
    'Delay in seconds': '3600',
    Priority: 'high',
    Attempts: '7',
  });
  await visitor.inspect('add job');
  await visitor.confirm(`Added job ${later}.`);
  await expect
    .poll(() => queue.getJob(later))
    .toMatchObject({ state: 'delayed', name: markup, priority: 'high', attemptsMax: 7 });

  // A list has only the first 1,024 bytes of this job.
  const data = { number: 2, note: 'é'.repeat(2_000) };
  await queue.add(data, { key: 'k', name: 'long', customId: 'once', deduplicateFor: '1h' });
  await visitor.submit(`Run again job ${original}`, {}, `Added job ${copy}.`);
  await until('the copy', async () => (await queue.getJob(copy))?.state, 'completed');
  expect(await queue.getJob(copy)).toMatchObject({ data, key: 'k', name: 'long', customId: undefined });
}

async function seeCharts(visitor: Visitor, admin: Admin): Promise<void> {
  const totals = async (): Promise<unknown[]> => {
    const { points, stepMs } = await admin.nodes.history({ topic: 'invoices', group: 'invoices' });
    const sum = (figure: 'completedPerSecond' | 'failedPerSecond'): number =>
      (points.reduce((total, { jobs }) => total + jobs![figure], 0) * stepMs) / 1_000;
    // A late sample scales its counts to one step, so their sums are close to the totals.
    return [
      Math.round(sum('completedPerSecond') / jobCount),
      Math.round(sum('failedPerSecond') / 5),
      points.at(-1)?.jobs?.waiting,
    ];
  };
  await until('the history of the queue', totals, [1, 1, 1]);
  await visitor.sees('1 waiting');
  await visitor.inspect('all jobs');
}

async function seeOptions(visitor: Visitor, admin: Admin): Promise<void> {
  const rate = { max: 1, per: '1s' };
  const { chosen } = groupConfigsOf('any', {
    attempts: 2,
    backoff: { type: 'exponential', delay: '1s', maxDelay: '2s', jitter: 0 },
    lockDuration: '5s',
    maxStalls: 1,
    maxActive: 1,
    rateLimit: rate,
    keyRateLimit: rate,
    keyConcurrency: 2,
    fair: true,
    steps: true,
    keep: { completed: '1h', dead: '1h' },
    deadLetterTopic: 'dead',
  });
  assert.deepEqual([...queueOptions.keys()].sort(), Object.keys(chosen).sort());
  await visitor.open('queues/invoices/configs');
  await visitor.submit('Edit attempts', { Value: '0' }, /^The option attempts /);
  await visitor.picture('refused option');
  await visitor.fill({ Value: '4' });
  await visitor.confirm('Changed attempts.');
  assert.equal((await visitor.rows('options', 0, 2))[0], 'attempts queue');
  await visitor.submit('Edit backoff.jitter', { Value: '0.5' }, 'Changed backoff.jitter.');
  await visitor.submit('Edit keep.completed.age', { Value: '2h' }, 'Changed keep.completed.age.');
  await expect
    .poll(() => visitor.rows('options', 0, 1))
    .toEqual(expect.arrayContaining(['attempts 4', 'backoff.jitter 0.5', 'maxStalls false', 'keep.completed.age 2h']));
  await visitor.inspect('options of a queue');
  await admin.setGroupOffsets('audit', [{ topic: 'invoices', partition: 0, offset: jobCount }]);
  await visitor.submit('Edit keep.completed.age', { Value: '1h' }, 'onsumer group audit would lose');
  await visitor.inspect('age of a queue');
  await visitor.press('Cancel');
  await admin.deleteGroups(['audit']);
  expect(await admin.describeConfigs({ type: 'topic', name: 'invoices' })).toContainEqual(
    expect.objectContaining({ name: 'retention.ms', value: '7200000' }),
  );
}

/** The viewer may write one topic, which does not open the others to Resend. */
async function resendElsewhere(viewer: Visitor, admin: Admin): Promise<void> {
  await admin.acls.create([{ principal: 'vera', operation: 'write', resourceType: 'topic', resourceName: 'topic-6' }]);
  await viewer.open('topics/topic-5');
  await viewer.page.reload();
  await viewer.submit('Resend', { 'To topic': 'topic-7' }, 'You need the write permission on topic topic-7.');
  await viewer.fill({ 'To topic': 'topic-6' });
  await viewer.confirm('Resent 1 record to topic-6.');
}

async function sortOtherLists(visitor: Visitor): Promise<void> {
  await visitor.open('groups');
  await visitor.press('Lag');
  await until('the group with the largest lag', async () => (await visitor.rows('groups', 0, 4))[0], 'group-99 200');
  await visitor.inspect('groups by lag');
  await visitor.press('Lag');
  await until('the smallest lag', async () => (await visitor.rows('groups', 4))[0], '50');
  await visitor.open('topics?topics-sort=-size');
  await until('the largest topic', firstOf(visitor, 'topics'), largestTopic);
  await visitor.inspect('topics by size');
}

async function useSmallScreens(visitor: Visitor): Promise<void> {
  for (const height of [800, 650]) {
    await visitor.page.setViewportSize({ width: 1280, height });
    const box = (await visitor.page.getByRole('button', { name: 'Log out' }).boundingBox())!;
    assert.ok(box.y + box.height <= height, `Log out is below a window of ${height} pixels`);
    await visitor.picture(`menu of a laptop ${height}`);
  }
  await visitor.page.setViewportSize({ width: 390, height: 900 });
  await visitor.fill({ 'Sort by': '-name' });
  await until('the last topic', firstOf(visitor, 'topics'), `topic-${topicCount - 1}`);
  const menu = visitor.page.getByRole('navigation', { name: 'Sections' });
  assert.ok(await menu.isHidden());
  await visitor.press('Menu');
  await visitor.picture('menu of a phone');
  await menu.getByRole('link', { name: 'Queues' }).click();
  await visitor.seesRows('queues', [0], ['invoices']);
  assert.ok(await menu.isHidden());
}
