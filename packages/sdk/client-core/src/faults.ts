/**
 * Keeps an exception in the background work of a client from ending the process. Such work starts in four ways, and each goes through
 * this file: a timer, an event of a stream, an abort listener, and a promise that nobody awaits. `platformOf` and `Channels` wrap the
 * first two, and the lint rule `contained-callbacks` demands `whenAborted` and `detach` for the others.
 *
 * The exception is logged as a fault of its client, whose listeners reject the calls that may depend on the lost work. Fake timers that
 * stand still are a fault too. Each client has its own `Timers` object, which identifies it here.
 */
import {
  fakeTimersProblem,
  isError,
  type Logger,
  messageOf,
  onAbort,
  type RpcChannel,
  RpcError,
  type Timers,
} from '@ottla/base';
import type { OttlaClientError } from './errors/client-error.ts';
import { InvalidStateError } from './errors/errors.ts';
import type { ClientPlatform } from './platform.ts';

type FaultListener = (error: OttlaClientError) => void;

interface Faults {
  readonly logger: Logger;
  readonly listeners: Set<FaultListener>;
  isCheckingTimers: boolean;
}

const faultsOf = new WeakMap<Timers, Faults>();

/** The platform for one client, with timers whose callbacks cannot throw. */
export function withContainedTimers(platform: ClientPlatform): ClientPlatform {
  const { timers: inner, logger } = platform;
  const prepare = (task: () => void): (() => void) => {
    checkTimers(timers);
    return contained(timers, task);
  };
  const timers: Timers = {
    after: (delayMs, fire) => inner.after(delayMs, prepare(fire)),
    soon: (task) => inner.soon(prepare(task)),
    next: (task) => inner.next(prepare(task)),
    checkForStall: inner.checkForStall,
  };
  faultsOf.set(timers, { logger, listeners: new Set(), isCheckingTimers: false });
  return { ...platform, timers };
}

/** A channel whose stream handlers cannot throw. */
export function withContainedHandlers(timers: Timers, channel: RpcChannel): RpcChannel {
  return {
    unary: (method, request, options) => {
      const call = channel.unary(method, request, options);
      // The deadline of a call is a timer too.
      return checkTimers(timers) ? unlessFault(timers, call, asFailedCall) : call;
    },
    open: (method, handler, options) => {
      checkTimers(timers);
      const safe: typeof handler = {
        message: contained(timers, (message, bufferRef) => handler.message(message, bufferRef)),
        drained: contained(timers, () => handler.drained()),
        ended: contained(timers, () => handler.ended()),
        failed: contained(timers, (error) => handler.failed(error)),
        closing: contained(timers, () => handler.closing?.()),
      };
      return channel.open(method, safe, options);
    },
    close: () => channel.close(),
  };
}

/** Calls the listener for each fault of the client, until the returned function is called. */
export function onFault(timers: Timers, listener: FaultListener): () => void {
  const listeners = faultsOf.get(timers)?.listeners.add(listener);
  return () => void listeners?.delete(listener);
}

/** Like `work`, but it rejects at a fault of the client. */
export function unlessFault<Result>(
  timers: Timers,
  work: Promise<Result>,
  convert: (error: OttlaClientError) => Error = (error) => error,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const forget = onFault(timers, (error) => {
      forget();
      reject(convert(error));
    });
    work.then(resolve, reject);
    work.then(forget, forget);
  });
}

/** For work that nobody awaits. Its rejection is a fault. */
export function detach(timers: Timers, work: Promise<unknown>): void {
  work.catch((thrown: unknown) => report(timers, thrown));
}

/** Calls the listener when the signal is aborted, unless the returned function was called before. Its exception is a fault. */
export function whenAborted(timers: Timers, signal: AbortSignal, listener: () => void): () => void {
  return onAbort(signal, contained(timers, listener));
}

function contained<First = void, Second = void>(
  timers: Timers,
  callback: (first: First, second?: Second) => void,
): (first: First, second?: Second) => void {
  return (first, second) => {
    try {
      callback(first, second);
    } catch (thrown) {
      report(timers, thrown);
    }
  };
}

function report(timers: Timers, thrown: unknown): void {
  const faults = faultsOf.get(timers);
  // Only a test of a single part passes timers that belong to no client.
  if (faults === undefined) throw thrown;
  const reason = messageOf(thrown);
  faults.logger.error('client.background.failed', { reason, stack: isError(thrown) ? thrown.stack : undefined });
  const message = `the background work of the client has failed: ${reason}`;
  notify(faults, [...faults.listeners], new InvalidStateError(message, { cause: thrown, outcome: 'unknown' }));
}

function notify({ logger }: Faults, listeners: readonly FaultListener[], error: OttlaClientError): void {
  for (const listener of listeners) {
    try {
      listener(error);
    } catch (thrown) {
      // The listener has met the same broken state. Reporting that as a fault would call it again.
      logger.error('client.background.failed', { reason: messageOf(thrown) });
    }
  }
}

/** Returns whether the timers may be fakes. */
function checkTimers(timers: Timers): boolean {
  const faults = faultsOf.get(timers);
  if (faults === undefined) return false;
  if (faults.isCheckingTimers) return true;
  const check = timers.checkForStall?.();
  if (check === undefined) return false;
  faults.isCheckingTimers = true;
  detach(timers, reportStall(timers, faults, check));
  return true;
}

/** Only a call that has waited during the whole check is rejected. A later one may need no timer, and gets a check of its own. */
async function reportStall(timers: Timers, faults: Faults, check: Promise<boolean>): Promise<void> {
  // The call that has started the check adds its listener in this turn.
  await Promise.resolve();
  const waiting = new Set(faults.listeners);
  const standStill = await check;
  faults.isCheckingTimers = false;
  if (!standStill) return;
  const stuck = [...faults.listeners].filter((listener) => waiting.has(listener));
  if (stuck.length > 0) faults.logger.error('client.timers.stopped', { reason: fakeTimersProblem });
  const hasLater = faults.listeners.size > stuck.length;
  notify(faults, stuck, new InvalidStateError(fakeTimersProblem, { outcome: 'unknown' }));
  if (hasLater) checkTimers(timers);
}

/** The status is one that no client retries. */
function asFailedCall(cause: OttlaClientError): RpcError {
  return new RpcError('dataLoss', cause.message, { cause });
}
