/**
 * The time for which a broker may rely on its session: it counts from the sending of the last successful keep-alive.
 */
import type { KeepAliveResult, SessionId } from '@ottla/metadata-core';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Heartbeat } from '../../../src/cluster/registration/heartbeat.ts';

test('contact counts from the time at which a keep-alive was sent, not from its response', async () => {
  const time = new VirtualTime();
  let isResponding = true;
  const keepAlive = (): Promise<KeepAliveResult> => {
    if (!isResponding) return new Promise(() => undefined);
    isResponding = false;
    return new Promise((resolve) => void time.timers.after(5_000, () => resolve('alive')));
  };
  const heartbeat = new Heartbeat({
    clock: time.clock,
    timers: time.timers,
    intervalMs: 2_000,
    timeoutMs: 9_000,
    keepAlive,
    gone: () => undefined,
    late: () => undefined,
    caughtUp: () => Promise.resolve(true),
  });
  heartbeat.begin(1 as SessionId, time.elapsedMs);
  // Sent after 2 s, with a response after 7 s.
  await time.advance(10_900);
  const isSure = heartbeat.hasContact;
  await time.advance(200);

  expect([isSure, heartbeat.hasContact]).toEqual([true, false]);
  heartbeat.end();
});

test('a heartbeat without a response is late before the session ends', async () => {
  const time = new VirtualTime();
  let isResponding = true;
  let lateCalls = 0;
  const heartbeat = new Heartbeat({
    clock: time.clock,
    timers: time.timers,
    intervalMs: 2_000,
    timeoutMs: 9_000,
    keepAlive: () => (isResponding ? Promise.resolve('alive') : new Promise(() => undefined)),
    gone: () => undefined,
    late: () => {
      lateCalls += 1;
    },
    caughtUp: () => Promise.resolve(true),
  });
  heartbeat.begin(1 as SessionId, time.elapsedMs);
  await time.advance(20_100);
  const whileResponding = heartbeat.isLate;
  isResponding = false;
  await time.advance(4_500);

  expect([whileResponding, heartbeat.isLate, heartbeat.hasContact]).toEqual([false, true, true]);
  await time.advance(10_000);
  expect(lateCalls).toBe(1);
  heartbeat.end();
});

test.each(['alive', 'gone'] as const)(
  'after a silence, a heartbeat stays late until the metadata is current (the session is %s)',
  async (after) => {
    const time = new VirtualTime();
    let result: KeepAliveResult = 'alive';
    let isCurrent = false;
    const heartbeat = new Heartbeat({
      clock: time.clock,
      timers: time.timers,
      intervalMs: 2_000,
      timeoutMs: 9_000,
      keepAlive: () => Promise.resolve(result),
      gone: () => {
        heartbeat.end();
        time.timers.after(1_000, () => heartbeat.begin(2 as SessionId, time.elapsedMs));
      },
      late: () => undefined,
      caughtUp: () => Promise.resolve(isCurrent),
    });
    heartbeat.begin(1 as SessionId, time.elapsedMs);
    await time.advance(4_000);
    const before = heartbeat.isLate;
    result = 'notLeader';
    await time.advance(8_000);
    result = after;
    await time.advance(2_500);
    const whileBehind = heartbeat.isLate;
    result = 'alive';
    isCurrent = true;
    await time.advance(2_500);

    expect([before, whileBehind, heartbeat.isLate]).toEqual([false, true, false]);
    heartbeat.end();
  },
);

test('a broker whose session has ended is late until the metadata is current, also without a silence', async () => {
  const time = new VirtualTime();
  let isCurrent = false;
  const heartbeat = new Heartbeat({
    clock: time.clock,
    timers: time.timers,
    intervalMs: 1_000,
    timeoutMs: 3_000,
    keepAlive: () => Promise.resolve('gone'),
    gone: () => heartbeat.end(),
    late: () => undefined,
    caughtUp: () => Promise.resolve(isCurrent),
  });
  heartbeat.begin(1 as SessionId, time.elapsedMs);
  await time.advance(1_500);
  const whileBehind = heartbeat.isLate;
  isCurrent = true;
  heartbeat.begin(2 as SessionId, time.elapsedMs);
  await time.advance(500);

  expect([whileBehind, heartbeat.isLate]).toEqual([true, false]);
  heartbeat.end();
});

test('metadata that was requested before a second silence is not current after it', async () => {
  const time = new VirtualTime();
  let result: KeepAliveResult = 'notLeader';
  const requests: ((isCurrent: boolean) => void)[] = [];
  const heartbeat = new Heartbeat({
    clock: time.clock,
    timers: time.timers,
    intervalMs: 2_000,
    timeoutMs: 9_000,
    keepAlive: () => Promise.resolve(result),
    gone: () => undefined,
    late: () => undefined,
    caughtUp: () => new Promise((resolve) => void requests.push(resolve)),
  });
  heartbeat.begin(1 as SessionId, time.elapsedMs);
  for (const next of ['alive', 'notLeader', 'alive'] as const) {
    await time.advance(next === 'notLeader' ? 300 : 6_000);
    result = next;
  }
  await time.advance(300);
  requests[0]?.(true);
  await time.advance(1);
  const afterFirst = heartbeat.isLate;
  requests.at(-1)?.(true);
  await time.advance(1);

  expect([requests.length > 1, afterFirst, heartbeat.isLate]).toEqual([true, true, false]);
  heartbeat.end();
});
