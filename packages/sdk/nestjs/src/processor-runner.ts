import { inspect } from 'node:util';
import { Logger, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ContextIdFactory, type ModuleRef, type ModulesContainer } from '@nestjs/core';
import { platformOf } from '@ottla/client-core';
import { type Job, Queue, StepFailedError, type Worker, type WorkOptions } from '@ottla/queue';
import { type EventMethod, getQueueToken, type WorkerEvent } from './decorators.ts';
import { type DecoratedProvider, discoverProviders } from './discovery.ts';
import { handlesSigterm } from './main.ts';
import type { QueueRegistry } from './queue-registry.ts';
import { type WorkerHost, workerOf } from './worker-host.ts';

/** The delay of the warning about missing shutdown hooks. An application context enables them after its workers have started. */
const hooksGraceMs = 60_000;

/** Runs the workers and listeners of the decorated providers, from the start of the application to its shutdown. */
export class ProcessorRunner implements OnModuleInit, OnModuleDestroy {
  readonly #modules: ModulesContainer;
  readonly #moduleRef: ModuleRef;
  readonly #registry: QueueRegistry;
  readonly #logger = new Logger('QueueModule');
  readonly #workers: Worker[] = [];
  readonly #unsubscribes: (() => void)[] = [];
  /** The calls of event methods that have not ended. They never reject. */
  readonly #eventCalls = new Set<Promise<unknown>>();

  constructor(modules: ModulesContainer, moduleRef: ModuleRef, registry: QueueRegistry) {
    this.#modules = modules;
    this.#moduleRef = moduleRef;
    this.#registry = registry;
  }

  /** Listeners start first, so they get the events of the first jobs. */
  async onModuleInit(): Promise<void> {
    try {
      const providers = discoverProviders(this.#modules);
      for (const provider of providers) await this.#listen(provider);
      if (this.#registry.hasWorkers) for (const provider of providers) this.#work(provider);
      if (this.#workers.length > 0) this.#expectShutdownHooks();
    } catch (error) {
      // Nest calls no hooks after a failed start, and the workers that have started would continue.
      await this.#registry.onApplicationShutdown();
      throw error;
    }
  }

  /** Event methods use other providers too, so the shutdown waits for them within the same time. */
  async onModuleDestroy(): Promise<void> {
    const { closeTimeoutMs, defaults, node } = this.#registry;
    // `nest start --watch` starts the next process while the jobs of this one are still running.
    node?.announceStop?.();
    const { clock, timers } = platformOf(defaults);
    const deadlineMs = clock.monotonicMs() + closeTimeoutMs;
    await Promise.all(this.#workers.map((worker) => worker.close(closeTimeoutMs)));
    for (const unsubscribe of this.#unsubscribes) unsubscribe();
    await new Promise<void>((resolve) => {
      const timer = timers.after(Math.max(0, deadlineMs - clock.monotonicMs()), resolve);
      void Promise.all(this.#eventCalls).then(() => {
        timer.cancel();
        resolve();
      });
    });
    if (this.#eventCalls.size > 0)
      this.#logger.warn(`Calls of event methods that have not ended within closeTimeoutMs: ${this.#eventCalls.size}`);
  }

  #expectShutdownHooks(): void {
    const timer = platformOf(this.#registry.defaults).timers.after(hooksGraceMs, () => {
      if (!handlesSigterm())
        this.#logger.warn('SIGTERM would interrupt the running jobs like a crash. Call app.enableShutdownHooks()');
    });
    this.#unsubscribes.push(() => timer.cancel());
  }

  async #listen(provider: DecoratedProvider): Promise<void> {
    const queue = this.#queueOf(provider, provider.listenedQueue);
    if (queue === undefined) return;
    this.#unsubscribes.push(await queue.listen((event) => this.#emit(provider, 'queueEvents', event.type, [event])));
  }

  #work(provider: DecoratedProvider): void {
    const queue = this.#queueOf(provider, provider.processor?.queue);
    if (queue === undefined) return;
    const emit = (event: WorkerEvent, ...values: unknown[]): boolean =>
      this.#emit(provider, 'workerEvents', event, values);
    // The attempts that have emitted `completed` or `failed`. A later error, such as a too large result, is emitted as `error`.
    const ended = new WeakSet<Job>();
    const handler = async (job: Job): Promise<unknown> => {
      const host = provider.isScoped
        ? await this.#instanceFor(provider, job, worker)
        : (provider.instance as WorkerHost);
      emit('active', job);
      const result = await host.process(job);
      // After its time limit or the loss of its lock, the outcome of an attempt does not count.
      if (job.signal.aborted) return result;
      ended.add(job);
      emit('completed', job, result);
      return result;
    };
    const options: WorkOptions = { ...provider.processor?.options };
    const onError = (error: unknown, job: Job | undefined): unknown => {
      // A step that has attempts left has not failed its job.
      const hasFailed = job !== undefined && !ended.has(job) && (job.isDead || !(error instanceof StepFailedError));
      if (hasFailed) ended.add(job);
      const hasMethod = hasFailed ? emit('failed', job, error) : emit('error', error, job);
      if (hasMethod || typeof options.onError === 'function') return options.onError?.(error, job);
      const subject = job === undefined ? 'The worker' : `Attempt ${job.attempt} at job ${job.id}`;
      this.#logger.warn(`${subject} of queue ${queue.name}: ${inspect(error)}`);
      return undefined;
    };
    // Pass `onStalled` only if it is used, because a worker warns of one that its queue would never call.
    const hasStalledMethod = provider.workerEvents?.some(({ event }) => event === 'stalled') === true;
    const emitStalled = (job: Job): unknown => {
      emit('stalled', job);
      return options.onStalled?.(job);
    };
    const onStalled = hasStalledMethod ? emitStalled : options.onStalled;
    const worker: Worker = queue.work(handler, { ...options, onError, onStalled });
    workerOf.set(provider.instance, worker);
    this.#workers.push(worker);
  }

  /** Undefined without a name, or if a test has replaced the queue with a mock. */
  #queueOf({ className }: DecoratedProvider, name: string | undefined): Queue | undefined {
    if (name === undefined) return undefined;
    const queue = this.#moduleRef.get<unknown>(getQueueToken(name), { strict: false });
    if (queue instanceof Queue) return queue as Queue;
    this.#logger.warn(`${className} is not started, because the provider of queue ${name} is not a Queue`);
    return undefined;
  }

  async #instanceFor({ token }: DecoratedProvider, job: Job, worker: Worker): Promise<WorkerHost> {
    const contextId = ContextIdFactory.create();
    this.#moduleRef.registerRequestByContextId(job, contextId);
    const host = await this.#moduleRef.resolve<WorkerHost>(token, contextId, { strict: false });
    workerOf.set(host, worker);
    return host;
  }

  /** Returns whether the provider has a method for the event. An error of that method is logged, and does not affect the job. */
  #emit(
    provider: DecoratedProvider,
    list: 'workerEvents' | 'queueEvents',
    event: EventMethod['event'],
    values: readonly unknown[],
  ): boolean {
    const instance = provider.instance as Record<EventMethod['method'], (...values: unknown[]) => unknown>;
    const methods = provider[list]?.filter((one) => one.event === event) ?? [];
    for (const { method } of methods) {
      const call: Promise<unknown> = new Promise((resolve) => resolve(instance[method]?.(...values)))
        .catch((error: unknown) => this.#logger.error(`${provider.className}.${String(method)}: ${inspect(error)}`))
        .finally(() => this.#eventCalls.delete(call));
      this.#eventCalls.add(call);
    }
    return methods.length > 0;
  }
}
