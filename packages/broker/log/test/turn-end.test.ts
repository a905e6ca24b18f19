/** When the writers of a turn begin. */
import type { Timers } from '@ottla/base';
import { expect, test } from 'vitest';
import { TURN_BYTES_MAX, TURN_LOG_BYTES_MAX } from '../src/limits.ts';
import { TurnEnd } from '../src/scheduling/turn-end.ts';

/** Lets each of these logs append, and returns how many writers have begun before and after the end of the turn. */
function begun(logs: number, bytesOfEach: number): readonly [number, number] {
  const [next, soon]: [(() => void)[], (() => void)[]] = [[], []];
  const timers: Timers = {
    after: () => expect.fail('a turn needs no timer'),
    next: (task) => void next.push(task),
    soon: (task) => void soon.push(task),
  };
  const turnEnd = new TurnEnd(timers);
  let count = 0;
  for (let log = 0; log < logs; log += 1) {
    turnEnd.add({ turnEnded: () => void (count += 1) });
    turnEnd.noteBytes(bytesOfEach);
  }
  for (const task of next) task();
  const early = count;
  for (const task of soon) task();
  return [early, count];
}

test.each([
  ['a few bytes of one log wait for the end of the turn', 1, TURN_LOG_BYTES_MAX - 1, 0],
  ['many bytes of one log do not', 1, TURN_LOG_BYTES_MAX, 1],
  ['small appends of many logs wait', 64, TURN_BYTES_MAX / 64 - 1, 0],
  ['unless they are many bytes together', 64, TURN_BYTES_MAX / 64, 64],
])('%s, and each writer is called once', (_, logs, bytes, early) => {
  expect(begun(logs, bytes)).toEqual([early, logs]);
});
