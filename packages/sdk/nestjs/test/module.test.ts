/** Real Nest applications, with a node on the virtual clock. */
import {
  type INestApplicationContext,
  Inject,
  Module,
  type ModuleMetadata,
  type Provider,
  Scope,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Client } from '@ottla/client';
import {
  type Job,
  type JobEvent,
  loadSteps,
  type Queue,
  RetryLaterError,
  type StepJob,
  type StepQueue,
} from '@ottla/queue';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { cutting } from '../../queue/test/cut-streams.ts';
import { advance, collect, connection, queueOf, settle, sleep, start, stop } from '../../queue/test/virtual-queues.ts';
import {
  getQueueToken,
  InjectQueue,
  JOB_REF,
  OnQueueEvent,
  OnWorkerEvent,
  Processor,
  QueueEventsListener,
  QueueModule,
  type QueueModuleOptions,
  WorkerHost,
} from '../src/index.ts';

let app: INestApplicationContext | undefined;
let seen: string[];
let logged: string[];

beforeEach(() => {
  seen = [];
  logged = [];
  return start();
});

afterEach(async () => {
  await shutDown();
  await stop();
});

async function boot(
  providers: Provider[],
  options: QueueModuleOptions = {},
  imports: ModuleMetadata['imports'] = [QueueModule.registerQueue({ name: 'jobs' })],
): Promise<Queue<string>> {
  @Module({ imports: [QueueModule.forRoot({ ...connection(), ...options }), ...imports], providers })
  class AppModule {}
  const keep = (message: unknown): void => void logged.push(String(message).split('\n')[0]!);
  const logger = { log: () => undefined, warn: keep, error: keep };
  app = await settle(NestFactory.createApplicationContext(AppModule, { logger, abortOnError: false }));
  return app.get(getQueueToken('jobs'));
}

async function shutDown(): Promise<void> {
  if (app !== undefined) await settle(app.close());
  app = undefined;
}

@Processor('jobs', { timeout: '10s' })
class Plain extends WorkerHost {
  async process({ data }: Job<string>): Promise<unknown> {
    if (data === 'bad') throw new Error('no address');
    if (data === 'later') throw new RetryLaterError('1h');
    await sleep(data === 'slow' ? 11_000 : 1_000);
    return data === 'unkept' ? 'x'.repeat(2 ** 20) : data.toUpperCase();
  }
}

test('each attempt has one event for its outcome, and an event method that throws does not fail its job', async () => {
  @QueueEventsListener('jobs')
  class Observed extends Plain {
    @OnWorkerEvent('completed')
    completed(job: Job<string>): void {
      seen.push(`completed ${job.data}`);
      if (job.data === 'good') throw new Error('a bug');
    }
    @OnWorkerEvent('failed')
    failed(job: Job<string>, error: Error): void {
      seen.push(`failed ${job.data}: ${error.name}`);
    }
    @OnQueueEvent('completed')
    stored({ result }: JobEvent): void {
      results.push(result);
    }
  }
  const results: unknown[] = [];
  const queue = await boot([Observed, { provide: 'alias', useExisting: Observed }], { attempts: 1, keepResults: '1h' });

  await settle(queue.addMany(['good', 'bad', 'later', 'slow', 'unkept'].map((data) => ({ data }))));
  await advance(15_000);

  expect(seen).toEqual(['completed good', 'failed bad: Error', 'failed slow: TimedOutError', 'completed unkept']);
  expect(results).toEqual(['GOOD', undefined]);
  expect(logged).toEqual(['Observed.completed: Error: a bug', expect.stringMatching(/job 0-4 .* is not kept/)]);
  expect(await settle(queue.describe())).toMatchObject({ workers: 1, dead: 2, delayed: 1 });
});

test('a processor of a queue with steps gets a job with steps, which completes once', async () => {
  @Processor('jobs', { version: 2 })
  class Orders extends WorkerHost {
    async process(job: StepJob<string>): Promise<string> {
      const charged = await job.step('charge', ({ attempt }) =>
        attempt === 1 ? Promise.reject(new Error('busy')) : 40,
      );
      const { value } = await job.waitFor<string>('approved');
      return `${job.data} for ${charged.toFixed(2)} by ${value} in version ${job.version}`;
    }
    @OnWorkerEvent('completed')
    @OnWorkerEvent('failed')
    ended(_job: Job, outcome: unknown): void {
      seen.push(String(outcome));
    }
  }
  await loadSteps();
  const queue = (await boot([Orders], {}, [
    QueueModule.registerQueue({ name: 'jobs', steps: true }),
  ])) as StepQueue<string>;

  const id = await settle(queue.add('kettle'));
  await advance(5_000);
  await settle(queue.signal(id, 'approved', 'ada'));
  await advance(2_000);

  expect(seen).toEqual(['kettle for 40.00 by ada in version 2']);
  expect(logged).toEqual([expect.stringContaining('step charge has failed: busy')]);
});

test('jobs and their events run only between the hooks of other providers, and the last hook can add a job', async () => {
  class Database extends Plain {
    @InjectQueue('jobs') queue!: Queue<string>;
    async onModuleInit(): Promise<void> {
      await this.queue.add('first');
      await sleep(3_000);
      seen.push('connected');
    }
    onApplicationBootstrap(): void {
      this.worker.concurrency = 2;
    }
    @OnWorkerEvent('completed')
    async completed(): Promise<void> {
      await sleep(1_000);
      seen.push('written');
    }
    onModuleDestroy(): void {
      seen.push('closed');
    }
    async onApplicationShutdown(): Promise<void> {
      await this.queue.add('last');
    }
  }
  const queue = await boot([Database]);
  await advance(500);

  await shutDown();

  expect(seen).toEqual(['connected', 'written', 'closed']);
  expect(await settle(queueOf().describe())).toMatchObject({ ready: 1, active: 0 });
  await expect(queue.add('late')).rejects.toThrow('is closed');
});

test('a job that outlasts closeTimeoutMs goes to another worker with all its attempts', async () => {
  const queue = await boot([Plain], { closeTimeoutMs: 100 });
  await settle(queue.add('slow'));
  await advance(500);

  await shutDown();
  const next = collect(queueOf());
  await advance(500);

  expect(next).toEqual(['slow#1']);
});

test('a request-scoped processor is created for each job; options come from a factory', async () => {
  @Processor({ name: 'jobs', scope: Scope.REQUEST }, { concurrency: 2 })
  class Scoped extends WorkerHost {
    @Inject(JOB_REF) job!: Job<string>;
    process(): void {
      seen.push(`${this.job.data} ${this.worker.concurrency}`);
    }
  }
  @Module({ providers: [{ provide: 'topic', useValue: 'staging.jobs' }], exports: ['topic'] })
  class ConfigModule {}
  const options = {
    name: 'jobs',
    imports: [ConfigModule],
    inject: ['topic'],
    useFactory: (topic: string) => ({ topic }),
  };
  @Module({ imports: [QueueModule.registerQueueAsync(options)], exports: [QueueModule] })
  class SharedModule {}
  const user = { provide: 'user', inject: [getQueueToken('jobs')], useFactory: ({ name }: Queue) => seen.push(name) };
  const queue = await boot([Scoped, user], {}, [SharedModule]);

  await settle(queue.addMany([{ data: 'a' }, { data: 'b' }]));
  await advance(500);

  expect(seen).toEqual(['staging.jobs', 'a 2', 'b 2']);
});

test('no worker starts with workers: false, or for a queue that a test has replaced', async () => {
  await boot([Plain], { workers: false });
  expect(() => app?.get(Plain).worker).toThrow('Plain has no worker');
  await shutDown();

  await boot([Plain, { provide: getQueueToken('jobs'), useValue: {} }], {}, []);

  expect(logged).toEqual(['Plain is not started, because the provider of queue jobs is not a Queue']);
});

test('mistakes fail the start, with advice', async () => {
  class Undeclared {
    @OnWorkerEvent('failed')
    failed(): void {
      seen.push('failed');
    }
  }
  @Processor('jobs')
  class Empty {}
  @QueueEventsListener('jobs')
  class Listener {}
  const twice = [1, 2].map((attempts) => QueueModule.registerQueue({ name: 'jobs', attempts }));

  await expect(boot([Plain], {}, [])).rejects.toThrow('Plain uses queue jobs, which is not registered');
  await expect(boot([Undeclared])).rejects.toThrow('needs @Processor');
  await expect(boot([Empty])).rejects.toThrow('needs a method process');
  await expect(boot([Listener])).rejects.toThrow('keepResults');
  await expect(boot([], {}, twice)).rejects.toThrow('registered twice');
  await expect(boot([], {}, [QueueModule.forRoot()])).rejects.toThrow('imported twice');
  await expect(boot([], { group: 'app' } as never)).rejects.toThrow('give each queue its own');
  expect(() => Processor({ name: 'jobs', concurrency: 5 } as never)).toThrow('in the second argument');
  expect(() => OnWorkerEvent('drained' as never)).toThrow(/active.*completed/);
});

test('an undefined option of a queue leaves the default of forRoot', async () => {
  const unset = QueueModule.registerQueue({ name: 'jobs', attempts: undefined });
  const queue = await boot([], { attempts: 2 }, [unset]);

  const id = await settle(queue.add('a'));

  expect(await settle(queue.getJob(id))).toMatchObject({ attemptsMax: 2 });
});

test.each(['its own', 'a given'])(
  'queues and injected parts belong to %s client, which the shutdown closes',
  async (kind) => {
    const given = { client: new Client(connection()), bootstrapServers: undefined, platform: undefined };
    const apart = QueueModule.registerQueue(
      { name: 'jobs' },
      { name: 'apart', bootstrapServers: connection().bootstrapServers },
    );
    const mailer = { provide: 'mailer', inject: [Client], useFactory: (client: Client) => ({ client }) };
    const jobs = await boot([mailer], kind === 'a given' ? (given as object) : {}, [apart]);
    const { client } = app!.get<{ client: Client }>('mailer');
    await settle(Promise.all([jobs.add('one'), app!.get<Queue>(getQueueToken('apart')).add('two')]));
    const sent = (await client.producer({ lingerMs: 60_000 })).send({ topic: 'mails', value: 'last' });

    await shutDown();

    expect(client === given.client).toBe(kind === 'a given');
    expect(await sent).toMatchObject({ offset: 0 });
    await expect(client.ping()).rejects.toMatchObject({ code: 'closed' });
  },
);

test.each([
  [false, [expect.stringContaining('Call app.enableShutdownHooks()')]],
  [true, []],
])('an application with workers is warned unless it has shutdown hooks (%s)', async (hasHooks, expected) => {
  await boot([Plain]);
  if (hasHooks) app?.enableShutdownHooks();

  await advance(61_000);

  expect(logged).toEqual(expected);
});

test('the write limits of forRoot reach the client, and options beside a factory reach the queue', async () => {
  const jobs = { name: 'jobs', group: 'mailers', useFactory: () => ({}) };
  const queue = await boot([], { maxRequestSize: 2_000 }, [QueueModule.registerQueueAsync(jobs)]);
  const producer = await app!.get(Client).producer();

  await expect(settle(producer.send({ topic: 'jobs', value: 'x'.repeat(3_000) }))).rejects.toThrow(/\(2000\)/);
  expect(queue.group).toBe('mailers');
});

test('options beside the factory of forRootAsync apply, and so does onError of a processor', async () => {
  const onError = (error: Error, job: Job): unknown => seen.push(`${error.message}, last: ${job.isLastAttempt}`);
  @Processor('jobs', { onError } as object)
  class Reporting extends Plain {}
  const root = { attempts: 1, useFactory: connection };
  @Module({
    imports: [QueueModule.forRootAsync(root), QueueModule.registerQueue({ name: 'jobs' })],
    providers: [Reporting],
  })
  class AppModule {}
  app = await settle(NestFactory.createApplicationContext(AppModule, { logger: false, abortOnError: false }));

  await settle(app.get<Queue<string>>(getQueueToken('jobs')).add('bad'));
  await advance(2_000);

  expect(seen).toEqual(['no address, last: true']);
});

test('a processor learns of a job that has stalled too often, and of its failure', async () => {
  class Observed extends Plain {
    @OnWorkerEvent('stalled')
    stalled(job: Job<string>): void {
      seen.push(`stalled ${job.data}`);
    }
    @OnWorkerEvent('failed')
    failed(job: Job<string>): void {
      seen.push(`failed ${job.data}`);
    }
  }
  let hasCrashed = false;
  const crashing = queueOf({ maxStalls: 0, lockDuration: '2s', ...cutting(() => hasCrashed) });
  await settle(crashing.add('import'));
  collect(crashing, () => {
    hasCrashed = true;
    return sleep(60_000);
  });
  await advance(6_000);

  await boot([Observed]);
  await advance(3_000);

  expect(seen).toEqual(['stalled import', 'failed import']);
});
