/** The network of the SDKs in the process of the HTTP routes. Its calls go through the node (`call-relay.ts`). */
import { type RpcChannel, RpcError, type RpcNetwork, type RpcStream, type RpcStreamHandler } from '@ottla/base';
import type { Caller } from '@ottla/broker';
import { Budget } from '@ottla/http';
import { nodeTimers } from '@ottla/platform-node';
import { nodeIdKey, unaryCall } from '@ottla/rpc';
import { linkCallWindowBytes, sameCallsAtOnceMax, slowCallMs } from './limits.ts';
import { decoding, encoding } from './calls-on-behalf.ts';
import type { Link } from './link.ts';
import type { CallHead, NodeFunctions, RoutesFunctions } from './link-functions.ts';

interface ClientCall {
  readonly channel: RpcChannel;
  readonly handler: RpcStreamHandler<Uint8Array>;
  /** What has arrived, and waits because the stream is paused. Each entry checks that the call is open. */
  readonly arrived: (() => void)[];
  isPaused: boolean;
  /** What the call has to tell the node while it waits for its turn. Undefined once it has begun. */
  held: (() => void)[] | undefined;
  endTurn?: () => void;
}

export class LinkedNetwork {
  readonly #open = new Map<number, ClientCall>();
  readonly #link: Link<NodeFunctions>;
  /** By method and node. */
  readonly #turns = new Map<string, Budget>();
  #lastId = 0;

  readonly functions: Pick<RoutesFunctions, 'callMessage' | 'callEnded'> = {
    callMessage: (id, bytes) =>
      new Promise((resolve) => {
        this.#arrive(id, () => {
          resolve();
          this.#open.get(id)?.handler.message(new Uint8Array(bytes));
        });
      }),
    callEnded: (id, failure) =>
      this.#arrive(id, () => {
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
        const call: ClientCall = { channel, handler: ofBytes, arrived: [], isPaused: false, held: [] };
        this.#open.set(id, call);
        const head = { caller, address, path: method.path, metadata: [...metadata], deadlineMs };
        if (method.kind === 'unary') this.#beginInTurn(id, call, head);
        else this.#begin(id, call, head);
        return encoding(this.#streamOf(id, call), method.request);
      },
      close: () => {
        for (const [id, call] of this.#open) {
          if (call.channel !== channel) continue;
          setImmediate(() => this.#abort(id)?.handler.failed(new RpcError('unavailable', 'The channel was closed.')));
        }
      },
    };
    return channel;
  }

  /** A node answers all calls that wait for the metadata leader in one turn of its event loop. So only a few of one kind wait there. */
  #beginInTurn(id: number, call: ClientCall, head: CallHead): void {
    const key = `${head.path} ${new Map(head.metadata).get(nodeIdKey) ?? ''}`;
    const turns = this.#turns.get(key) ?? new Budget(sameCallsAtOnceMax, nodeTimers);
    this.#turns.set(key, turns);
    const turn = async (): Promise<void> => {
      if (!this.#open.has(id)) return;
      const ended = new Promise<void>((resolve) => {
        call.endTurn = resolve;
      });
      const timer = nodeTimers.after(slowCallMs, () => call.endTurn?.());
      this.#begin(id, call, head);
      await ended;
      timer.cancel();
    };
    turns.with(1, turn).catch(() => {
      const error = new RpcError('unavailable', 'too many requests wait for the node', { isUnprocessed: true });
      this.#forget(id)?.handler.failed(error);
    });
  }

  #begin(id: number, call: ClientCall, head: CallHead): void {
    const { held = [] } = call;
    call.held = undefined;
    this.#link.tell('openCall', id, head);
    for (const send of held) send();
  }

  #streamOf(id: number, call: ClientCall): RpcStream<Uint8Array> {
    const whenBegun = (send: () => void): void => (call.held === undefined ? send() : void call.held.push(send));
    let untakenBytes = 0;
    return {
      write: (bytes) => {
        const { length } = bytes;
        const taken = (): void => {
          const wasFull = untakenBytes >= linkCallWindowBytes;
          untakenBytes -= length;
          if (wasFull && untakenBytes < linkCallWindowBytes) this.#open.get(id)?.handler.drained();
        };
        untakenBytes += length;
        whenBegun(() => void this.#link.ask('writeCall', id, bytes).then(taken, taken));
        return untakenBytes < linkCallWindowBytes;
      },
      pause: () => {
        call.isPaused = true;
      },
      resume: () => {
        call.isPaused = false;
        setImmediate(deliver, call);
      },
      end: () => whenBegun(() => this.#link.tell('endCall', id)),
      abort: () => void this.#abort(id),
    };
  }

  #arrive(id: number, event: () => void): void {
    const call = this.#open.get(id);
    if (call === undefined) event();
    else {
      call.arrived.push(event);
      deliver(call);
    }
  }

  #abort(id: number): ClientCall | undefined {
    if (this.#open.has(id)) this.#link.tell('abortCall', id);
    return this.#forget(id);
  }

  #forget(id: number): ClientCall | undefined {
    const call = this.#open.get(id);
    this.#open.delete(id);
    call?.endTurn?.();
    for (const event of call?.arrived.splice(0) ?? []) event();
    return call;
  }
}

function deliver(call: ClientCall): void {
  while (!call.isPaused && call.arrived.length > 0) call.arrived.shift()?.();
}
