/**
 * The connections of a port with logins on which no call has logged in yet. They get little time and memory: a
 * window of 64 KiB for each call, and a share of the limits for their address. The library shows no session to a handler, so
 * each call gets the number of its session as a header. A header of that name from the client is overwritten.
 */
import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { RpcMetadata, Timer, Timers } from '@ottla/base';
import { grpcLoginMsMax, openBeforeLoginMax, openBeforeLoginPerHostMax } from '../limits.ts';
import type { ReceiveWindows } from './receive-windows.ts';

const sessionKey = 'ottla-pending-session';

interface Pending {
  readonly number: string;
  readonly session: ServerHttp2Session;
  readonly host: Host;
  readonly deadline: Timer;
  /** What counts toward the limits: 1 for the connection, plus 1 for each open call. */
  open: number;
}

interface Host {
  readonly address: string;
  /** The oldest first. */
  readonly sessions: Set<Pending>;
  open: number;
}

export class PendingSessions {
  readonly #timers: Timers;
  readonly #windows: ReceiveWindows;
  readonly #byNumber = new Map<string, Pending>();
  readonly #bySession = new WeakMap<object, Pending>();
  readonly #hosts = new Map<string, Host>();
  #openCount = 0;
  #lastNumber = 0;

  constructor(timers: Timers, windows: ReceiveWindows) {
    this.#windows = windows;
    this.#timers = timers;
  }

  /** `isFull`: the port refuses the next connection. */
  add(session: ServerHttp2Session, isFull: boolean): void {
    if (isFull) this.#dropOldest(this.#busiest());
    const address = session.socket.remoteAddress ?? '';
    const host = this.#hosts.get(address) ?? { address, sessions: new Set(), open: 0 };
    this.#lastNumber += 1;
    const deadline = this.#timers.after(grpcLoginMsMax, () => this.#drop(pending));
    const pending: Pending = { number: String(this.#lastNumber), session, host, deadline, open: 0 };
    this.#hosts.set(address, host);
    host.sessions.add(pending);
    this.#byNumber.set(pending.number, pending);
    this.#bySession.set(session, pending);
    session.once('close', () => this.#forget(pending));
    this.#addToCounts(pending, 1);
    this.#enforceLimits(host);
  }

  /** Call this before the library reads the headers. */
  addCall(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const pending = stream.session && this.#bySession.get(stream.session);
    headers[sessionKey] = pending?.number ?? '';
    if (pending === undefined) return;
    stream.once('close', () => this.#addToCounts(pending, -1));
    this.#addToCounts(pending, 1);
    // Drop connections in a later task, because the library still needs the session to begin this call.
    if (this.#isExceeded(pending.host)) this.#timers.next(() => this.#enforceLimits(pending.host));
  }

  /** The function that ends the limits for the connection of a call; undefined if it has none. */
  loggedInOf(metadata: RpcMetadata): (() => void) | undefined {
    const pending = this.#byNumber.get(metadata.get(sessionKey) ?? '');
    if (pending === undefined) return undefined;
    return () => {
      if (this.#forget(pending)) this.#windows.admit(pending.session);
    };
  }

  #addToCounts(pending: Pending, change: number): void {
    if (!this.#byNumber.has(pending.number)) return;
    pending.open += change;
    pending.host.open += change;
    this.#openCount += change;
  }

  #isExceeded(host: Host): boolean {
    return host.open > openBeforeLoginPerHostMax || this.#openCount > openBeforeLoginMax;
  }

  /** While a limit is exceeded, drops the oldest connection of the busiest address, so that one address cannot keep other clients out. */
  #enforceLimits(host: Host): void {
    while (this.#isExceeded(host)) this.#dropOldest(host.open > openBeforeLoginPerHostMax ? host : this.#busiest());
  }

  #busiest(): Host | undefined {
    let busiest: Host | undefined;
    for (const host of this.#hosts.values()) if (host.open > (busiest?.open ?? 0)) busiest = host;
    return busiest;
  }

  #dropOldest(host: Host | undefined): void {
    const [oldest] = host?.sessions ?? [];
    if (oldest !== undefined) this.#drop(oldest);
  }

  #drop(pending: Pending): void {
    this.#forget(pending);
    pending.session.destroy();
  }

  /** Returns whether the connection was pending. */
  #forget(pending: Pending): boolean {
    const { number, session, host, deadline } = pending;
    this.#addToCounts(pending, -pending.open);
    if (!this.#byNumber.delete(number)) return false;
    deadline.cancel();
    this.#bySession.delete(session);
    host.sessions.delete(pending);
    if (host.sessions.size === 0) this.#hosts.delete(host.address);
    return true;
  }
}
