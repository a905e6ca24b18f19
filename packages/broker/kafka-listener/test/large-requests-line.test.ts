import { expect, test } from 'vitest';
import { type HeldObjects, LargeRequests } from '../src/large-requests.ts';

/** A queue with memory for two requests of 50 bytes, and a function that runs its delayed work. */
function makeLine(): { readonly line: LargeRequests; readonly run: () => void } {
  const tasks: (() => void)[] = [];
  const later = (task: () => void): void => void tasks.push(task);
  const timers = {
    soon: later,
    next: later,
    after: (_: number, fire: () => void) => {
      later(fire);
      return { cancel: () => undefined };
    },
  };
  const line = new LargeRequests({ clock: { monotonicMs: () => 0, wallMs: () => 0 }, timers }, 100);
  const run = (): void => {
    for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task();
  };
  return { line, run };
}

test('a queued request whose client has disconnected is not started and holds no memory', () => {
  const { line, run } = makeLine();
  const begun: string[] = [];
  const leave = line.enter(60, () => begun.push('gone'));
  line.enter(60, () => begun.push('next'));

  leave();
  run();

  expect(begun).toEqual(['next']);
  expect(line.heldBytes).toBe(60);
});

test('the next request starts when there is memory for its objects', () => {
  const { line, run } = makeLine();
  const held: HeldObjects[] = [];
  for (const bytes of [90, 20, 90]) line.enter(bytes, (objects) => held.push(objects));

  run();
  expect(held.length).toBe(1);
  held[0]?.correct(80);
  run();
  expect(held.length).toBe(2);
  held[0]?.release();
  held[1]?.release();
  held[1]?.correct(50);
  run();

  expect(held.length).toBe(3);
  expect(line.heldBytes).toBe(90);
});
