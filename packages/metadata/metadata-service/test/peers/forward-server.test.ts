/**
 * Both ends of the stream to the leader, each with a minimal other end: the guarantees at the end of a stream, and the
 * limits.
 */
import { type RpcError, serve, silentLogger } from '@ottla/base';
import type { SessionId } from '@ottla/metadata-core';
import {
  createMemoryRpc,
  type ForwardedCommand,
  type ForwardRequest,
  type ForwardResponse,
  metadataPeersService,
} from '@ottla/rpc';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { forwardsPerStreamMax, leaderPingMs, leaderPingsMissedMax } from '../../src/limits.ts';
import { forwardServer } from '../../src/peers/forward-server.ts';
import { LeaderLink, PingLimit } from '../../src/peers/leader-link.ts';
import type { LeaderRequest } from '../../src/peers/leader-request.ts';
import { encodeLeaderCommand } from '../../src/peers/wire/leader-command.ts';
import type { Result } from '../../src/result.ts';

const endpoint = { host: 'leader', port: 1 };
const listening = { messageBytesMax: 10_000_000, streamsPerConnectionMax: 8, connectionsMax: 8 };
const hello = { clusterId: 'c', from: 2, to: 1 };
const done = { kind: 'committed', reply: { sessions: [] } as never, position: 7 as never } as const;
const ask = { kind: 'endSessions', sessionIds: [5 as SessionId], reason: 'closed' } as const;

function command(correlationId: number): ForwardedCommand {
  return { correlationId, requestId: '', ...encodeLeaderCommand(ask) };
}

/** A listener whose requests end when the test allows it, and a minimal stream to it. */
async function opened(isMember: () => boolean = () => true) {
  const time = new VirtualTime();
  const rpc = createMemoryRpc({ timers: time.timers });
  const begun: ((result: Result) => void)[] = [];
  let heard: (() => void) | undefined;
  const registration = forwardServer({
    clock: time.clock,
    timers: time.timers,
    logger: silentLogger,
    clusterId: 'c',
    nodeId: 1,
    isMember,
    leads: () => true,
    runAsLeader: () => new Promise((resolve) => void begun.push(resolve)),
    keepAliveAll: (ids) =>
      new Promise((resolve) => {
        heard = () => resolve(ids.map(() => 'alive'));
      }),
  });
  const listener = await rpc.listen({ ...endpoint, ...listening, healthAndReflection: false }, [registration]);
  const reported: (ForwardResponse | 'ended' | RpcError)[] = [];
  const stream = rpc.channel({ ...endpoint, messageBytesMax: 10_000_000 }).open(metadataPeersService.forward, {
    message: (response) => void reported.push(response),
    drained: () => undefined,
    ended: () => void reported.push('ended'),
    failed: (error) => void reported.push(error),
  });
  stream.write({ hello, commands: [], signs: [] });
  await time.runUntil(() => reported.length === 1);
  const write = (request: Partial<ForwardRequest>): unknown => stream.write({ commands: [], signs: [], ...request });
  return { time, listener, begun, reported, write, hear: () => heard?.() };
}

test('the leader ends a stream normally only after the responses to all started commands, so the others can be sent again', async () => {
  const { time, listener, begun, reported, write } = await opened();
  write({ commands: [command(1), command(2)] });
  await time.runUntil(() => begun.length === 2);
  const closed = listener.close(60_000);
  await time.advance(1_000);
  const early = [...reported];
  for (const end of begun) end(done);
  await time.settle(closed);

  expect(early).toHaveLength(1);
  const ends = reported.flatMap((one) => (typeof one === 'object' && 'ends' in one ? one.ends : []));
  expect(ends.map(({ correlationId }) => correlationId)).toEqual([1, 2]);
  expect(reported.at(-1)).toBe('ended');
});

test('a removed node responds to started commands, accepts no new ones, and ends the stream normally', async () => {
  let isMember = true;
  const { time, begun, reported, write } = await opened(() => isMember);
  write({ commands: [command(1)] });
  await time.runUntil(() => begun.length === 1);
  isMember = false;
  write({ commands: [command(2)], signs: [{ correlationId: 9, sessionIds: [5] }] });
  await time.advance(10);
  const early = [...reported];
  for (const end of begun) end(done);
  await time.advance(10);

  expect([early.length, begun.length]).toEqual([1, 1]);
  expect(reported.slice(1)).toMatchObject([{ ends: [{ correlationId: 1 }], signs: [] }, 'ended']);
});

test('keep-alives also get a response before the end of the stream', async () => {
  const { time, listener, reported, write, hear } = await opened();
  write({ signs: [{ correlationId: 9, sessionIds: [5] }] });
  await time.advance(10);
  const closed = listener.close(60_000);
  await time.advance(1_000);
  hear();
  await time.settle(closed);

  expect(reported.slice(1)).toMatchObject([{ signs: [{ correlationId: 9, notLeader: false, gone: [] }] }, 'ended']);
});

test('a stream with too many commands in flight is not read until some have ended', async () => {
  const { time, begun, write } = await opened();
  for (let id = 1; id <= forwardsPerStreamMax + 500; id += 1) write({ commands: [command(id)] });
  await time.advance(1_000);
  const first = begun.length;
  for (const end of begun.splice(0)) end(done);
  await time.advance(1_000);

  expect(first).toBe(forwardsPerStreamMax);
  expect(begun).toHaveLength(500);
});

test('a leader that accepts commands but stops responding is abandoned, and the result of its commands is unknown', async () => {
  const time = new VirtualTime();
  const rpc = createMemoryRpc({ timers: time.timers });
  const silent = serve(metadataPeersService.forward, (stream) => ({
    message: ({ hello: greeting }: ForwardRequest) => {
      if (greeting !== undefined) stream.write({ welcome: { clusterId: 'c', nodeId: 1 }, ends: [], signs: [] });
    },
    drained: () => undefined,
    ended: () => undefined,
    failed: () => undefined,
    closing: () => stream.end(),
  }));
  await rpc.listen({ ...endpoint, ...listening, healthAndReflection: false }, [silent]);
  const ends: Result[] = [];
  let over: readonly LeaderRequest[] | undefined;
  const request = (number: number): LeaderRequest => ({
    command: ask,
    requestId: undefined,
    number,
    untilMs: 0,
    wire: undefined,
    bytes: 0,
    settle: () => undefined,
  });
  const link: LeaderLink = new LeaderLink({
    channel: rpc.channel({ ...endpoint, messageBytesMax: 10_000_000 }),
    timers: time.timers,
    hello,
    pingLimit: new PingLimit(),
    opened: () => link.send(request(1)),
    ended: (_, result) => void ends.push(result),
    closed: (_, untouched) => {
      over = untouched;
    },
  });
  await time.advance(leaderPingMs * (leaderPingsMissedMax + 1) + 100);

  expect(over).toEqual([]);
  expect(ends).toMatchObject([{ kind: 'unknown' }]);
});
