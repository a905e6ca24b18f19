/** Finds the providers that have our decorators, and refuses those whose methods would never be called. */
import type { InjectionToken } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';
import { InvalidOptionError } from '@ottla/client-core';
import { type Declarations, declarationsOf, getQueueToken } from './decorators.ts';
import type { WorkerHost } from './worker-host.ts';

export interface DecoratedProvider extends Declarations {
  readonly className: string;
  readonly token: InjectionToken;
  /** Only a placeholder with the class's prototype if `isScoped`. */
  readonly instance: object;
  /** The provider is transient or request-scoped, or depends on a request-scoped one. Each job then gets a new instance. */
  readonly isScoped: boolean;
}

/** Throws an `InvalidOptionError`. */
export function discoverProviders(modules: ModulesContainer): DecoratedProvider[] {
  const wrappers = [...modules.values()].flatMap((module) => [
    ...module.providers.values(),
    ...module.controllers.values(),
  ]);
  const tokens = new Set(wrappers.map(({ token }) => token));
  // An instance can have several tokens, as with `useExisting`. It gets one worker.
  const found = new Map<object, DecoratedProvider>();
  for (const wrapper of wrappers) {
    const instance = (wrapper.instance ?? wrapper.metatype?.prototype) as object;
    const declarations = declarationsOf(instance);
    if (declarations === undefined || wrapper.isAlias) continue;
    const isScoped = wrapper.isTransient || !wrapper.isDependencyTreeStatic();
    const provider = {
      ...declarations,
      className: instance.constructor.name,
      token: wrapper.token,
      instance,
      isScoped,
    };
    const problem = problemOf(provider, tokens);
    if (problem !== undefined) throw new InvalidOptionError(`${provider.className} ${problem}`);
    found.set(instance, provider);
  }
  return [...found.values()];
}

function problemOf(provider: DecoratedProvider, tokens: ReadonlySet<InjectionToken>): string | undefined {
  const { processor, listenedQueue, workerEvents, queueEvents, instance, isScoped } = provider;
  const missing = [processor?.queue, listenedQueue].find(
    (name) => name !== undefined && !tokens.has(getQueueToken(name)),
  );
  if (missing !== undefined)
    return `uses queue ${missing}, which is not registered; import QueueModule.registerQueue({ name: '${missing}' })`;
  if (processor !== undefined && typeof (instance as Partial<WorkerHost>).process !== 'function')
    return 'is a @Processor, so it needs a method process(job)';
  if (workerEvents !== undefined && processor === undefined) return 'has @OnWorkerEvent, so it needs @Processor';
  if (queueEvents !== undefined && listenedQueue === undefined)
    return 'has @OnQueueEvent, so it needs @QueueEventsListener';
  if (isScoped && (workerEvents ?? queueEvents) !== undefined)
    return 'is request-scoped or transient, so it has no instance for events; move these methods to a @QueueEventsListener of the default scope';
  return undefined;
}
