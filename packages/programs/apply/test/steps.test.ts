/** Queues with steps in a file. */
import { Admin } from '@ottla/admin';
import { startCluster } from '@ottla/node';
import { loadSteps, StepQueue } from '@ottla/queue';
import { expect, it, onTestFinished } from 'vitest';
import { type ApplyOptions, applyFile, exportCluster, readClusterFile, yamlOf } from '../src/index.ts';
import { saved } from './files.ts';

async function started() {
  await loadSteps();
  const cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const { clock, clientPlatform: platform } = cluster;
  const connection = { bootstrapServers: cluster.grpcBootstrap, platform };
  const admin = new Admin(connection);
  const queue = new StepQueue('orders', connection);
  onTestFinished(async () => {
    await clock.settle(Promise.all([admin.close(), queue.close()]));
    await cluster.stop();
  });
  const clients = { admin, platform, registry: () => Promise.reject(new Error('there is no registry')) };
  const apply = async (text: string, options?: ApplyOptions): Promise<string[]> => {
    const { changes, notes } = await clock.settle(applyFile(clients, await readClusterFile(saved(text)), options));
    const lines = [...changes.map(({ action, kind, name }) => `${action} ${kind} ${name}`), ...notes];
    return lines.filter((line) => !line.endsWith('so none are pruned'));
  };
  const exported = async () => yamlOf(await clock.settle(exportCluster(clients, { sections: ['topics', 'queues'] })));
  return { clock, admin, queue, apply, exported };
}

const queues = 'queues: { orders: { steps: true, keep: { completed: 1h } } }';
const pruneAll = { prune: ['*'], deleteTopics: true };

it('a queue gets its journal, which is neither reported, pruned nor shortened', async () => {
  const { clock, admin, queue, apply, exported } = await started();
  const file = `topics: { orders: { partitions: 2 } }\n${queues}`;

  expect(await apply(file)).toContain('create topic orders.steps');
  queue.work((job) => job.step('charge', () => 40));

  expect(await clock.settle(queue.add('kettle').then((id) => queue.result(id)))).toBe(40);
  expect((await clock.settle(admin.describeTopics(['orders.steps'])))[0]?.partitions).toHaveLength(2);
  expect(await apply(file, pruneAll)).toEqual([]);
  expect(await apply(await exported(), pruneAll)).toEqual([]);
  expect(await apply('topics: {}', pruneAll)).toContain(
    'topic orders.steps is not in the file, but stays, because queue orders owns it',
  );
  await expect(apply('topics: { orders.steps: { configs: { retention.ms: 7d } } }')).rejects.toThrow('loses the steps');
});

it("a queue does not adopt another application's topic as its journal", async () => {
  const { apply } = await started();
  await apply('topics: { orders.steps: { configs: { key.index.enable: true } } }');

  await expect(apply(queues)).rejects.toThrow('topic orders.steps, which exists and is no journal');
});

it('a role has rights on the journal only with steps', async () => {
  const namesOf = async (fields: string): Promise<string[]> =>
    (await readClusterFile(saved(`acls: [{ principal: shop, topic: orders, ${fields} }]`))).acls.map(
      ({ acl }) => acl.resourceName,
    );

  expect(await namesOf('role: adder')).not.toContain('orders.steps');
  expect(await namesOf('role: adder, steps: true')).toContain('orders.steps');
  await expect(namesOf('role: adder, steps: true, prefix: true')).rejects.toThrow('the name of each queue');
  await expect(namesOf('role: producer, steps: true')).rejects.toThrow('add the role adder');
  await expect(readClusterFile(saved('queues: { a: { steps: true, topic: b } }'))).rejects.toThrow('its own name');
});
