/** Requests get their responses in any order, and a failed stream ends all of them as unknown. */

import { type RpcError, RpcError as RpcFailure, type RpcStream, type RpcStreamHandler, serve } from '@ottla/base';
import { logService, type ProduceRequest, type ProduceResponse } from '@ottla/rpc';
import { beforeEach, describe, expect, it } from 'vitest';
import { Channels } from '../../src/connection/channels.ts';
import { RequestStream } from '../../src/index.ts';
import { limitedStreamsMax, sharedInFlightBytesMax } from '../../src/limits.ts';
import { resolveClientOptions } from '../../src/options/options.ts';
import { limits, virtualPlatform } from '../virtual-client.ts';

const platform = virtualPlatform();
const channels = new Channels(platform.rpc, resolveClientOptions({}), platform);
let server: RpcStream<ProduceResponse> | undefined;
let port = 0;
let requested: ProduceRequest[] = [];
let stream: RequestStream<ProduceRequest, ProduceResponse>;

function request(correlationId: number): ProduceRequest {
  return { correlationId, acks: 1, timeoutMs: 1, partitions: [] };
}

/** Sends a request and records its outcome. */
function send(outcomes: string[], name: string, timeoutMs = 60_000): void {
  stream.send(request, timeoutMs, {
    responded: () => outcomes.push(`${name} resolved`),
    failed: (error: RpcError, sent) => outcomes.push(`${name} ${error.code} ${sent ? 'sent' : 'unsent'}`),
  });
}

describe('a request stream', () => {
  beforeEach(async () => {
    requested = [];
    const listener = await platform.rpc.listen({ host: 'n', port: 0, ...limits }, [
      serve(logService.produce, (end) => {
        server = end;
        return {
          message: (m) => requested.push(m),
          drained: () => undefined,
          ended: () => undefined,
          failed: () => undefined,
        };
      }),
    ]);
    port = listener.address.port;
    stream = new RequestStream(channels.streams({ host: 'n', port }, logService.produce), {
      timers: platform.timers,
      clientId: 'c',
    });
  });

  it('returns the response of each request, in any order', async () => {
    const outcomes: string[] = [];
    send(outcomes, 'a');
    send(outcomes, 'b');
    await platform.time.runUntil(() => requested.length === 2);
    for (const { correlationId } of [...requested].reverse()) server?.write({ correlationId, partitions: [] });
    await platform.time.runUntil(() => outcomes.length === 2);
    expect(outcomes).toEqual(['b resolved', 'a resolved']);
    expect(stream.inFlight).toBe(0);
  });

  it('fails all waiting requests when the server ends the stream, and opens another one', async () => {
    const outcomes: string[] = [];
    send(outcomes, 'a');
    await platform.time.runUntil(() => requested.length === 1);
    server?.abort(new RpcFailure('unavailable', 'going away'));
    await platform.time.runUntil(() => outcomes.length === 1);
    send(outcomes, 'b');
    await platform.time.runUntil(() => requested.length === 2);
    server?.write({ correlationId: requested[1]!.correlationId, partitions: [] });
    await platform.time.runUntil(() => outcomes.length === 2);
    expect(outcomes).toEqual(['a unavailable sent', 'b resolved']);
  });

  it('reports the remaining requests as without effect if the server ends the stream only after all started ones', async () => {
    const outcomes: string[] = [];
    const { address } = await platform.rpc.listen({ host: 'm', port: 0, ...limits }, [
      serve(logService.produce, (end) => ({
        message: () => end.end(),
        drained: () => undefined,
        ended: () => undefined,
        failed: () => undefined,
      })),
    ]);
    const options = { timers: platform.timers, clientId: 'c', endsWhenDrained: true };
    stream = new RequestStream(channels.streams(address, logService.produce), options);

    send(outcomes, 'a');
    await platform.time.runUntil(() => outcomes.length === 1);

    expect(outcomes).toEqual(['a unavailable unsent']);
  });

  it('closes the stream when a response is late', async () => {
    const outcomes: string[] = [];
    send(outcomes, 'a', 100);
    send(outcomes, 'b', 60_000);
    await platform.time.runUntil(() => outcomes.length === 2);
    expect(outcomes).toEqual(['a deadlineExceeded sent', 'b deadlineExceeded sent']);
  });

  it('can fail only the late request, while the others continue', async () => {
    const outcomes: string[] = [];
    const options = { timers: platform.timers, clientId: 'c', timesOutAlone: true };
    stream = new RequestStream(channels.streams({ host: 'n', port }, logService.produce), options);

    send(outcomes, 'a', 1);
    send(outcomes, 'b', 60_000);
    await platform.time.runUntil(() => outcomes.length === 1 && requested.length === 2);
    server?.write({ correlationId: requested[1]!.correlationId, partitions: [] });
    await platform.time.runUntil(() => outcomes.length === 2);

    expect(outcomes).toEqual(['a deadlineExceeded sent', 'b resolved']);
  });
});

describe('a request stream with a budget for two requests', () => {
  function limited(applies: 'always' | 'afterBreak') {
    const opened: { handler: RpcStreamHandler<ProduceResponse>; written: (number | 'end')[] }[] = [];
    const ignore = (): void => undefined;
    stream = new RequestStream<ProduceRequest, ProduceResponse>(
      (handler) => {
        const written: (number | 'end')[] = [];
        opened.push({ handler, written });
        const write = ({ correlationId }: ProduceRequest): boolean => written.push(correlationId) > 0;
        return { write, end: () => void written.push('end'), pause: ignore, resume: ignore, abort: ignore };
      },
      { timers: platform.timers, clientId: 'c', timesOutAlone: true, budget: { bytesOf: () => 400_000, applies } },
    );
    return {
      opened,
      written: () => opened.map(({ written }) => written),
      respond: (correlationId: number) => opened.at(-1)?.handler.message({ correlationId, partitions: [] }),
      reset: () => opened.at(-1)?.handler.failed(new RpcFailure('unavailable', 'reset')),
    };
  }

  it('continues in order on a new stream when all responses are in, and held requests count as unsent', () => {
    const { opened, written, respond, reset } = limited('always');
    const outcomes: string[] = [];
    for (const name of 'abcde') send(outcomes, name);

    respond(2);
    expect(written()).toEqual([[1, 2]]);
    respond(1);
    opened[0]?.handler.ended();
    respond(3);
    reset();

    expect(written()).toEqual([
      [1, 2, 'end'],
      [3, 4],
    ]);
    expect(outcomes.slice(2)).toEqual(['c resolved', 'd unavailable sent', 'e unavailable unsent']);
  });

  it('neither sends nor waits for a request that has timed out', async () => {
    const { written } = limited('always');
    const outcomes: string[] = [];
    for (const timeoutMs of [20, 30, 10, 1000]) send(outcomes, String(timeoutMs), timeoutMs);

    await platform.time.runUntil(() => outcomes.length === 3);

    expect(outcomes[0]).toBe('10 deadlineExceeded unsent');
    expect(written()).toEqual([[1, 2, 'end'], [4]]);
  });

  it.each([
    [2, limitedStreamsMax],
    [6, 0],
  ])('after a break with %i responses, replaces %i streams', (responses, replaced) => {
    const { written, respond, reset } = limited('afterBreak');

    for (let id = 1; id <= 3 * limitedStreamsMax; id += 1) {
      send([], '');
      if (id === responses + 1) reset();
      else respond(id);
    }

    expect(written().filter((one) => one.includes('end'))).toHaveLength(replaced);
  });
});

it('becomes an upload when many bytes are in flight, keeps the order of its requests, and returns if no upload works', () => {
  const events: (number | string)[] = [];
  const ignore = (): void => undefined;
  let current: RpcStreamHandler<ProduceResponse> | undefined;
  const respond = (correlationId: number): void => current?.message({ correlationId, partitions: [] });
  const budget = { bytesOf: () => sharedInFlightBytesMax / 2, applies: 'afterBreak', mayUpload: true } as const;
  stream = new RequestStream<ProduceRequest, ProduceResponse>(
    (handler, { isUpload }) => {
      current = handler;
      events.push(isUpload === true ? 'upload' : 'shared');
      const write = ({ correlationId }: ProduceRequest): boolean => events.push(correlationId) > 0;
      return { write, end: () => void events.push('end'), pause: ignore, resume: ignore, abort: ignore };
    },
    { timers: platform.timers, clientId: 'c', budget },
  );

  send([], 'a');
  respond(1);
  for (const name of 'bcde') send([], name);
  respond(2);
  expect(events.splice(0)).toEqual(['shared', 1, 2, 3]);
  respond(3);
  respond(4);
  current?.failed(new RpcFailure('unavailable', 'reset'));
  send([], 'f');
  expect(events.splice(0)).toEqual(['end', 'upload', 4, 5, 'upload', 6]);
  current?.failed(new RpcFailure('unavailable', 'refused'));
  for (const name of 'ghi') send([], name);

  expect(events).toEqual(['shared', 7, 8, 9]);
});
