/** The order of calls between brokers. FAULT-98: a call on a stream that was given up does not follow its repetition. */
import type { BrokerId, RpcStream } from '@ottla/base';
import { type CarryResponse, peerTransactionsService } from '@ottla/rpc';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { PeerCallServer } from '../../src/peers/peer-call-server.ts';

const method = peerTransactionsService.writeMarkers;

function setUp() {
  const time = new VirtualTime();
  const server = new PeerCallServer();
  const begun: number[] = [];
  const results: CarryResponse['results'][number][] = [];
  server.attach({ nodeId: 1 as BrokerId, clusterId: () => 'c', timers: time.timers });
  server.handle(method, async ({ producerId }) => ({ codes: [begun.push(producerId)] }));
  const nothing = (): void => undefined;
  const responses: RpcStream<unknown> = {
    write: (pack) => results.push(...(pack as CarryResponse).results) > 0,
    ...{ pause: nothing, resume: nothing, end: nothing, abort: nothing },
  };
  /** Opens a stream, and returns the function that makes a call on it. */
  const open = (streamNumber: number, change: object = {}) => {
    const handler = server.registration.handler(responses, { peer: '', metadata: new Map(), deadlineMs: undefined });
    handler.message({ hello: { clusterId: 'c', from: 2, fromEpoch: 5, to: 1, ...change }, streamNumber, calls: [] });
    return (id: number, path: string = method.path): void => {
      const marker = {
        producerId: id,
        producerEpoch: 0,
        coordinatorEpoch: 0,
        commit: true,
        hasNextEpoch: false,
        partitions: [],
      };
      handler.message({ streamNumber: 0, calls: [{ id, path, request: method.request.encode(marker) }] });
    };
  };
  return { time, open, begun, results };
}

test('only the latest stream of a broker is served, in whatever order the streams arrive', () => {
  const { open, begun } = setUp();
  const first = open(1);
  first(1);

  const third = open(3);
  const second = open(2);
  first(2);
  second(3);
  third(4);
  open(1, { fromEpoch: 6 })(5);
  third(6);

  expect(begun).toEqual([1, 4, 5]);
});

test('a stream for another cluster or node is refused, and an unknown method gets a result without a response', async () => {
  const { time, open, begun, results } = setUp();

  open(1, { clusterId: 'other' })(1);
  open(2, { to: 3 })(2);
  open(3)(3, '/unknown');
  await time.advance(1);

  expect([begun, results]).toEqual([[], [{ id: 3 }]]);
});
