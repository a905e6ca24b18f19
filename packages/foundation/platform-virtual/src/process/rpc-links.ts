/**
 * gRPC between the hosts of a cluster in one process, over any RPC network. Like TCP, a link delivers all messages in
 * order. A stalled direction holds them back until it is healed, or until the client has heard nothing for too long and
 * gives the connection up. A cut breaks all calls between two hosts. Clients outside of the cluster are not affected.
 */
import {
  type RpcCallOptions,
  type RpcChannel,
  type RpcChannelOptions,
  RpcError,
  type RpcListener,
  type RpcMethod,
  type RpcNetwork,
  type RpcRegistration,
  type RpcStream,
  type Timer,
  type Timers,
} from '@ottla/base';
import type { LinkFaults } from '../network/link-faults.ts';
import type { Life } from './life.ts';
import { type CallRoute, LinkedCall, servedCall } from './linked-call.ts';
import type { ProcessRpc } from './living-ports.ts';

/** Sends one request through a channel's streams: `unaryCall` of `@ottla/rpc`, whose tests use this package. */
export type UnaryCall = <Request, Response>(
  channel: Pick<RpcChannel, 'open'>,
  method: RpcMethod<Request, Response>,
  request: Request,
  options: RpcCallOptions,
) => Promise<Response>;

export interface RpcLinksOptions {
  /** The network without delays and faults. `of` can replace it for a process. */
  readonly rpc: RpcNetwork;
  readonly unaryCall: UnaryCall;
  readonly timers: Timers;
  readonly nowMs: () => number;
  readonly faults: LinkFaults;
  /** The delay of each message. Without it, messages arrive as soon as the network delivers them. */
  readonly delayMs?: (from: string, to: string) => number;
  /** The name of the host that listens at an address. Default: the host in the address. */
  readonly hostAt?: (address: Pick<RpcChannelOptions, 'host' | 'port'>) => string;
}

/** The metadata of a call that contains the host of the client. */
const hostKey = 'from-host';

/** Milliseconds without any data after which a client gives a connection up if it has no limit of its own. */
const silenceMsDefault = 40_000;

export class RpcLinks {
  readonly #options: RpcLinksOptions;
  readonly #calls = new Set<LinkedCall>();
  readonly #listeners = new Map<Life, Set<RpcListener>>();
  readonly #channels = new Map<Life, Set<RpcChannel>>();
  /** The time of the last delivery in each direction. */
  readonly #lastDeliveryMs = new Map<string, number>();
  /** Events that a stalled direction holds back. */
  readonly #heldEvents = new Map<string, (() => void)[]>();
  #healCount = 0;

  constructor(options: RpcLinksOptions) {
    this.#options = options;
  }

  /** The network as a process on this host sees it. */
  of(host: string, life: Life, rpc: RpcNetwork = this.#options.rpc): RpcNetwork {
    return {
      listen: async (options, registrations) => {
        const served = registrations.map((registration) => this.#linkedRegistration(registration, host, life));
        const listener = this.#listener(life, await rpc.listen(options, served));
        if (life.ended) await listener.close(0);
        return listener;
      },
      channel: (options) => this.#channel(rpc.channel(options), options, { from: host, life }),
    };
  }

  /** The network for the processes of one machine. */
  ofHost(host: string, rpc?: RpcNetwork): ProcessRpc {
    return { of: (life) => this.of(host, life, rpc), ended: (life) => void this.ended(life) };
  }

  /** The process has died: its connections are reset. Resolves when its ports are free. */
  async ended(life: Life): Promise<void> {
    const closing = [...(this.#listeners.get(life) ?? [])].map((listener) => listener.close(0));
    this.#listeners.delete(life);
    for (const call of [...this.#calls]) if (call.route.life === life) call.break('the client has died');
    for (const channel of this.#channels.get(life) ?? []) channel.close();
    this.#channels.delete(life);
    await Promise.all(closing);
  }

  /** Breaks all calls between two hosts. */
  reset(left: string, right: string): void {
    for (const call of [...this.#calls]) if (joins(call.route, left, right)) call.break('the connection was reset');
  }

  /** A direction was stalled. The clients notice it if it lasts. */
  stalled(): void {
    for (const call of this.#calls) this.#watchSilence(call);
  }

  /** All directions are free again. */
  heal(): void {
    this.#healCount += 1;
    const held = [...this.#heldEvents];
    this.#heldEvents.clear();
    for (const [link, events] of held) {
      const [from = '', to = ''] = link.split(' ');
      for (const event of events) this.send(from, to, event);
    }
  }

  /** Runs an event at the host `to` that was caused at the host `from`. */
  send(from: string, to: string, event: () => void): void {
    const { faults, timers, nowMs, delayMs } = this.#options;
    const link = `${from} ${to}`;
    if (faults.isStalled(from, to)) {
      this.#heldEvents.getOrInsert(link, []).push(event);
      return;
    }
    if (delayMs === undefined) {
      event();
      return;
    }
    const atMs = Math.max(nowMs() + delayMs(from, to), this.#lastDeliveryMs.get(link) ?? 0);
    this.#lastDeliveryMs.set(link, atMs);
    timers.after(atMs - nowMs(), event);
  }

  #listener(life: Life, listener: RpcListener): RpcListener {
    const listeners = this.#listeners.get(life) ?? new Set();
    const own: RpcListener = {
      address: listener.address,
      get connections(): number {
        return listener.connections;
      },
      close: (graceMs) => {
        listeners.delete(own);
        return listener.close(graceMs);
      },
    };
    this.#listeners.set(life, listeners.add(own));
    return own;
  }

  #linkedRegistration(registration: RpcRegistration, to: string, life: Life): RpcRegistration {
    return {
      ...registration,
      handler: (stream, call) => {
        const from = call.metadata.get(hostKey) ?? to;
        const arrive = (event: () => void): void => this.send(from, to, () => life.run(event));
        const { timers } = this.#options;
        return servedCall(stream, { timers, life, arrive }, (own) => registration.handler(own, call));
      },
    };
  }

  #channel(
    channel: RpcChannel,
    options: RpcChannelOptions,
    { from, life }: Pick<CallRoute, 'from' | 'life'>,
  ): RpcChannel {
    const channels = this.#channels.getOrInsertComputed(life, () => new Set());
    channels.add(channel);
    const to = this.#options.hostAt?.(options) ?? options.host;
    const route: CallRoute = { from, to, life, silenceMsMax: options.silenceMsMax ?? silenceMsDefault };
    const open: RpcChannel['open'] = (method, handler, callOptions = {}) => {
      const { timers, faults } = this.#options;
      if (faults.isCut(from, to)) {
        const error = new RpcError('unavailable', 'there is no way to the host');
        return unconnected(timers.after(0, () => life.run(() => handler.failed(error))));
      }
      const call = new LinkedCall(route, {
        timers,
        arrive: (event) => this.send(route.to, from, () => life.run(event)),
        over: () => this.#calls.delete(call),
      });
      this.#calls.add(call);
      const metadata = new Map([...(callOptions.metadata ?? []), [hostKey, from]]);
      const stream = call.open(handler, callOptions.deadlineMs, (own) =>
        channel.open(method, own, { ...callOptions, metadata }),
      );
      this.#watchSilence(call);
      return stream;
    };
    return {
      open,
      unary: (method, request, callOptions) =>
        life.guard(this.#options.unaryCall({ open }, method, request, { deadlineMs: unaryDeadlineMs, ...callOptions })),
      close: () => {
        const open = [...this.#calls].filter((call) => call.route === route);
        this.#options.timers.after(0, () => {
          for (const call of open) call.break('the channel was closed');
        });
        channel.close();
        channels.delete(channel);
      },
    };
  }

  #watchSilence(call: LinkedCall): void {
    const { faults, timers } = this.#options;
    const { from, to, silenceMsMax } = call.route;
    const isSilent = (): boolean => faults.isStalled(from, to) || faults.isStalled(to, from);
    if (!isSilent()) return;
    const heals = this.#healCount;
    timers.after(silenceMsMax, () => {
      if (heals === this.#healCount) call.break(`${to} was silent for ${silenceMsMax} ms`);
    });
  }
}

/** A stream to an unreachable host. It discards all writes. `failure` is the timer that reports the error to the client. */
function unconnected<Message>(failure: Timer): RpcStream<Message> {
  const ignore = (): void => undefined;
  return {
    write: (_, released) => {
      released?.();
      return true;
    },
    pause: ignore,
    resume: ignore,
    end: ignore,
    abort: () => failure.cancel(),
  };
}

const unaryDeadlineMs = 30_000;

function joins({ from, to }: CallRoute, left: string, right: string): boolean {
  return (from === left && to === right) || (from === right && to === left);
}
