/** The gRPC listener of a test node over the in-memory network, in virtual time. */
import {
  BufferPool,
  type Clock,
  type Compression,
  createSameThreadPool,
  type RpcChannel,
  type RpcListener,
  type RpcMethod,
  type RpcRegistration,
  type RpcStream,
  type SecurityProtocol,
  type Timers,
} from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createMemoryRpc } from '@ottla/rpc';
import { createSeededRandomness } from '@ottla/testing';
import { behindListener, grpcListener } from '../../src/index.ts';
import { startTestNode, type TestNode, type TestNodeOptions, testCaller } from './test-node.ts';

const address = { host: 'node', port: 9094, messageBytesMax: 64 * 1024 * 1024 };

export interface GrpcRig {
  readonly node: TestNode;
  readonly channel: RpcChannel;
  readonly listener: RpcListener;
  readonly registrations: readonly RpcRegistration[];
  /** The same, not behind a listener. */
  readonly bare: readonly RpcRegistration[];
  /** Pending timers of the listener: neither fired nor cancelled. */
  readonly liveTimers: ReadonlySet<object>;
}

interface GrpcRigOptions extends TestNodeOptions {
  /** The clock of the listener, if it differs from the node's clock. */
  readonly clock?: Clock;
  /** The compression of the listener's own thread. */
  readonly compression?: Compression;
  readonly securityProtocol?: SecurityProtocol;
}

/** Starts a node with a gRPC listener. */
export async function startGrpcRig(options: GrpcRigOptions = {}): Promise<GrpcRig> {
  const node = await startTestNode(options);
  const { clock, timers } = node.time;
  const { services, admission, metrics } = node.broker;
  const liveTimers = new Set<object>();
  const all = grpcListener({
    services,
    admission,
    metrics,
    metadata: node.metadata,
    version: 'test',
    platform: {
      clock: options.clock ?? clock,
      timers: watched(timers, liveTimers),
      compression: options.compression ?? createNodeCompression(),
      crc32c: nodeCrc32c,
      randomness: createSeededRandomness(1),
      workerPool: createSameThreadPool({ timers, compression: createNodeCompression(), crc32c: nodeCrc32c }),
      logger: node.logger,
      buffers: new BufferPool({ poison: true }),
    },
  });
  const registrations = behindListener(all, undefined, options.securityProtocol ?? 'PLAINTEXT');
  const network = createMemoryRpc({ timers });
  const listener = await network.listen(
    { ...address, streamsPerConnectionMax: 100, connectionsMax: 100, healthAndReflection: false },
    registrations,
  );
  return { node, channel: network.channel(address), listener, registrations, bare: all, liveTimers };
}

/** Sets the default quota of all clients. */
export async function limitEveryClient(node: TestNode, name: string, value: number): Promise<void> {
  const entries = [{ parts: [{ type: 'client-id', name: null }], changes: [{ name, value }] }];
  await node.settle(node.broker.services.quotas.alter(testCaller, { entries, validateOnly: false }));
}

function watched(timers: Timers, live: Set<object>): Timers {
  return {
    ...timers,
    after: (delayMs, fire) => {
      const key = {};
      live.add(key);
      const timer = timers.after(delayMs, () => {
        live.delete(key);
        fire();
      });
      return {
        cancel: () => {
          live.delete(key);
          timer.cancel();
        },
      };
    },
  };
}

/** An open stream that records the received messages. */
export function openStream<Request, Response>(
  channel: RpcChannel,
  method: RpcMethod<Request, Response>,
): { readonly stream: RpcStream<Request>; readonly responses: Response[]; readonly outcomes: string[] } {
  const responses: Response[] = [];
  const outcomes: string[] = [];
  const stream = channel.open(method, {
    message: (response) => void responses.push(response),
    drained: () => undefined,
    ended: () => void outcomes.push('ended'),
    failed: ({ code }) => void outcomes.push(code),
  });
  return { stream, responses, outcomes };
}
