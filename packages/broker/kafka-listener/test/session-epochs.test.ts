/** A client continues with epoch 1 after the last one, because 0 opens a session and -1 closes it. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { FetchSession } from '../src/sessions/fetch-session.ts';
import { type ShareSession, ShareSessions } from '../src/sessions/share-sessions.ts';

const last = 2 ** 31 - 1;

test('a fetch session expects epoch 1 after the last one', () => {
  const session = new FetchSession(7, true, 0);
  session.epoch = last - 1;

  const epochs = [1, 2, 3].map((nowMs) => {
    session.advance(nowMs);
    return session.epoch;
  });

  expect(epochs).toEqual([last, 1, 2]);
});

test('a share session accepts epoch 1 after the last one', () => {
  // Entering a session does not use its worker.
  const sessions = new ShareSessions(() => undefined as never);
  const request = { groupId: 'g', memberId: 'm', connection: { whenClosed: () => () => undefined } };
  const session = sessions.enter({ ...request, epoch: 0 }) as ShareSession;
  session.epoch = last;

  const results = [last, last, 1, 2].map((epoch) => sessions.enter({ ...request, epoch }));

  expect(results).toEqual([session, ErrorCode.INVALID_SHARE_SESSION_EPOCH, session, session]);
});
