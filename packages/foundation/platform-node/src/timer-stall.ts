/**
 * Finds fake timers that stand still. We cannot avoid them by keeping the real functions, because the gRPC library calls the global
 * ones. Fakes that advance by themselves, or that the test advances, are no problem.
 */
import { MessageChannel } from 'node:worker_threads';
import { mayBeFakeTimer } from '@ottla/base';
import { fakeTimersWaitMsMax } from './limits.ts';

/** The functions that were found to be real, so that the usual check is three comparisons. */
let knownRealTimers: readonly unknown[] = [];

/** See `Timers.checkForStall`. */
export function checkForStall(): Promise<boolean> | undefined {
  // oxlint-disable-next-line typescript/unbound-method
  const { nextTick } = process;
  if (setTimeout === knownRealTimers[0] && setImmediate === knownRealTimers[1] && nextTick === knownRealTimers[2])
    return undefined;
  const timers = [setTimeout, setImmediate, nextTick];
  if (timers.some(mayBeFakeTimer)) return probeForStall(timers);
  knownRealTimers = timers;
  return undefined;
}

function probeForStall(timers: readonly ((fire: () => void) => unknown)[]): Promise<boolean> {
  const { port1: keepAlive } = new MessageChannel();
  keepAlive.on('message', () => undefined);
  const fired = Promise.all(timers.map((timer) => new Promise<void>((resolve) => timer(resolve))));
  // The test may have ended meanwhile, and dropped its fakes with our probes.
  const late = realDelay(fakeTimersWaitMsMax).then(() => timers.includes(setTimeout) && timers.includes(setImmediate));
  return Promise.race([fired.then(() => false), late]).finally(() => keepAlive.close());
}

/** No framework fakes this wait; `node:test` even fakes `AbortSignal.timeout`. It does not keep the process alive. */
async function realDelay(delayMs: number): Promise<void> {
  await Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs).value;
}
