/**
 * The contract of the calls that are not on the path of a record. A class lists its methods once with `guardCalls`. Each then
 * - takes a `signal` in its options, so a method that has no other option only declares the parameter,
 * - names the options that it does not know,
 * - rejects instead of throwing, and with a client error,
 * - counts as in flight, so that `close(timeout)` can wait for it.
 */
import { isError, messageOf } from '@ottla/base';
import { onRejection } from './callbacks.ts';
import { markAsClientError, OttlaClientError } from './errors/client-error.ts';
import type { ClientPlatform } from './platform.ts';
import { checkCallOptions } from './unknown-options.ts';
import { type AbortOptions, abortable, checkSignal, within } from './waiting.ts';

interface CallRule<Names = Readonly<Record<string, true>>, Index = number> {
  /** The index of the parameter with the options. */
  readonly at: Index;
  /** The options beside `signal`. */
  readonly names?: Names;
  /** The method reads the signal itself, because it must clean up before it rejects. */
  readonly readsSignal?: true;
  /** Default: one promise. */
  readonly returns?: 'promises' | 'iterable';
}

type NamesOf<Options> = Exclude<keyof NonNullable<Options>, 'signal'>;

type RuleOf<Given extends unknown[], Index extends number = 0 | 1 | 2 | 3> = Index extends unknown
  ? 'signal' extends keyof NonNullable<Given[Index]>
    ? CallRule<Record<NamesOf<Given[Index]>, true>, Index> &
        ([NamesOf<Given[Index]>] extends [never] ? unknown : { names: object })
    : never
  : never;

type Waiting = (...given: never) => Promise<unknown> | Promise<unknown>[] | AsyncIterable<unknown>;

/** The type checker demands a row for each method that waits, and each of its options. `byHand`: the method keeps the contract itself. */
export type CallRules<Client> = {
  readonly [Name in Exclude<keyof Client & string, 'close'> as Client[Name] extends Waiting ? Name : never]:
    | (Client[Name] extends (...given: infer Given) => unknown ? RuleOf<Given> : never)
    | 'byHand';
};

type Method = (this: object, ...given: unknown[]) => unknown;

const guards = new WeakMap<object, CallGuard>();

/** Wraps the methods of a class. It has an effect on the objects that a `CallGuard` has adopted. */
export function guardCalls<Client>(
  { prototype }: { readonly prototype: Client },
  rules: NoInfer<CallRules<Client>>,
): void {
  const methods = prototype as Record<string, Method>;
  for (const [name, rule] of Object.entries(rules as Record<string, CallRule | 'byHand'>)) {
    if (rule === 'byHand') continue;
    const method = methods[name] as Method;
    methods[name] = function guarded(...given) {
      const call = (): unknown => method.apply(this, given);
      const guard = guards.get(this);
      return guard === undefined ? call() : guard.run(name, rule, given, call);
    };
  }
}

/** The calls of one client, and of the objects that it hands out. */
export class CallGuard {
  readonly #platform: ClientPlatform;
  readonly #event: string;
  /** None of them rejects. */
  readonly #inFlight = new Set<Promise<unknown>>();

  /** `event` is that of the warning about an unknown option. */
  constructor(platform: ClientPlatform, event: string) {
    this.#platform = platform;
    this.#event = event;
  }

  /** Gives `part` the guard of `owner`. */
  static share<Part extends object>(owner: object, part: Part): Part {
    guards.get(owner)?.adopt(part);
    return part;
  }

  adopt(...clients: readonly object[]): this {
    for (const client of clients) guards.set(client, this);
    return this;
  }

  /** Resolves when the calls that are in flight now have ended, or after the timeout. */
  async settled(timeoutMs: number): Promise<void> {
    await within<unknown>(this.#platform.timers, timeoutMs, Promise.all(this.#inFlight), () => undefined);
  }

  run(name: string, rule: CallRule, given: unknown[], call: () => unknown): unknown {
    if (rule.returns === undefined)
      return this.#track(given[rule.at], () =>
        abortable(this.#check(name, rule, given), call as () => Promise<unknown>),
      );
    const signal = this.#check(name, rule, given);
    if (rule.returns === 'iterable')
      return signal === undefined ? call() : untilAborted(call() as AsyncIterable<unknown>, signal);
    if (signal !== undefined) checkSignal(signal);
    return (call() as Promise<unknown>[]).map((one) => {
      const tracked = this.#track(given[rule.at], () => abortable(signal, () => one));
      // A caller that awaits them one by one has no handler on the second when both fail.
      tracked.catch(() => undefined);
      return tracked;
    });
  }

  /** Returns the signal, unless the method reads it. */
  #check(name: string, { at, names, readsSignal }: CallRule, given: unknown[]): AbortSignal | undefined {
    const options = given[at];
    // `ids.map(queue.cancel, queue)` passes an index and an array.
    if (typeof options !== 'object' || options === null || Array.isArray(options)) return undefined;
    const { logger } = this.#platform;
    checkCallOptions(logger, options, { event: this.#event, of: name, names: { ...names, signal: true }, advice });
    for (const [option, callback] of Object.entries(options)) {
      if (typeof callback !== 'function' || !/^on[A-Z]/.test(option)) continue;
      const failed = (thrown: unknown): void =>
        logger.error('client.callback.failed', { option, reason: messageOf(thrown) });
      const caught = (...values: unknown[]): void => onRejection((callback as Method).apply(options, values), failed);
      given[at] = { ...(given[at] as object), [option]: caught };
    }
    return readsSignal === true ? undefined : ((options as AbortOptions).signal ?? undefined);
  }

  async #track(options: unknown, call: () => Promise<unknown>): Promise<unknown> {
    let end = (): void => undefined;
    const ended = new Promise<void>((resolve) => (end = resolve));
    this.#inFlight.add(ended);
    try {
      return await call();
    } catch (thrown) {
      const isAbort = thrown === (options as AbortOptions | undefined)?.signal?.reason;
      if (isError(thrown) && !isAbort && !(thrown instanceof OttlaClientError)) markAsClientError(thrown, 'unknown');
      throw thrown;
    } finally {
      this.#inFlight.delete(ended);
      end();
    }
  }
}

const advice = { timeout: 'use signal: AbortSignal.timeout(milliseconds)' };

async function* untilAborted(items: AsyncIterable<unknown>, signal: AbortSignal): AsyncGenerator<unknown, void> {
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
