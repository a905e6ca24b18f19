import { RpcError } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { OpenCalls } from '../src/open-calls.ts';
import { anonymous } from '../src/principal.ts';

const closed = new RpcError('unavailable', 'This site is closed.');

function openCalls() {
  const time = new VirtualTime();
  const calls = new OpenCalls({ clock: time.clock, timers: time.timers, endOf: () => undefined });
  const ended: string[] = [];
  const open = (name: string, ownEnd?: () => RpcError | undefined) =>
    calls.open(anonymous, ({ message }) => ended.push(`${name}: ${message}`), ownEnd);
  return { time, calls, ended, open };
}

test('refusing all clients ends each open call once, in a later turn, and no call that is over', async () => {
  const { time, calls, ended, open } = openCalls();
  open('open', () => undefined);
  open('over').close();

  calls.refuseAll(closed);
  expect(ended).toEqual([]);
  await time.advance(1);
  calls.recheck();
  await time.advance(1);

  expect(ended).toEqual(['open: This site is closed.']);
  expect(calls.refusal).toBe(closed);
});

test('after clients are admitted again, a call ends only for a reason of its own', async () => {
  const { time, calls, ended, open } = openCalls();
  calls.refuseAll(closed);
  await time.advance(1);

  calls.refuseAll(undefined);
  open('plain');
  open('own', () => new RpcError('unavailable', 'Its own reason.'));
  await time.advance(1);

  expect(ended).toEqual(['own: Its own reason.']);
});
