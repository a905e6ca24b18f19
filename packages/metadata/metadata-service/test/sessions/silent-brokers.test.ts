/** The brokers whose nodes do not respond to the metadata leader. */
import type { BrokerId } from '@ottla/base';
import { type BrokerRegistration, emptyImage, type MetadataImage, type SessionId } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { SilentBrokers } from '../../src/sessions/silent-brokers.ts';

const tickMs = 50;

/** The brokers 1 to 5, of which node 1 leads the metadata. */
function imageWith({ sessionId = 7, fenced = false } = {}): MetadataImage {
  let { brokers } = emptyImage;
  for (const id of [1, 2, 3, 4, 5] as BrokerId[])
    brokers = brokers.set(id, {
      id,
      fenced,
      shuttingDown: false,
      sessionId: sessionId as SessionId,
    } as BrokerRegistration);
  return { ...emptyImage, brokers };
}

/** The silence of the nodes from 2 on, in milliseconds. */
function after(nowMs: number, ...silenceMs: readonly number[]) {
  const followers = silenceMs.map((ms, index) => ({ id: (index + 2) as never, ticksSinceContact: ms / tickMs }));
  return { followers, tickMs, nowMs };
}

test('a broker is silent when its node has not responded for 2.5 s, until it responds', () => {
  const silent = new SilentBrokers();
  const image = imageWith();

  const changes = [2_450, 2_500, 9_000, 600, 100].map((ms) => silent.check(image, after(ms, ms, 0)));

  expect(changes.map(({ began }) => began)).toEqual([[], [2], [], [], []]);
  expect(changes.map(({ ended }) => ended)).toEqual([[], [], [], [], [2]]);
  expect(silent.size).toBe(0);
});

test('no broker is silent while most nodes are slow, because the machines or the network are busy', () => {
  const silent = new SilentBrokers();

  const slow = silent.check(imageWith(), after(0, 3_000, 600, 1_000, 50));
  const one = silent.check(imageWith(), after(0, 3_000, 600, 50, 50));

  expect(slow.began).toEqual([]);
  expect(one.began).toEqual([2]);
});

test('a fenced broker is not silent', () => {
  expect(new SilentBrokers().check(imageWith({ fenced: true }), after(0, 3_000, 0)).began).toEqual([]);
});

test('after a silence, only the session timeout counts for a minute, unless the session has ended', () => {
  const slow = new SilentBrokers();
  const dead = new SilentBrokers();

  const ofSlow = [3_000, 0, 3_000, 3_000].map((ms, at) => slow.check(imageWith(), after(at * 30_001, ms, 0)).began);
  const ofDead = [
    dead.check(imageWith(), after(0, 3_000, 0)),
    dead.check(imageWith({ fenced: true }), after(9_000, 9_000, 0)),
    dead.check(imageWith({ sessionId: 8 }), after(10_000, 3_000, 0)),
  ];

  expect(ofSlow).toEqual([[2], [], [], [2]]);
  expect(ofDead.map(({ began }) => began)).toEqual([[2], [], [2]]);
});
