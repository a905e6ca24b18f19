/** The decorators. They store their arguments by prototype, so subclasses inherit them and other decorators may replace a method. */
import { Inject, Injectable, type ScopeOptions } from '@nestjs/common';
import { REQUEST } from '@nestjs/core';
import { InvalidOptionError, textArgument, weakMapOfAllCopies, wordArgument } from '@ottla/client-core';
import type { QueueEvent, StepWorkOptions, WorkOptions } from '@ottla/queue';

const workerEvents = ['active', 'completed', 'failed', 'stalled', 'error'] as const;
const queueEvents = ['completed', 'failed', 'cancelled', 'duplicate', 'progress', 'missed'] as const;

export type WorkerEvent = (typeof workerEvents)[number];
/** `version` is for a queue with steps. */
export type ProcessorOptions = Omit<WorkOptions, 'onError'> & Pick<StepWorkOptions, 'version'>;

export interface EventMethod {
  readonly event: WorkerEvent | QueueEvent['type'];
  readonly method: string | symbol;
}

/** The arguments of the decorators of one class. */
export interface Declarations {
  readonly processor?: { readonly queue: string; readonly options: ProcessorOptions };
  readonly listenedQueue?: string;
  readonly workerEvents?: readonly EventMethod[];
  readonly queueEvents?: readonly EventMethod[];
}

const declared = weakMapOfAllCopies<object, Declarations>('nestDeclarations');

/** `@Inject(JOB_REF)` gives the job to a request-scoped provider. */
export const JOB_REF: string = REQUEST;

/** `@Inject(NODE_REF)` gives the `node` of `QueueModule.forRoot`, for example to mount its console. */
export const NODE_REF: string = 'OttlaNode';

/** The token of a registered queue, for `inject`, `app.get` and `overrideProvider`. */
export function getQueueToken(name: string): string {
  return `OttlaQueue_${textArgument('the name of the queue', name)}`;
}

/** Injects the `Queue` that `QueueModule.registerQueue` has registered with this name. */
export function InjectQueue(name: string): PropertyDecorator & ParameterDecorator {
  return Inject(getQueueToken(name));
}

/**
 * Marks a provider that extends `WorkerHost` as a processor. Its `process` method runs for each job of a registered
 * queue.
 */
export function Processor(
  queue: string | ({ readonly name: string } & ScopeOptions),
  options: ProcessorOptions = {},
): ClassDecorator {
  const { name, ...scope } = typeof queue === 'object' ? queue : { name: queue };
  const misplaced = Object.keys(scope).find((option) => option !== 'scope' && option !== 'durable');
  if (misplaced !== undefined)
    throw new InvalidOptionError(
      `@Processor has no option "${misplaced}" beside the name; give concurrency and timeout in the second argument, and options of the queue to registerQueue`,
    );
  const processor = { queue: textArgument('the queue of @Processor', name), options };
  return (target) => {
    // Without a scope, that of an `@Injectable` on the same class stays.
    if (Object.keys(scope).length > 0) Injectable(scope)(target);
    declare(target.prototype as object, { processor });
  };
}

/**
 * Calls the decorated method for this processor's own attempts: `active` (job), `completed` (job, result), `failed`
 * (job, error), `stalled` (job; requires `maxStalls`) or `error` (error, job).
 */
export function OnWorkerEvent(event: WorkerEvent): MethodDecorator {
  wordArgument('the event of @OnWorkerEvent', event, workerEvents);
  return (prototype, method) => addMethod(prototype, 'workerEvents', { event, method });
}

/**
 * Passes the events of all workers of a registered queue to the `@OnQueueEvent` methods of this provider. Requires
 * `keepResults`.
 */
export function QueueEventsListener(queue: string): ClassDecorator {
  const listenedQueue = textArgument('the queue of @QueueEventsListener', queue);
  return (target) => declare(target.prototype as object, { listenedQueue });
}

/** Calls a method of a `@QueueEventsListener` with each event of this type. */
export function OnQueueEvent(event: QueueEvent['type']): MethodDecorator {
  wordArgument('the event of @OnQueueEvent', event, queueEvents);
  return (prototype, method) => addMethod(prototype, 'queueEvents', { event, method });
}

/** Undefined unless the value is an instance or the prototype of a decorated class. */
export function declarationsOf(value: unknown): Declarations | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  return declared.get(value) ?? declarationsOf(Object.getPrototypeOf(value));
}

function declare(prototype: object, added: Declarations): void {
  declared.set(prototype, { ...declarationsOf(prototype), ...added });
}

/** A method that overrides a decorated one and repeats its decorator is called once. */
function addMethod(prototype: object, list: 'workerEvents' | 'queueEvents', added: EventMethod): void {
  const known = declarationsOf(prototype)?.[list] ?? [];
  if (!known.some(({ event, method }) => event === added.event && method === added.method))
    declare(prototype, { [list]: [...known, added] });
}
