/** Real Nest applications that own a node. */
import { type INestApplicationContext, Module, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { startNode } from '@ottla/node';
import type { Job, Queue } from '@ottla/queue';
import { expect, test } from 'vitest';
import { getQueueToken, NODE_REF, Processor, QueueModule, type QueueModuleOptions, WorkerHost } from '../src/index.ts';

function boot(options: QueueModuleOptions, providers: Provider[] = []): Promise<INestApplicationContext> {
  @Module({ imports: [QueueModule.forRoot(options), QueueModule.registerQueue({ name: 'jobs' })], providers })
  class AppModule {}
  return NestFactory.createApplicationContext(AppModule, { logger: false, abortOnError: false });
}

test('the module runs jobs on its node, and stops the node after the last hook has added a job', async () => {
  @Processor('jobs')
  class Doubler extends WorkerHost {
    process(job: Job<number>): number {
      return 2 * job.data;
    }
  }
  const added: string[] = [];
  const lastHook = {
    provide: 'last hook',
    inject: [getQueueToken('jobs')],
    useFactory: (jobs: Queue<number>) => ({ onApplicationShutdown: async () => added.push(await jobs.add(1)) }),
  };
  await using node = await startNode({ memory: true });
  const app = await boot({ node, keepResults: '1h' }, [Doubler, lastHook]);
  const queue = app.get<Queue<number>>(getQueueToken('jobs'));

  expect(await queue.result(await queue.add(21))).toBe(42);
  expect(app.get(NODE_REF)).toBe(node);
  await app.close();

  expect(added).toHaveLength(1);
  await expect(node.connect()).rejects.toMatchObject({ code: 'stopped' });
});

test('a start that fails for an address beside the node stops the node', async () => {
  await using node = await startNode({ memory: true });

  await expect(boot({ node, bootstrapServers: node.grpcBootstrap })).rejects.toThrow('both node and bootstrapServers');

  await expect(node.connect()).rejects.toMatchObject({ code: 'stopped' });
});

test('the options of startNode are refused in place of a node', async () => {
  await expect(boot({ node: { dataDir: 'ottla-data' } as never })).rejects.toThrow('the result of await startNode');
});
