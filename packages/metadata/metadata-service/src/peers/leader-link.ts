/**
 * The stream to the metadata leader. Many commands are in flight at the same time, and those of one turn share a message.
 *
 *     opening --welcome--> open --new leader--> retired --nothing in flight, or timeout--> closed
 *        '------------------ broken or closed, in any state ----------------------------------^
 *
 * Commands that were not sent had no effect. If the leader ends the stream in order, it has responded to everything that it has started, so the
 * other commands had no effect either. Otherwise the results are unknown. Pings detect a dead connection.
 */
import { type Repeater, type RpcChannel, RpcError, type RpcStream, repeat, type Timer, type Timers } from '@ottla/base';
import type { KeepAliveResult, SessionId } from '@ottla/metadata-core';
import {
  type ForwardedCommand,
  type ForwardedEnd,
  type ForwardHello,
  type ForwardRequest,
  type ForwardResponse,
  metadataPeersService,
} from '@ottla/rpc';
import {
  forwardFrameBytesMax,
  leaderPingMs,
  leaderPingsMissedCeiling,
  leaderPingsMissedMax,
  retiredLinkMsMax,
} from '../limits.ts';
import type { Result } from '../result.ts';
import { KeepAliveBatches } from './keep-alive-batches.ts';
import { type LeaderRequest, unknownEnd } from './leader-request.ts';
import { ReplyParts } from './reply-parts.ts';
import { encodeLeaderCommand } from './wire/leader-command.ts';
import { sizeOfWire } from './wire/wire-value.ts';

/** The number of pings that may be missed, over all links of a node. */
export class PingLimit {
  #silentLinks = 0;

  isExceeded(missedPings: number): boolean {
    const most = Math.min(leaderPingsMissedMax * (1 + this.#silentLinks), leaderPingsMissedCeiling);
    if (missedPings <= most) return false;
    this.#silentLinks += 1;
    return true;
  }

  /** The leader has responded after this number of pings. */
  responded(missedPings: number): void {
    if (missedPings <= leaderPingsMissedMax) this.#silentLinks = 0;
  }
}

export interface LeaderLinkOptions {
  readonly channel: RpcChannel;
  readonly timers: Timers;
  readonly hello: ForwardHello;
  readonly pingLimit: PingLimit;
  /** Called when the link accepts requests. */
  readonly opened: () => void;
  /** Called with the result of a request. */
  readonly ended: (request: LeaderRequest, result: Result) => void;
  /** Called once when the link has ended, with the requests that had no effect. `inOrder`: nothing has failed. Not called after `close`. */
  readonly closed: (error: RpcError, untouched: readonly LeaderRequest[], inOrder: boolean) => void;
}

interface CommandInFlight {
  readonly request: LeaderRequest;
  readonly reply: ReplyParts;
}

export class LeaderLink {
  readonly #options: LeaderLinkOptions;
  readonly #stream: RpcStream<ForwardRequest>;
  readonly #inFlight = new Map<number, CommandInFlight>();
  readonly #keepAlives: KeepAliveBatches;
  #phase: 'opening' | 'open' | 'retired' | 'closed' = 'opening';
  #outbox: LeaderRequest[] = [];
  #isScheduled = false;
  #isFull = false;
  #nextId = 1;
  #pinger: Repeater | undefined;
  #missedPings = 0;
  #retirement: Timer | undefined;

  constructor(options: LeaderLinkOptions) {
    this.#options = options;
    this.#keepAlives = new KeepAliveBatches(options.timers, () => this.#schedule());
    this.#stream = options.channel.open(metadataPeersService.forward, {
      message: (response) => this.#onResponse(response),
      drained: () => {
        this.#isFull = false;
        this.#flush();
      },
      ended: () => this.#onStreamEnd(new RpcError('unavailable', 'the leader ended the stream'), true),
      failed: (error) => this.#onStreamEnd(error, false),
    });
    this.#stream.write({ hello: options.hello, commands: [], signs: [] });
    this.#pinger = repeat(options.timers, leaderPingMs, () => this.#ping());
  }

  get to(): number {
    return this.#options.hello.to;
  }

  get isOpen(): boolean {
    return this.#phase === 'open';
  }

  get isOver(): boolean {
    return this.#phase === 'closed' || this.#phase === 'retired';
  }

  /** Sends a request at the end of this turn. Call it only while the link is open. */
  send(request: LeaderRequest): void {
    this.#outbox.push(request);
    this.#schedule();
  }

  /** Sends a keep-alive soon, together with others. Works before the link is open too. */
  keepAlive(session: SessionId): Promise<KeepAliveResult> {
    return this.isOver ? Promise.resolve('notLeader') : this.#keepAlives.add(session);
  }

  /** Called when another node leads. Requests in flight may still complete. Returns the requests that were not sent. */
  retire(): readonly LeaderRequest[] {
    if (this.isOver) return [];
    this.#phase = 'retired';
    this.#keepAlives.retire();
    const untouched = this.#takeOutbox();
    this.#retirement = this.#options.timers.after(retiredLinkMsMax, () => this.#closeRetired());
    this.#closeWhenIdle();
    return untouched;
  }

  /** Closes the link. Returns the requests that were not sent. */
  close(): readonly LeaderRequest[] {
    const untouched = this.#takeOutbox();
    this.#abort(new RpcError('cancelled', 'the connection to the leader is no longer needed'));
    return untouched;
  }

  #takeOutbox(): readonly LeaderRequest[] {
    const untouched = this.#outbox;
    this.#outbox = [];
    return untouched;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.timers.soon(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (this.#phase === 'open' && !this.#isFull && (this.#outbox.length > 0 || this.#keepAlives.hasDue)) {
      const commands = this.#takeFrame();
      const signs = this.#keepAlives.take();
      this.#isFull = !this.#stream.write({ commands, signs });
    }
  }

  /** Takes the requests for one message. From now on their results may be unknown. */
  #takeFrame(): readonly ForwardedCommand[] {
    const commands: ForwardedCommand[] = [];
    let bytes = 0;
    for (const request of this.#outbox) {
      const wire = (request.wire ??= encodeLeaderCommand(request.command));
      bytes += sizeOfWire(wire);
      if (bytes > forwardFrameBytesMax && commands.length > 0) break;
      const correlationId = this.#nextId++;
      this.#inFlight.set(correlationId, { request, reply: new ReplyParts() });
      commands.push({ correlationId, requestId: request.requestId ?? '', ...wire });
    }
    this.#outbox.splice(0, commands.length);
    return commands;
  }

  #onResponse({ welcome, ends, signs }: ForwardResponse): void {
    if (this.#phase === 'closed') return;
    this.#options.pingLimit.responded(this.#missedPings);
    this.#missedPings = 0;
    if (welcome !== undefined && this.#phase === 'opening') {
      const { clusterId, to } = this.#options.hello;
      if (welcome.clusterId !== clusterId || welcome.nodeId !== to) {
        this.#onStreamEnd(new RpcError('failedPrecondition', wrongNodeText(welcome.nodeId, to)), false);
        this.#stream.abort(new RpcError('cancelled', 'another node responded'));
        return;
      }
      this.#phase = 'open';
      this.#options.opened();
      this.#flush();
    }
    for (const end of ends) this.#onResult(end);
    for (const heard of signs) this.#keepAlives.heard(heard);
    this.#closeWhenIdle();
  }

  #onResult({ correlationId, end }: ForwardedEnd): void {
    const sent = this.#inFlight.get(correlationId);
    if (sent === undefined) return;
    const result = sent.reply.take(end);
    if (result === undefined) return;
    this.#inFlight.delete(correlationId);
    this.#options.ended(sent.request, result);
  }

  get #isIdle(): boolean {
    return this.#inFlight.size === 0 && this.#keepAlives.isIdle;
  }

  #closeWhenIdle(): void {
    if (this.#phase === 'retired' && this.#isIdle) this.#closeRetired();
  }

  /** Closes a retired link. */
  #closeRetired(): void {
    const reason = new RpcError('cancelled', 'another node leads');
    this.#abort(reason);
    this.#options.closed(reason, [], true);
  }

  /** Pings the leader also without requests in flight, so that the next request finds a working connection. */
  #ping(): void {
    this.#missedPings += 1;
    if (this.#options.pingLimit.isExceeded(this.#missedPings)) {
      this.#onStreamEnd(new RpcError('unavailable', 'it sends no heartbeat'), false);
      this.#stream.abort(new RpcError('cancelled', 'the leader sends no heartbeat'));
      return;
    }
    if (this.#phase !== 'opening') this.#stream.write({ commands: [], signs: [] });
  }

  /** The stream has ended. `inOrder`: the leader ended it normally, after it had responded to all commands that it had begun. */
  #onStreamEnd(error: RpcError, inOrder: boolean): void {
    if (this.#phase === 'closed') return;
    const notStarted = inOrder ? [...this.#inFlight.values()].map(({ request }) => request) : [];
    if (inOrder) this.#inFlight.clear();
    const untouched = [...notStarted, ...this.#takeOutbox()];
    this.#release(error);
    this.#options.closed(error, untouched, inOrder);
  }

  #abort(reason: RpcError): void {
    if (this.#phase === 'closed') return;
    this.#release(reason);
    this.#stream.abort(reason);
  }

  #release(error: RpcError): void {
    this.#phase = 'closed';
    this.#pinger?.stop();
    this.#retirement?.cancel();
    this.#keepAlives.close();
    const flights = [...this.#inFlight.values()];
    this.#inFlight.clear();
    for (const { request } of flights) this.#options.ended(request, unknownEnd(lostText(this.to, error)));
    this.#options.channel.close();
  }
}

function lostText(to: number, { message }: RpcError): string {
  return `The stream to the metadata leader, node ${to}, was lost before the response arrived (${message}); the command may have taken effect.`;
}

function wrongNodeText(found: number, wanted: number): string {
  return `node ${found} responded at the address of node ${wanted}; correct that address`;
}
