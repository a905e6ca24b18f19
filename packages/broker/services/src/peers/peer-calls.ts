import { type BrokerId, messageOf, type RpcChannel, type RpcMethod, type RpcNetwork, ThrottledLog } from '@ottla/base';
import type { MetadataAccess } from '@ottla/metadata-core';
import type { Deadline, Deadlines } from '@ottla/partitions';
import { type CarryResponse, PackWriter, type PeerCall, peerCallsService } from '@ottla/rpc';
import { peerCallMessageBytesMax, peerCallMsMax, peerCallsMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import type { PeerCallServer } from './peer-call-server.ts';

export interface PeerCallsContext extends ServiceContext<'nodeId' | 'clock' | 'timers' | 'logger'> {
  readonly metadata: Pick<MetadataAccess, 'image'>;
  /** Without it, the broker can call only itself. */
  readonly rpc: Pick<RpcNetwork, 'channel'> | undefined;
  readonly server: PeerCallServer;
  readonly deadlines: Deadlines;
}

interface PendingCall extends Deadline {
  readonly finish: (response: Uint8Array | undefined) => void;
}

interface Link {
  readonly to: BrokerId;
  readonly channel: RpcChannel;
  readonly calls: PackWriter<PeerCall>;
  readonly pending: Map<number, PendingCall>;
  /** The number of messages that have arrived. If it stays the same until a call times out, the stream counts as dead. */
  received: number;
}

/**
 * Calls methods of brokers on their peer port. All calls to one broker share a stream, and those of one event loop turn share a
 * message. The first call opens the stream, and the first one after a failure opens it again.
 */
export class PeerCalls {
  readonly #context: PeerCallsContext;
  readonly #links = new Map<BrokerId, Link>();
  readonly #problems: ThrottledLog;
  /** The last id that was given to a call or a stream. */
  #lastId = 0;
  #isClosed = false;

  constructor(context: PeerCallsContext) {
    this.#context = context;
    this.#problems = new ThrottledLog(context.logger, context.clock);
  }

  /** The response; undefined if there is none in time. The call may have had its effect then. Never rejects. */
  async call<Request, Response>(
    to: BrokerId,
    method: RpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response | undefined> {
    if (to === this.#context.nodeId) return this.#context.server.callHere(method, request);
    try {
      const link = this.#links.get(to) ?? this.#open(to);
      if (link === undefined || link.pending.size >= peerCallsMax) return undefined;
      const response = await this.#send(link, method.path, method.request.encode(request));
      return response && method.response.decode(response);
    } catch (error) {
      this.#report(to, messageOf(error));
      return undefined;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const link of this.#links.values()) this.#drop(link);
  }

  #send(link: Link, path: string, request: Uint8Array): Promise<Uint8Array | undefined> {
    const { clock, deadlines } = this.#context;
    this.#lastId += 1;
    const id = this.#lastId;
    const { received } = link;
    return new Promise((resolve) => {
      const call: PendingCall = {
        atMs: clock.monotonicMs() + peerCallMsMax,
        heapIndex: -1,
        finish: (response) => {
          link.pending.delete(id);
          deadlines.remove(call);
          resolve(response);
        },
        expire: () => {
          call.finish(undefined);
          // Close the stream if nothing has arrived on it since this call, so that later calls use a new one.
          if (link.received === received) this.#fail(link, `no response within ${peerCallMsMax} ms`);
        },
      };
      link.pending.set(id, call);
      deadlines.add(call);
      link.calls.add({ id, path, request });
    });
  }

  #open(to: BrokerId): Link | undefined {
    const { nodeId, metadata, rpc, timers } = this.#context;
    const { brokers, cluster } = metadata.image();
    const endpoint = brokers.get(to)?.endpoints.find(({ name }) => name === 'peer');
    const own = brokers.get(nodeId);
    if (this.#isClosed || rpc === undefined || endpoint === undefined || own === undefined) return undefined;
    const channel = rpc.channel({ host: endpoint.host, port: endpoint.port, messageBytesMax: peerCallMessageBytesMax });
    const stream = channel.open(peerCallsService.carry, {
      message: (pack) => receive(link, pack),
      drained: () => undefined,
      ended: () => this.#drop(link),
      failed: (error) => this.#fail(link, error.message),
    });
    const calls = new PackWriter<PeerCall>({
      timers,
      write: (items) => void stream.write({ streamNumber: 0, calls: items }),
      bytesOf: ({ path, request }) => path.length + request.length,
      failed: (error) => this.#fail(link, messageOf(error)),
    });
    const link: Link = { to, channel, calls, pending: new Map(), received: 0 };
    this.#links.set(to, link);
    this.#lastId += 1;
    const hello = { clusterId: cluster.clusterId, from: nodeId, fromEpoch: own.epoch, to };
    stream.write({ hello, streamNumber: this.#lastId, calls: [] });
    return link;
  }

  #fail(link: Link, reason: string): void {
    if (this.#links.get(link.to) === link && link.pending.size > 0) this.#report(link.to, reason);
    this.#drop(link);
  }

  #report(to: BrokerId, reason: string): void {
    this.#problems.warn(String(to), 'peer.call.failed', { to, reason });
  }

  #drop(link: Link): void {
    if (this.#links.get(link.to) !== link) return;
    this.#links.delete(link.to);
    link.calls.drop();
    link.channel.close();
    for (const call of link.pending.values()) call.finish(undefined);
  }
}

function receive(link: Link, { results }: CarryResponse): void {
  link.received += 1;
  for (const { id, response } of results) link.pending.get(id)?.finish(response);
}
