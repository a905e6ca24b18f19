/** A server of the in-memory network. */
import {
  type RpcCallInfo,
  RpcError,
  type RpcListener,
  type RpcRegistration,
  type RpcServerOptions,
  type Timers,
} from '@ottla/base';
import { standardServices } from '../standard/standard-services.ts';
import type { MemoryCall } from './call.ts';

/** listening → closing → closed. */
export class MemoryServer implements RpcListener {
  readonly address: { readonly host: string; readonly port: number };
  readonly messageBytesMax: number;
  readonly streamsPerConnectionMax: number;
  readonly #connectionsMax: number;
  readonly #registrations = new Map<string, RpcRegistration>();
  /** Open calls with the clients that started them. */
  readonly #calls = new Map<MemoryCall<unknown, unknown>, string>();
  /** The number of open calls of each client. */
  readonly #callCountsByPeer = new Map<string, number>();
  readonly #timers: Timers;
  readonly #closing: () => void;
  #onLastCallEnded: (() => void) | undefined;

  /** `closing` is called when the server accepts no new calls any more. */
  constructor(
    timers: Timers,
    options: RpcServerOptions,
    registrations: readonly RpcRegistration[],
    closing: () => void,
  ) {
    this.address = { host: options.host, port: options.port };
    this.messageBytesMax = options.messageBytesMax;
    this.streamsPerConnectionMax = options.streamsPerConnectionMax;
    this.#connectionsMax = options.connectionsMax;
    this.#timers = timers;
    const standard = options.healthAndReflection ? standardServices(registrations, options) : undefined;
    for (const registration of [...registrations, ...(standard?.registrations ?? [])])
      this.#registrations.set(registration.method.path, registration);
    this.#closing = () => {
      closing();
      standard?.closing();
    };
  }

  /** Accepts a call. */
  accept(call: MemoryCall<unknown, unknown>, path: string, info: RpcCallInfo): void {
    const registration = this.#registrations.get(path);
    if (registration === undefined) {
      call.break(new RpcError('unimplemented', `The server does not implement the method ${path}`));
      return;
    }
    const ofPeer = this.#callCountsByPeer.get(info.peer) ?? 0;
    if (ofPeer === 0 && this.#callCountsByPeer.size >= this.#connectionsMax) {
      const { host, port } = this.address;
      call.break(new RpcError('unavailable', `${path} did not reach ${host}:${port}: it has too many connections`));
      return;
    }
    this.#callCountsByPeer.set(info.peer, ofPeer + 1);
    this.#calls.set(call, info.peer);
    call.serve(registration, info);
  }

  /** A call of this server has ended. */
  release(call: MemoryCall<unknown, unknown>): void {
    const peer = this.#calls.get(call);
    this.#calls.delete(call);
    if (peer !== undefined) this.#removeCallOf(peer);
    if (this.#calls.size === 0) this.#onLastCallEnded?.();
  }

  /** Only channels with an open call count as connections. */
  get connections(): number {
    return this.#callCountsByPeer.size;
  }

  close(graceMs: number): Promise<void> {
    this.#closing();
    return new Promise((resolve) => {
      const timer = this.#timers.after(graceMs, () => this.#cancelAll());
      this.#onLastCallEnded = () => {
        timer.cancel();
        resolve();
      };
      for (const call of [...this.#calls.keys()]) call.closing();
      if (this.#calls.size === 0) this.#onLastCallEnded();
    });
  }

  #removeCallOf(peer: string): void {
    const others = (this.#callCountsByPeer.get(peer) ?? 0) - 1;
    if (others > 0) this.#callCountsByPeer.set(peer, others);
    else this.#callCountsByPeer.delete(peer);
  }

  #cancelAll(): void {
    for (const call of [...this.#calls.keys()]) call.break(new RpcError('unavailable', 'The server was shut down.'));
  }
}
