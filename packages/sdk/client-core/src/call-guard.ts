/**
 * The contract of the calls that are not on the path of a record. A method passes its work to the guard of its client. It then
 * - takes a `signal` in its options,
 * - reports the options that it does not know,
 * - rejects instead of throwing, and with a client error,
 * - rejects at a fault of the client's background work,
 * - counts as in flight, so that `close(timeout)` can wait for it, unless it only reads,
 * - rejects the transaction of a database, whose rollback would not undo it, unless it only reads,
 * - has an unknown outcome if `close` ends it, again unless it only reads.
 *
 * The lint rule `guarded-calls` finds a method that skips the guard.
 */

import { isError, messageOf } from '@ottla/base';
import { copyFields } from './arguments/copy-fields.ts';
import { onRejection } from './callbacks.ts';
import { markAsClientError, markOutcomeUnknown, OttlaClientError } from './errors/client-error.ts';
import { ClosedError } from './errors/errors.ts';
import { unlessFault } from './faults.ts';
import { checkCallOptions, type KnownOptions } from './options/unknown-options.ts';
import type { ClientPlatform } from './platform.ts';
import { type AbortOptions, abortable, checkSignal, within } from './waiting.ts';

interface CallRule extends Pick<KnownOptions, 'restricting'> {
  readonly method: string;
  /** The options beside `signal`. */
  readonly names?: Readonly<Record<string, true>>;
  /** The method reads the signal itself, because it must clean up before it rejects. */
  readonly readsSignal?: true;
  /** The method starts something that lasts, such as a session. Like a read, it may get an application's context with its database. */
  readonly allowsDatabase?: true;
}

type NamesOf<Options> = Exclude<keyof NonNullable<Options>, 'signal'>;

/** The name of the method is enough if `signal` is its only option. Otherwise the type checker demands each option. */
type CallWith<Options> = [NamesOf<Options>] extends [never]
  ? string | CallRule
  : Omit<CallRule, 'names'> & { readonly names: Readonly<Record<NamesOf<Options>, true>> };

/** The calls of one client, and of the objects that it hands out. */
export class CallGuard {
  readonly #platform: ClientPlatform;
  readonly #event: string;
  readonly #isClosed: (() => boolean) | undefined;
  /** One promise for each call in flight, which resolves when the call ends. None rejects. */
  readonly #inFlight = new Set<Promise<unknown>>();

  /** `event` is that of the warning about an unknown option. A client without `isClosed` sets the outcome of a `ClosedError` itself. */
  constructor(platform: ClientPlatform, event: string, isClosed?: () => boolean) {
    this.#isClosed = isClosed;
    this.#platform = platform;
    this.#event = event;
  }

  /**
   * For a method that returns a promise. `work` gets a copy of the options, with each `on…` callback wrapped, so that the rejection of an async
   * callback is logged.
   */
  run<Options extends AbortOptions | undefined, Result>(
    call: NoInfer<CallWith<Options>>,
    options: Options,
    work: (options: Options) => Promise<Result>,
  ): Promise<Result> {
    return this.track(options, () =>
      abortable(this.#check(call, options, 'write'), () => work(this.#copyOptions(call, options))),
    );
  }

  /** Like `run`, for a call that changes nothing. It has no outcome for which `close` should wait, perhaps on a node that hangs. */
  read<Options extends AbortOptions | undefined, Result>(
    call: NoInfer<CallWith<Options>>,
    options: Options,
    work: (options: Options) => Promise<Result>,
  ): Promise<Result> {
    return this.#withClientErrors(options, () =>
      abortable(this.#check(call, options, 'read'), () => work(this.#copyOptions(call, options))),
    );
  }

  /** For a method that returns a promise for each of its items. Wrong arguments throw. */
  runEach<Options extends AbortOptions | undefined, Result>(
    call: NoInfer<CallWith<Options>>,
    options: Options,
    work: (options: Options) => Promise<Result>[],
    kind: 'read' | 'write' = 'write',
  ): Promise<Result>[] {
    const signal = this.#check(call, options, kind);
    if (signal !== undefined) checkSignal(signal);
    return work(this.#copyOptions(call, options)).map((one) => {
      const result = (): Promise<Result> => abortable(signal, () => one);
      const tracked = kind === 'read' ? this.#withClientErrors(options, result) : this.track(options, result);
      // Avoid an unhandled rejection: a caller that awaits the promises in turn stops at the first failure.
      tracked.catch(() => undefined);
      return tracked;
    });
  }

  /** For a method that returns an iterator. An iteration does not count as in flight. */
  iterate<Options extends AbortOptions | undefined, Item>(
    call: NoInfer<CallWith<Options>>,
    options: Options,
    work: (options: Options) => AsyncGenerator<Item, void, undefined>,
  ): AsyncGenerator<Item, void, undefined> {
    const signal = this.#check(call, options, 'read');
    const items = work(this.#copyOptions(call, options));
    return signal === undefined ? items : untilAborted(items, signal);
  }

  /** Checks the fields of an argument in the same way as options. The method itself rejects an argument that is no object. */
  checkFields(argument: unknown, known: Omit<KnownOptions, 'event'>): void {
    if (isOptions(argument)) checkCallOptions(this.#platform.logger, argument, { ...known, event: this.#event });
  }

  /** Resolves when the calls that are in flight now have ended, or after the timeout. */
  async settled(timeoutMs: number): Promise<void> {
    await within<unknown>(this.#platform.timers, timeoutMs, Promise.all(this.#inFlight), () => undefined);
  }

  /** Checks the options. Returns the signal for the guard to apply, unless the method handles it itself. */
  #check(call: string | CallRule, options: unknown, kind: 'read' | 'write'): AbortSignal | undefined {
    // The transactions of Knex and postgres.js are functions.
    if (!isOptions(options) && typeof options !== 'function') return undefined;
    const {
      method,
      names,
      restricting = [],
      readsSignal,
      allowsDatabase,
    }: CallRule = typeof call === 'string' ? { method: call } : call;
    const isWrite = kind === 'write' && allowsDatabase !== true;
    const known = { event: this.#event, of: method, names: { ...names, signal: true }, restricting, advice, isWrite };
    checkCallOptions(this.#platform.logger, options, known);
    return readsSignal === true ? undefined : ((options as AbortOptions).signal ?? undefined);
  }

  #copyOptions<Options>(call: string | CallRule, options: Options): Options {
    if (!isOptions(options)) return options;
    const names = typeof call === 'string' ? [] : Object.keys(call.names ?? {});
    const copy = copyFields(options, [...names, 'signal']) as Record<string, unknown>;
    for (const option of names) {
      const value = copy[option];
      if (Array.isArray(value)) copy[option] = value.slice();
      if (typeof value !== 'function') continue;
      const callback = (...values: unknown[]): unknown => value.apply(options, values);
      const failed = (thrown: unknown): void =>
        this.#platform.logger.error('client.callback.failed', { option, reason: messageOf(thrown) });
      copy[option] = /^on[A-Z]/.test(option)
        ? (...values: unknown[]): void => onRejection(callback(...values), failed)
        : callback;
    }
    return copy as Options;
  }

  /** For a method that checks its options and reads its signal itself. */
  async track<Result>(options: AbortOptions | undefined, call: () => Promise<Result>): Promise<Result> {
    const wasOpen = this.#isClosed?.() === false;
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    this.#inFlight.add(ended);
    try {
      return await this.#withClientErrors(options, call);
    } catch (thrown) {
      const isAbort = thrown === options?.signal?.reason;
      // A drain may have removed its first page of jobs, even if the request for the second one was never sent.
      if (wasOpen && !isAbort && thrown instanceof ClosedError) markOutcomeUnknown(thrown);
      throw thrown;
    } finally {
      this.#inFlight.delete(ended);
      end();
    }
  }

  async #withClientErrors<Result>(options: AbortOptions | undefined, call: () => Promise<Result>): Promise<Result> {
    try {
      return await unlessFault(this.#platform.timers, call());
    } catch (thrown) {
      const isAbort = thrown === options?.signal?.reason;
      if (isError(thrown) && !isAbort && !(thrown instanceof OttlaClientError)) markAsClientError(thrown, 'unknown');
      throw thrown;
    }
  }
}

const advice = { timeout: 'use signal: AbortSignal.timeout(milliseconds)' };

function isOptions(options: unknown): options is AbortOptions {
  return typeof options === 'object' && options !== null && !Array.isArray(options);
}

async function* untilAborted<Item>(
  items: AsyncIterable<Item>,
  signal: AbortSignal,
): AsyncGenerator<Item, void, undefined> {
  const iterator = items[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await abortable(signal, () => iterator.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    // A generator returns only after its pending step, for which an aborted caller does not wait.
    iterator.return?.().catch(() => undefined);
  }
}
