/** Lists of sessions, elections and locks, as gRPC clients request them. */

import { openStream, startGrpcRig } from '@ottla/broker/testing';
import { type CallRequest, type CallResponse, coordinationService } from '@ottla/rpc';
import { expect, test } from 'vitest';

type Ask = NonNullable<CallRequest['ask']>;

const value = new Uint8Array([1, 2, 3]);

async function start() {
  const rig = await startGrpcRig();
  const { stream, responses: received } = openStream(rig.channel, coordinationService.call);
  const responses = (): CallResponse[] => received.flatMap((pack) => pack.responses);
  let last = 0;
  const ask = async (wanted: Ask): Promise<NonNullable<CallResponse['answer']>> => {
    last += 1;
    const correlationId = last;
    const result = (): CallResponse | undefined => responses().find((one) => one.correlationId === correlationId);
    stream.write({ requests: [{ correlationId, requestId: '', ask: wanted }] });
    await rig.node.time.runUntil(() => result() !== undefined, 60_000);
    const response = result();
    if (response?.answer === undefined) throw new Error(response?.error?.message ?? 'no result');
    return response.answer;
  };
  const open = async (owner: string, timeoutMs: number): Promise<number> => {
    const response = await ask({ kind: 'openSession', value: { owner, timeoutMs } });
    return response.kind === 'sessionOpened' ? response.value.sessionId : 0;
  };
  const campaign = (name: string, sessionId: number, lock = true): Promise<unknown> =>
    ask({ kind: 'campaign', value: { election: { name, lock }, sessionId, value, immediate: false } });
  /** The responses to many requests, a few at a time. */
  const askAll = async (all: readonly Ask[]): Promise<readonly CallResponse[]> => {
    const found: CallResponse[] = [];
    for (let at = 0; at < all.length; at += 500) {
      received.length = 0;
      const some = all.slice(at, at + 500);
      stream.write({ requests: some.map((one, index) => ({ correlationId: index + 1, requestId: '', ask: one })) });
      await rig.node.time.runUntil(() => responses().length === some.length, 60_000);
      found.push(...responses());
    }
    received.length = 0;
    return found;
  };
  return { rig, ask, askAll, open, campaign };
}

const sessions = (more: { after?: number; limit?: number; stale?: boolean } = {}): Ask => ({
  kind: 'sessions',
  value: { after: 0, limit: 0, stale: false, ...more },
});

const locks = (more: { after?: string; limit?: number; candidates?: number; prefix?: string } = {}): Ask => ({
  kind: 'elections',
  value: { locks: true, prefix: '', after: '', limit: 0, candidates: 0, stale: false, ...more },
});

test('a list of sessions has their owners, ages, remaining times and numbers of keys and candidacies', async () => {
  const { rig, ask, open, campaign } = await start();
  await rig.node.time.advance(5_000);
  const id = await open('worker-1', 30_000);
  await campaign('printer', id);
  const put = { path: '/services/1', value, sessionId: id, sequential: false };
  await ask({
    kind: 'transaction',
    value: { conditions: [], operations: [{ operation: { kind: 'put', value: put } }], otherwise: [] },
  });
  await rig.node.time.advance(10_000);

  const response = await ask(sessions());
  const stale = await ask(sessions({ stale: true }));
  if (response.kind !== 'sessions' || stale.kind !== 'sessions') throw new Error('another result');
  const [broker, worker] = response.value.sessions;

  expect(broker?.owner).toMatch(/^broker /);
  expect(worker).toMatchObject({ sessionId: id, owner: 'worker-1', timeoutMs: 30_000, keys: 1, candidacies: 1 });
  expect(worker?.age?.atLeast).toBe(false);
  expect(Math.abs((worker?.age?.ms ?? 0) - 10_000)).toBeLessThanOrEqual(1_100);
  expect(Math.abs((worker?.remainingMs ?? 0) - 20_000)).toBeLessThanOrEqual(100);
  expect(stale.value.sessions.map(({ remainingMs }) => remainingMs)).toEqual([undefined, undefined]);
  await rig.node.stop();
});

test('sessions come in pages, in the order in which they were opened', async () => {
  const { rig, ask, open } = await start();
  const ids = [await open('a', 60_000), await open('b', 60_000), await open('c', 60_000)];

  const first = await ask(sessions({ after: (ids[0] ?? 0) - 1, limit: 2 }));
  const second = await ask(sessions({ after: ids[1] ?? 0, limit: 2 }));

  expect(first).toMatchObject({ value: { sessions: [{ owner: 'a' }, { owner: 'b' }], more: true } });
  expect(second).toMatchObject({ value: { sessions: [{ owner: 'c' }], more: false } });
  await rig.node.stop();
});

test('a list of locks comes in pages, with the holder, its age and the queue', async () => {
  const { rig, ask, open, campaign } = await start();
  const [one, two] = [await open('one', 60_000), await open('two', 60_000)];
  for (const name of ['a', 'a b', 'ab', 'b']) await campaign(name, one);
  await campaign('a', two);
  await campaign('a', two, false);
  await rig.node.time.advance(4_000);

  const first = await ask(locks({ limit: 2, candidates: 5 }));
  const second = await ask(locks({ limit: 2, after: 'a b' }));
  const prefixed = await ask(locks({ prefix: 'ab' }));
  if (first.kind !== 'elections' || second.kind !== 'elections') throw new Error('another result');
  const [a] = first.value.elections;

  expect(first.value).toMatchObject({ elections: [{ candidateCount: 2 }, { candidateCount: 1 }], more: true });
  expect(a?.election).toEqual({ name: 'a', lock: true });
  expect(a?.candidates.map(({ session, leads }) => [session?.owner, leads === undefined])).toEqual([
    ['one', false],
    ['two', true],
  ]);
  expect(a?.candidates[0]).toMatchObject({ candidate: { sessionId: one, value }, session: { candidacies: 4 } });
  expect(a?.candidates[0]?.leads?.ms).toBeGreaterThanOrEqual(4_000);
  expect(second.value.elections.map(({ election }) => election?.name)).toEqual(['ab', 'b']);
  expect(second.value.more).toBe(false);
  expect(prefixed).toMatchObject({ value: { elections: [{ election: { name: 'ab' } }] } });
  await rig.node.stop();
});

test('a list of candidates that is too long for a gRPC message is refused with the limit that fits', async () => {
  const { rig, ask, askAll } = await start();
  const opened = await askAll(
    Array.from({ length: 4_100 }, () => ({ kind: 'openSession', value: { owner: 'worker', timeoutMs: 3_600_000 } })),
  );
  const election = { name: 'crowded', lock: false };
  const campaigns = opened.map(({ answer: response }): Ask => {
    const sessionId = response?.kind === 'sessionOpened' ? response.value.sessionId : 0;
    return { kind: 'campaign', value: { election, sessionId, value: new Uint8Array(1_024), immediate: false } };
  });
  await askAll(campaigns);
  const candidates = (limit: number): Promise<unknown> =>
    ask({ kind: 'election', value: { election, limit, stale: false } });

  const refused = await candidates(10_000).catch(String);
  const fitting = Number(/set limit to (\d+) or less/.exec(String(refused))?.[1]);
  const listed = await candidates(fitting);

  expect(refused).toContain('4100 candidates do not fit into a response of 4 MiB');
  expect(listed).toMatchObject({ kind: 'election', value: { candidates: { length: fitting } } });
  await rig.node.stop();
});
