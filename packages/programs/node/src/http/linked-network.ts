/** The network of the SDKs in the process of the HTTP routes. Its calls go through the node (`call-relay.ts`). */
import { type RpcChannel, RpcError, type RpcNetwork, type RpcStream, type RpcStreamHandler } from '@ottla/base';
import type { Caller } from '@ottla/broker';
import { unaryCall } from '@ottla/rpc';
import { decoding, encoding } from './coded-streams.ts';
import { linkCallWindowBytes } from './limits.ts';
import type { Link } from './link.ts';
import type { CallHead, NodeFunctions, RoutesFunctions } from './link-functions.ts';

interface ClientCall {
  readonly channel: RpcChannel;
  readonly handler: RpcStreamHandler<Uint8Array>;
  /** The events that wait because the stream is paused. Each one checks that the call is still open. */
  readonly arrived: (() => void)[];
  isPaused: boolean;
}

export class LinkedNetwork {
  readonly #openCalls = new Map<number, ClientCall>();
  readonly #link: Link<NodeFunctions>;
  #lastId = 0;

  readonly functions: Pick<RoutesFunctions, 'callMessage' | 'callEnded'> = {
    callMessage: (id, bytes) =>
      new Promise((resolve) => {
        this.#enqueueEvent(id, () => {
          resolve();
          this.#openCalls.get(id)?.handler.message(new Uint8Array(bytes));
        });
      }),
    callEnded: (id, failure) =>
      this.#enqueueEvent(id, () => {
        const handler = this.#forget(id)?.handler;
        if (failure === undefined) handler?.ended();
        else handler?.failed(new RpcError(failure.code, failure.message, failure));
      }),
  };

  constructor(link: Link<NodeFunctions>) {
    this.#link = link;
  }

  /** A network whose calls reach the nodes as this caller. */
  of(caller: Caller): RpcNetwork {
    return {
      listen: () => Promise.reject(new RpcError('unimplemented', 'a client does not listen')),
      channel: ({ host, port }) => this.#channelOf(caller, { host, port }),
    };
  }

  #channelOf(caller: Caller, address: CallHead['address']): RpcChannel {
    const channel: RpcChannel = {
      unary: (method, request, options = {}) => unaryCall(channel, method, request, options),
      open: (method, handler, { metadata = [], deadlineMs } = {}) => {
        const id = ++this.#lastId;
        const ofBytes = decoding(handler, method.response, () => this.#abort(id));
        const call: ClientCall = { channel, handler: ofBytes, arrived: [], isPaused: false };
        this.#openCalls.set(id, call);
        this.#link.tell('openCall', id, { caller, address, path: method.path, metadata: [...metadata], deadlineMs });
        return encoding(this.#streamOf(id, call), method.request);
      },
      close: () => {
        for (const [id, call] of this.#openCalls) {
          if (call.channel !== channel) continue;
          setImmediate(() => this.#abort(id)?.handler.failed(new RpcError('unavailable', 'The channel was closed.')));
        }
      },
    };
    return channel;
  }

  #streamOf(id: number, call: ClientCall): RpcStream<Uint8Array> {
    let unacknowledgedBytes = 0;
    return {
      write: (bytes) => {
        const { length } = bytes;
        const onAcknowledged = (): void => {
          const wasFull = unacknowledgedBytes >= linkCallWindowBytes;
          unacknowledgedBytes -= length;
          if (wasFull && unacknowledgedBytes < linkCallWindowBytes) this.#openCalls.get(id)?.handler.drained();
        };
        unacknowledgedBytes += length;
        this.#link.ask('writeCall', id, bytes).then(onAcknowledged, onAcknowledged);
        return unacknowledgedBytes < linkCallWindowBytes;
      },
      pause: () => {
        call.isPaused = true;
      },
      resume: () => {
        call.isPaused = false;
        setImmediate(deliver, call);
      },
      end: () => this.#link.tell('endCall', id),
      abort: () => void this.#abort(id),
    };
  }

  #enqueueEvent(id: number, event: () => void): void {
    const call = this.#openCalls.get(id);
    if (call === undefined) event();
    else {
      call.arrived.push(event);
      deliver(call);
    }
  }

  #abort(id: number): ClientCall | undefined {
    if (this.#openCalls.has(id)) this.#link.tell('abortCall', id);
    return this.#forget(id);
  }

  #forget(id: number): ClientCall | undefined {
    const call = this.#openCalls.get(id);
    this.#openCalls.delete(id);
    for (const event of call?.arrived.splice(0) ?? []) event();
    return call;
  }
}

function deliver(call: ClientCall): void {
  while (!call.isPaused && call.arrived.length > 0) call.arrived.shift()?.();
}
