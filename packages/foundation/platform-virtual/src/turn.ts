import { MessageChannel } from 'node:worker_threads';
import { mayBeFakeTimer } from '@ottla/base';

/**
 * Waits for one real turn of the event loop. Only this function of the virtual platform creates a macrotask.
 * Afterwards, all waiting microtasks have run, and those that they started too.
 */
export function turn(): Promise<void> {
  return new Promise((resolve) => {
    if (mayBeFakeTimer(setImmediate)) afterMessage(resolve);
    else setImmediate(resolve);
  });
}

/** A message is a macrotask that no test framework fakes. */
function afterMessage(task: () => void): void {
  const { port1, port2 } = new MessageChannel();
  port1.once('message', () => {
    port1.close();
    task();
  });
  port2.postMessage(undefined);
}
