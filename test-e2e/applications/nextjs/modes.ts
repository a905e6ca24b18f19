/** The two ways to run the example. Each gets an empty database and an empty node. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Queue } from '@ottla/queue';
import { runToEnd } from '../../support/processes.ts';
import type { Stage } from '../outbox/stage.ts';
import { noTelemetry, Site } from './site.ts';

export async function development(project: string, stage: Stage): Promise<void> {
  await using shipments = await prepare(project, stage);
  const args = ['node_modules/next/dist/bin/next', 'dev', '--hostname', '127.0.0.1'];
  await Site.with(stage, { cwd: project, args }, async (site) => {
    await checkOrders(site, stage, shipments);
    const connectionsBefore = connectionsTo(stage);
    assert.ok(connectionsBefore > 0);

    for (const edit of ['first edit', 'second edit']) {
      for (const file of ['lib/shop.ts', 'lib/worker.ts'])
        appendFileSync(join(project, file), `console.log('${file} has its ${edit}');\n`);
      const page = join(project, 'app/page.tsx');
      writeFileSync(page, readFileSync(page, 'utf8').replace(/<h1>.*</, `<h1>${edit}<`));
      await site.until(`the ${edit} is loaded`, async () => {
        const isShown = (await site.page()).includes(`<h1>${edit}<`);
        return isShown && site.printed().includes(`lib/shop.ts has its ${edit}`);
      });
    }

    await ship(site, shipments, await placeOrder(site, stage, shipments));
    assert.equal((await shipments.describe()).workers, 1);
    assert.equal(connectionsTo(stage), connectionsBefore, 'connections to the node after the edits');
    assert.equal(await probeCopies(site), 'sent');
  });
}

export async function standalone(project: string, stage: Stage): Promise<void> {
  // The build gets no address of a database or a node.
  const built = await runToEnd(['npm', 'run', 'build'], { cwd: project, env: noTelemetry });
  assert.equal(built.code, 0, built.stdout + built.stderr);
  assert.doesNotMatch(built.stdout + built.stderr, /warning/i);
  await using shipments = await prepare(project, stage);
  const deployed = join(project, '../deployed');
  cpSync(join(project, '.next/standalone'), deployed, { recursive: true, verbatimSymlinks: true });
  // The bundles may contain absolute paths of the project.
  renameSync(project, `${project}-moved`);

  const options = { cwd: deployed, args: ['server.js'], env: { NEXT_MANUAL_SIG_HANDLE: 'true' } };
  await Site.with(stage, options, async (site) => {
    await checkOrders(site, stage, shipments);
    assert.match(await probeCopies(site), /the module snappy cannot be loaded/);
    await checkShutdown(site, stage, shipments);
  });

  // This follows the advice of the error.
  for (const name of ['snappy', '@napi-rs'])
    cpSync(join(`${project}-moved`, 'node_modules', name), join(deployed, 'node_modules', name), { recursive: true });
  await Site.with(stage, { ...options, env: {} }, async (site) => {
    await site.page();
    assert.equal(await probeCopies(site, 'second-probe'), 'sent');
    assert.match(site.printed(), /set NEXT_MANUAL_SIG_HANDLE=true/);
  });
}

async function prepare(project: string, stage: Stage): Promise<Queue> {
  await stage.postgres.query(readFileSync(join(project, 'schema.sql'), 'utf8'));
  return new Queue('shipments', { bootstrapServers: stage.node.bootstrap() });
}

async function checkOrders(site: Site, stage: Stage, shipments: Queue): Promise<void> {
  // This order fails after its `add`. It has used the id 1.
  assert.equal(await site.order('unicorn'), 409);
  const orderId = await placeOrder(site, stage, shipments);
  assert.equal(orderId, 2);
  let page = '';
  // The page shows `unknown` if the look-up of the job takes more than two seconds, as on a busy machine.
  await site.until('the page knows the state of the job', async () => {
    page = await site.page();
    return !page.includes('(job: unknown)');
  });
  assert.match(page, /2: teapot, unpaid \(job: (delayed|ready|active)\)/);
  assert.equal(await shipments.getJob('order-1'), undefined);

  await ship(site, shipments, orderId);
  assert.deepEqual(site.printed().match(/shipped order \d+/g), ['shipped order 2']);
}

/** Returns the id of the order when the worker has postponed its job, which must use no attempt. */
async function placeOrder(site: Site, stage: Stage, shipments: Queue): Promise<number> {
  assert.equal(await site.order('teapot'), 303);
  const [row] = await stage.postgres.query<{ id: number }>('select max(id) as id from orders');
  const orderId = row!.id;
  await site.until('the relay has published the job', async () => {
    return (await stage.postgres.query('select from ottla.outbox')).length === 0;
  });
  await site.until('the job is postponed', async () => {
    const job = await shipments.getJob(`order-${orderId}`);
    if (job?.state !== 'delayed') return false;
    assert.equal(job.attempts, 0);
    return true;
  });
  return orderId;
}

async function ship(site: Site, shipments: Queue, orderId: number): Promise<void> {
  await site.pay(orderId);
  await site.until('the order is shipped', () => site.printed().includes(`shipped order ${orderId}`));
  await site.until('no job is left', async () => (await unfinishedJobs(shipments)) === 0);
}

async function unfinishedJobs(shipments: Queue): Promise<number> {
  const { ready, active, delayed, blocked, dying, dead } = await shipments.describe();
  return ready + active + delayed + blocked + dying + dead;
}

/** Returns the outcome of a send with snappy, after which the server must still respond. */
async function probeCopies(site: Site, topic = 'probe'): Promise<string> {
  const response = await site.post('/probe', topic);
  assert.equal(response.status, 200);
  const { snappy, ...found } = (await response.json()) as { snappy: string };
  assert.deepEqual(found, {
    isAnotherCopy: true,
    isInstance: true,
    isInstanceOfAnother: false,
    attempts: [1, 1, 1],
    gzip: 'sent',
  });
  await site.page();
  return snappy;
}

/** A table lock holds the handler until the server has received SIGTERM. */
async function checkShutdown(site: Site, stage: Stage, shipments: Queue): Promise<void> {
  const { postgres } = stage;
  const orderId = await placeOrder(site, stage, shipments);
  const session = await postgres.session();
  try {
    await session.query(`begin; lock orders; update orders set state = 'paid' where id = ${orderId}`);
    await site.until('the handler waits for the lock', async () => {
      return (await postgres.query("select from pg_stat_activity where wait_event = 'relation'")).length > 0;
    });
    site.terminate();
    await site.until('the shutdown has started', () => site.printed().includes('waiting for running jobs'));
    assert.equal((await shipments.describe()).active, 1);
    await session.query('commit');
  } finally {
    await session.close();
  }

  assert.deepEqual(await site.exited, [0, null]);
  assert.deepEqual(await postgres.query(`select state from orders where id = ${orderId}`), [{ state: 'shipped' }]);
  assert.equal(await unfinishedJobs(shipments), 0);
  assert.equal((await shipments.describe()).workers, 0);
}

/** The established connections of all processes to the gRPC port of the node. */
function connectionsTo({ node }: Stage): number {
  const port = node.process.ports.grpc.toString(16).toUpperCase().padStart(4, '0');
  return readFileSync('/proc/net/tcp', 'utf8').split(`:${port} 01 `).length - 1;
}
