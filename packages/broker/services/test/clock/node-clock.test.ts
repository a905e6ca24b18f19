import { VirtualTime } from '@ottla/testing';
import { beforeEach, describe, expect, test } from 'vitest';
import { NodeClock } from '../../src/clock/node-clock.ts';

const monthMs = 30 * 86_400_000;
const waitMs = 900_000;

let time: VirtualTime;
let skewMs: number;
let clock: NodeClock;

beforeEach(() => {
  time = new VirtualTime();
  skewMs = 0;
  clock = new NodeClock(
    time.skewedClock(() => skewMs),
    { skewMsMax: 60_000, waitMs },
  );
});

const isPaused = (): boolean => clock.expiryMs() === -Infinity;
const stampErrorMs = (): number => clock.wallMs() - time.clock.wallMs();

function pass(ms: number): void {
  clock.check();
  time.standStill(ms);
  clock.check();
}

/** The other brokers have these errors. */
function compare(skews: readonly number[], hasJumped = false, pending = 0): void {
  const trueOffsetMs = time.clock.wallMs() - time.clock.monotonicMs();
  clock.check();
  clock.step({
    kind: 'compared',
    pending,
    peers: skews.map((one) => ({ offsetMs: trueOffsetMs + one, errorMs: 1, hasJumped })),
  });
}

describe('a single node', () => {
  beforeEach(() => clock.step({ kind: 'noPeers', hasOtherHosts: false }));

  test('that wakes up stamps with the new time at once, and lets things expire after the wait', () => {
    time.jumpWall(monthMs);

    expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);
    pass(waitMs - 1);
    expect(isPaused()).toBe(true);
    pass(1);
    expect(clock.expiryMs()).toBe(time.clock.wallMs());
  });

  test('stores no time from a clock that went back, and continues when it returns', () => {
    skewMs = -monthMs;
    expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);

    skewMs = 0;
    expect(isPaused()).toBe(false);
  });

  test('takes a slow drift for no jump', () => {
    for (; skewMs < 200_000; skewMs += 10_000) pass(1000);

    expect(isPaused()).toBe(false);
  });
});

describe('a broker of a cluster', () => {
  test('lets nothing expire while no other one responds, however long that takes', () => {
    pass(2 * waitMs);
    compare([]);

    expect(isPaused()).toBe(true);
  });

  test.each([monthMs, -monthMs])(
    'whose clock is off by %i ms pauses beyond the wait, and stamps like the others',
    (wrongMs) => {
      compare([0, 0]);
      skewMs = wrongMs;
      expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);

      pass(2 * waitMs);
      compare([0, 0]);
      expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);

      skewMs = 0;
      compare([0, 0]);
      expect(isPaused()).toBe(false);
    },
  );

  test('continues beside one wrong clock only if a third one agrees', () => {
    compare([0, monthMs]);
    expect(isPaused()).toBe(false);

    compare([monthMs]);
    expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);
  });

  test('waits like a single node if all clocks have jumped together', () => {
    compare([0, 0]);
    skewMs = monthMs;
    compare([monthMs, monthMs], true);
    expect(isPaused()).toBe(true);

    pass(waitMs);
    expect(isPaused()).toBe(false);
  });

  test.each([-monthMs, monthMs])('stores no early time while the clock that all share is off by %i ms', (wrongMs) => {
    compare([0, 0]);
    skewMs = wrongMs;
    compare([wrongMs, wrongMs], true);
    expect(stampErrorMs()).toBe(Math.max(0, wrongMs));

    skewMs = 0;
    expect(stampErrorMs()).toBe(0);
  });

  test('is not confirmed by a second wrong clock of five that responds early', () => {
    skewMs = monthMs;
    compare([monthMs, 0], false, 2);

    expect(isPaused()).toBe(true);
  });

  test('takes no time from before its own stop from the only other broker', () => {
    clock.step({ kind: 'restarted', fromOffsetMs: clock.state.offsetMs - 7_200_000 });
    compare([-monthMs]);

    expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);
  });

  test('keeps its earlier time beyond the wait while the only other broker differs', () => {
    skewMs = -monthMs;
    compare([0], true);
    pass(2 * waitMs);
    compare([0]);

    expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);
  });

  test.each([[[0]], [[0, 0]]])('that the clocks %j have proved wrong stays paused without them', (skews) => {
    skewMs = monthMs;
    compare(skews);
    pass(2 * waitMs);
    clock.step({ kind: 'noPeers', hasOtherHosts: false });
    expect([isPaused(), stampErrorMs()]).toEqual([true, 0]);

    skewMs = 0;
    pass(1000);
    clock.step({ kind: 'noPeers', hasOtherHosts: false });
    expect(isPaused()).toBe(false);
  });

  test('counts as a single node when all others have been out of service for the wait', () => {
    compare([monthMs]);
    clock.step({ kind: 'noPeers', hasOtherHosts: true });
    expect(isPaused()).toBe(true);

    pass(waitMs);
    clock.step({ kind: 'noPeers', hasOtherHosts: true });
    expect(isPaused()).toBe(false);
  });
});
