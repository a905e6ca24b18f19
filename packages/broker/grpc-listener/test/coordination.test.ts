/**
 * The gRPC API of coordination: every request gets a response with its id, also an invalid one. A slow or failed client
 * does not affect the others.
 */
import { ErrorCode } from '@ottla/base';
import { type GrpcRig, openStream, startGrpcRig } from '@ottla/broker/testing';
import { type CallRequest, type CallResponse, coordinationService, KeyComparison, KeyEventKind } from '@ottla/rpc';
import { describe, expect, test } from 'vitest';
import {
  coordinationCallsInFlightMax,
  coordinationCallsPerMessageMax,
  coordinationLongReadsMax,
  watchPartsMax,
} from '../src/limits.ts';

type Ask = NonNullable<CallRequest['ask']>;

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

const put = (path: string, value = 'v', sessionId = 0): Ask => ({
  kind: 'transaction',
  value: {
    conditions: [],
    operations: [{ operation: { kind: 'put', value: { path, value: bytes(value), sessionId, sequential: false } } }],
    otherwise: [],
  },
});

const get = (path: string): Ask => ({ kind: 'get', value: { path, stale: false } });

/** Counts the reads of the metadata from now on. */
function countedReads(metadata: GrpcRig['node']['metadata']): () => number {
  const caughtUp = metadata.caughtUp.bind(metadata);
  let count = 0;
  metadata.caughtUp = () => {
    count += 1;
    return caughtUp();
  };
  return () => count;
}

/** A stream with requests numbered from 1. */
function callOn({ channel, node }: GrpcRig) {
  const { stream, responses: packs, outcomes } = openStream(channel, coordinationService.call);
  const responses = (): CallResponse[] => packs.flatMap(({ responses }) => responses);
  let last = 0;
  const send = (ask: Ask | undefined, requestId = ''): number => {
    last += 1;
    stream.write({ requests: [{ correlationId: last, requestId, ask }] });
    return last;
  };
  const responseTo = (id: number): CallResponse | undefined =>
    responses().find(({ correlationId }) => correlationId === id);
  const ask = async (wanted: Ask | undefined, requestId = ''): Promise<CallResponse> => {
    const id = send(wanted, requestId);
    await node.time.runUntil(() => responseTo(id) !== undefined || outcomes.length > 0, 60_000);
    return responseTo(id)!;
  };
  return { stream, packs, responses, outcomes, send, ask };
}

async function openSession(call: ReturnType<typeof callOn>, timeoutMs = 10_000): Promise<number> {
  const { answer: result } = await call.ask({ kind: 'openSession', value: { timeoutMs, owner: 'test' } });
  if (result?.kind !== 'sessionOpened') throw new Error('no session was opened');
  return result.value.sessionId;
}

const campaign = (sessionId: number, immediate = false): Ask => ({
  kind: 'campaign',
  value: { election: { name: 'e', lock: false }, sessionId, value: bytes('me'), immediate },
});

describe('a coordination stream', () => {
  test('writes, reads, lists and deletes keys, and returns their previous versions', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);

    const first = await call.ask(put('/a/1', 'one'));
    const second = await call.ask(put('/a/1', 'two'));
    await call.ask(put('/a/2', 'other'));
    const read = await call.ask(get('/a/1'));
    const list = await call.ask({
      kind: 'list',
      value: { prefix: '/a/', after: '', limit: 1, stale: false, keysOnly: false },
    });
    const rest = await call.ask({
      kind: 'list',
      value: { prefix: '/a/', after: '/a/1', limit: 0, stale: false, keysOnly: false },
    });

    expect(first.answer).toMatchObject({ kind: 'transaction', value: { held: true, results: [{ path: '/a/1' }] } });
    expect(second.answer).toMatchObject({ value: { results: [{ key: { version: 2 }, previous: { version: 1 } }] } });
    expect(read.answer).toMatchObject({
      kind: 'get',
      value: { key: { path: '/a/1', value: bytes('two'), version: 2 } },
    });
    expect(list.answer).toMatchObject({ kind: 'list', value: { keys: [{ path: '/a/1' }], more: true } });
    expect(rest.answer).toMatchObject({ kind: 'list', value: { keys: [{ path: '/a/2' }], more: false } });
    await rig.node.stop();
  });

  test('does not let a client use, extend or close the session of a broker, or use the owner name of a broker', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    const [session] = [...rig.node.metadata.image().coordination.sessions.keys()];
    const sessionId: number = session!;

    const requested: readonly Ask[] = [
      { kind: 'closeSession', value: { sessionId } },
      { kind: 'keepAlive', value: { sessionId } },
      campaign(sessionId),
    ];
    for (const ask of requested) expect((await call.ask(ask)).error?.code).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    const forged = await call.ask({ kind: 'openSession', value: { owner: 'broker 1 directory x', timeoutMs: 5_000 } });

    expect(forged.error?.code).toBe(ErrorCode.INVALID_REQUEST);
    expect(rig.node.broker.ready).toBe(true);
    await rig.node.stop();
  });

  test('runs the other operations if a condition is false', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    await call.ask(put('/a', 'x'));

    const { answer: result } = await call.ask({
      kind: 'transaction',
      value: {
        conditions: [{ path: '/a', comparison: KeyComparison.equal, subject: { kind: 'value', value: bytes('y') } }],
        operations: [{ operation: { kind: 'delete', value: { path: '/a' } } }],
        otherwise: [{ operation: { kind: 'get', value: { path: '/a' } } }],
      },
    });

    expect(result).toMatchObject({ value: { held: false, results: [{ key: { value: bytes('x') } }] } });
    await rig.node.stop();
  });

  const noOperation: Ask = {
    kind: 'transaction',
    value: { conditions: [], operations: [{ operation: undefined }], otherwise: [] },
  };
  const noSubject: Ask = {
    kind: 'transaction',
    value: {
      conditions: [{ path: '/a', comparison: KeyComparison.equal, subject: undefined }],
      operations: [],
      otherwise: [],
    },
  };
  const greaterValue: Ask = {
    kind: 'transaction',
    value: {
      conditions: [{ path: '/a', comparison: KeyComparison.greater, subject: { kind: 'value', value: bytes('') } }],
      operations: [],
      otherwise: [],
    },
  };
  const noElection: Ask = { kind: 'election', value: { election: undefined, limit: 0, stale: false } };

  test.each<[string, Ask | undefined]>([
    ['without a command', undefined],
    ['with an empty operation', noOperation],
    ['with a condition without subject', noSubject],
    ['that compares values by order', greaterValue],
    ['without an election', noElection],
    ['with an invalid path', put('no-slash')],
  ])('returns an error for a request %s, and continues', async (_, bad) => {
    const rig = await startGrpcRig();
    const call = callOn(rig);

    const refused = await call.ask(bad);
    const next = await call.ask(get('/a'));

    expect(refused.error?.code).toBe(ErrorCode.INVALID_REQUEST);
    expect(next).toMatchObject({ error: undefined, answer: { kind: 'get' } });
    expect(call.outcomes).toEqual([]);
    expect(rig.node.logger.events.filter(({ event }) => event === 'grpc.call.failed')).toEqual([]);
    await rig.node.stop();
  });

  test('returns an error for a keep-alive, a campaign and an ephemeral key of a session that has ended', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);

    const codes = [];
    for (const ask of [{ kind: 'keepAlive', value: { sessionId: 77 } } as const, campaign(77), put('/a', 'v', 77)])
      codes.push((await call.ask(ask)).error?.code);

    expect(codes).toEqual([
      ErrorCode.FENCED_MEMBER_EPOCH,
      ErrorCode.FENCED_MEMBER_EPOCH,
      ErrorCode.FENCED_MEMBER_EPOCH,
    ]);
    await rig.node.stop();
  });

  test('makes a change once if its request id is used twice', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);

    const first = await call.ask(put('/a', 'x'), 'name-1');
    const again = await call.ask(put('/a', 'x'), 'name-1');
    const read = await call.ask(get('/a'));

    expect(again.answer).toEqual(first.answer);
    expect(read.answer).toMatchObject({ value: { key: { version: 1 } } });
    await rig.node.stop();
  });

  test('transfers leadership with a larger fencing token, also after the leader has lost its session', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    const leader = await openSession(call, 2_000);
    const successor = await openSession(call, 60_000);

    const won = await call.ask(campaign(leader));
    const waits = await call.ask(campaign(successor));
    const refused = await call.ask(campaign(await openSession(call), true));
    await rig.node.time.advance(3_000);
    const state = await call.ask({
      kind: 'election',
      value: { election: { name: 'e', lock: false }, limit: 10, stale: false },
    });

    if (won.answer?.kind !== 'campaign' || state.answer?.kind !== 'election') throw new Error('no result');
    expect(waits.answer).toMatchObject({ value: { token: 0, ahead: 1, leader: { sessionId: leader } } });
    expect(refused.error?.code).toBe(ErrorCode.DUPLICATE_RESOURCE);
    expect(state.answer.value.candidates).toMatchObject([{ sessionId: successor }]);
    expect(state.answer.value.candidates[0]!.token).toBeGreaterThan(won.answer.value.token);
    await rig.node.stop();
  });

  test('creates only a few large responses while its client does not read, however many it requested', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    for (let at = 0; at < 4; at += 1) await call.ask(put(`/k/${at}`, 'x'.repeat(250_000)));
    const reads = countedReads(rig.node.metadata);
    const list: Ask = { kind: 'list', value: { prefix: '/k/', after: '', limit: 0, stale: false, keysOnly: false } };
    const requested = Array.from({ length: 60 }, (_, at) => at + 1_000);
    call.stream.pause();
    call.stream.write({ requests: requested.map((correlationId) => ({ correlationId, requestId: '', ask: list })) });
    await rig.node.time.advance(5_000);
    const whilePaused = reads();
    call.stream.resume();
    await rig.node.time.runUntil(() => call.responses().length === 64, 60_000);

    expect(whilePaused).toBeGreaterThan(0);
    expect(whilePaused).toBeLessThanOrEqual(2 * coordinationLongReadsMax);
    expect(
      call
        .responses()
        .slice(4)
        .map(({ correlationId }) => correlationId),
    ).toEqual(requested);
    await rig.node.stop();
  });

  test('keeps pending requests in memory, but not their responses, while its client does not read', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    const { requestMemory } = rig.node.broker.admission;
    await call.ask(put('/k', 'x'.repeat(250_000)));
    const get: Ask = { kind: 'get', value: { path: '/k', stale: false } };
    call.stream.pause();
    for (let at = 0; at < 60; at += 1) call.send(get);
    await rig.node.time.advance(5_000);
    const whilePaused = requestMemory.usedBytes;
    call.stream.resume();
    await rig.node.time.runUntil(() => call.responses().length === 61, 60_000);

    // All but the first few still count as in flight, because their responses do not exist yet.
    expect(whilePaused).toBeGreaterThan(40 * 200);
    expect(requestMemory.usedBytes).toBe(0);
    expect(call.responses().filter(({ error }) => error !== undefined)).toEqual([]);
    await rig.node.stop();
  });

  test('is not read at the limit of requests in flight, and all requests get a response in the end', async () => {
    const rig = await startGrpcRig({ syncMs: 50 });
    const call = callOn(rig);
    const count = coordinationCallsInFlightMax + 500;
    const { requestMemory } = rig.node.broker.admission;

    for (let at = 0; at < count; at += 1) call.send(put(`/k/${at}`));
    let most = 0;
    await rig.node.time.runUntil(() => {
      most = Math.max(most, requestMemory.usedBytes);
      return call.responses().length === count;
    }, 60_000);

    expect(call.responses().filter(({ error }) => error !== undefined)).toEqual([]);
    expect(call.responses()).toHaveLength(count);
    expect(most).toBeGreaterThan(0);
    expect(most).toBeLessThan((coordinationCallsInFlightMax + 1) * 400);
    expect(requestMemory.usedBytes).toBe(0);
    await rig.node.stop();
  });

  test('starts the requests of a message in their order, and sends responses that are ready at the same time together', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    const requests = ['a', 'b', 'c'].map((value, at) => ({
      correlationId: at + 1,
      requestId: '',
      ask: put('/k', value),
    }));

    call.stream.write({ requests });
    await rig.node.time.runUntil(() => call.responses().length === 3, 1_000);

    expect(call.packs).toHaveLength(1);
    expect(new TextDecoder().decode(rig.node.metadata.image().coordination.keys.get('/k')?.value)).toBe('c');
    await rig.node.stop();
  });

  test('starts none of the requests of a message that has too many', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    const count = coordinationCallsPerMessageMax + 1;
    const requests = Array.from({ length: count }, (_, at) => ({ correlationId: at, requestId: '', ask: put('/k') }));

    call.stream.write({ requests });
    await rig.node.time.runUntil(() => call.outcomes.length > 0, 1_000);

    expect(call.outcomes).toEqual(['invalidArgument']);
    expect(rig.node.metadata.image().coordination.keys.get('/k')).toBeUndefined();
    expect(rig.node.broker.admission.requestMemory.usedBytes).toBe(0);
    await rig.node.stop();
  });

  test('ends after all responses when the node stops, and later requests are not started', async () => {
    const rig = await startGrpcRig({ syncMs: 50 });
    const call = callOn(rig);
    const before = call.send(put('/before'));
    await rig.node.time.runUntil(() => rig.node.broker.admission.requestMemory.usedBytes > 0);

    const closed = rig.listener.close(10_000);
    call.send(put('/late'));
    await rig.node.settle(closed);

    expect(call.responses().map(({ correlationId }) => correlationId)).toEqual([before]);
    expect(call.outcomes).toEqual(['ended']);
    expect(rig.node.metadata.image().coordination.keys.get('/late')).toBeUndefined();
    expect(rig.node.broker.admission.requestMemory.usedBytes).toBe(0);
    await rig.node.stop();
  });

  test('releases its memory when its client disappears', async () => {
    const rig = await startGrpcRig({ syncMs: 50 });
    const call = callOn(rig);
    call.send(put('/a'));
    await rig.node.time.runUntil(() => rig.node.broker.admission.requestMemory.usedBytes > 0);

    rig.channel.close();
    await rig.node.time.advance(1_000);

    expect(rig.node.broker.admission.requestMemory.usedBytes).toBe(0);
    await rig.node.stop();
  });
});

describe('a watch', () => {
  const watchOn = ({ channel }: GrpcRig, prefixes: string[], afterRevision = 0) => {
    const watch = openStream(channel, coordinationService.watch);
    watch.stream.write({ prefixes, elections: [], afterRevision });
    return watch;
  };

  test('returns the current state and then each change, with expired keys marked as expired', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    await call.ask(put('/a/old'));
    await call.ask(put('/b'));
    const { responses } = watchOn(rig, ['/a/']);
    await rig.node.time.runUntil(() => responses.length > 0, 1_000);

    await call.ask(put('/a/mine', 'v', await openSession(call, 1_000)));
    await rig.node.time.advance(2_000);

    const reported = responses.map(({ restarted, keys }) => [restarted, keys.map(({ kind, path }) => [kind, path])]);
    expect(reported).toEqual([
      [true, [[KeyEventKind.put, '/a/old']]],
      [false, [[KeyEventKind.put, '/a/mine']]],
      [false, [[KeyEventKind.expired, '/a/mine']]],
    ]);
    await rig.node.stop();
  });

  test('resumes after a revision without repeated events', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    await call.ask(put('/a/1'));
    const { answer: result } = await call.ask(put('/a/2'));
    await call.ask(put('/a/3'));

    const { responses } = watchOn(rig, ['/a/'], result?.kind === 'transaction' ? result.value.revision : -1);
    await rig.node.time.runUntil(() => responses.length > 0, 1_000);

    expect(responses).toMatchObject([{ restarted: false, keys: [{ path: '/a/3' }] }]);
    await rig.node.stop();
  });

  test('delivers all events in order to a client that did not read for some time', async () => {
    const rig = await startGrpcRig();
    const call = callOn(rig);
    const watch = watchOn(rig, ['/a/']);
    await rig.node.time.runUntil(() => watch.responses.length > 0, 1_000);
    watch.stream.pause();

    const value = 'x'.repeat(100_000);
    for (let at = 0; at < 60; at += 1) await call.ask(put(`/a/${at}`, value));
    const reportedWhilePaused = watch.responses.length;
    watch.stream.resume();
    await rig.node.time.advance(1_000);

    expect(reportedWhilePaused).toBe(1);
    expect(watch.responses.slice(1).flatMap(({ keys }) => keys.map(({ path }) => path))).toEqual(
      Array.from({ length: 60 }, (_, at) => `/a/${at}`),
    );
    await rig.node.stop();
  });

  test.each([
    ['no prefixes', []],
    ['too many prefixes', Array.from({ length: watchPartsMax + 1 }, (_, at) => `/${at}/`)],
  ])('with %s is refused as an invalid request, not as an internal error', async (_, prefixes) => {
    const rig = await startGrpcRig();

    const { outcomes } = watchOn(rig, prefixes);
    await rig.node.time.runUntil(() => outcomes.length > 0, 1_000);

    expect(outcomes).toEqual(['invalidArgument']);
    expect(rig.node.logger.events.filter(({ event }) => event === 'grpc.call.failed')).toEqual([]);
    await rig.node.stop();
  });

  test('ends as unavailable when the node stops, so that the client continues on another node', async () => {
    const rig = await startGrpcRig();
    const { responses, outcomes } = watchOn(rig, ['/']);
    await rig.node.time.runUntil(() => responses.length > 0, 1_000);

    await rig.node.settle(rig.listener.close(10_000));

    expect(outcomes).toEqual(['unavailable']);
    await rig.node.stop();
  });
});
