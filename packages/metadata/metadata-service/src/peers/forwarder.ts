/**
 * Sends requests to the metadata leader: to this node itself, or over a stream to another one.
 *
 *     waiting (no leader, or no connection) ──▶ in flight ──▶ done ──▶ contained in the local image ──▶ settled
 *        ^                                         |
 *        `── certainly not handled by the leader ──┘
 *
 * A request is repeated only if it certainly had no effect, and only until its timeout. Waiting requests are sent in their order, so
 * commands of this node take effect in order while the leader stays the same. After a change of leader, commands in flight may be reordered.
 *
 * INV-FWD-1: a request is in exactly one state: waiting, at the gate, on a link, or with its reply among those to be read back.
 * INV-FWD-2: a committed reply is settled only when the position of the image is above its own.
 */
import {
  assert,
  backoffMs,
  chanceOf,
  ErrorCode,
  type MetadataOffset,
  outcome,
  type Platform,
  type RpcError,
  retryGraceMs,
  ThrottledLog,
  type Timer,
} from '@ottla/base';
import type { KeepAliveResult, SessionId } from '@ottla/metadata-core';
import { peerEndpointOf } from '@ottla/raft-node';
import {
  forwardBytesOpenMax,
  forwardedBytesMax,
  forwardMessageBytesMax,
  forwardsOpenMax,
  leaderRetryMsMax,
  leaderRetryMsMin,
  leaderWaitMsMax,
  linkPauseMsMax,
  linkPauseMsMin,
  readBackMsMax,
} from '../limits.ts';
import type { Leadership } from '../log/replicated-log.ts';
import type { Removal } from '../probes/removal.ts';
import type { Result } from '../result.ts';
import { LeaderLink, PingLimit } from './leader-link.ts';
import { type LeaderRequest, noLeaderResult, wasNotLeader } from './leader-request.ts';
import { ReadBack } from './read-back.ts';
import { encodeLeaderCommand, type LeaderCommand } from './wire/leader-command.ts';
import { sizeOfWire } from './wire/wire-value.ts';

export interface ForwarderOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger' | 'rpc'>;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly leadership: () => Leadership;
  /** The address of another node as `host:port`. */
  readonly addressOf: (id: number) => string | undefined;
  /** The refusal of all requests if this node was removed. Undefined while it is a member. */
  readonly removal: () => Removal | undefined;
  /** The position of this node's image. */
  readonly position: () => MetadataOffset;
  /** Runs a request on this node, which is the leader. */
  readonly runAsLeader: (command: LeaderCommand, requestId: string | undefined) => Promise<Result>;
}

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #readBack = new ReadBack();
  readonly #log: ThrottledLog;
  readonly #pingLimit = new PingLimit();
  #waiting: LeaderRequest[] = [];
  #link: LeaderLink | undefined;
  /** Links to former leaders with requests in flight. */
  readonly #retired = new Set<LeaderLink>();
  #reconnectTimer: Timer | undefined;
  #linkFailures = 0;
  #ticker: Timer | undefined;
  #retries = 0;
  #nextRequestNumber = 0;
  #openRequests = 0;
  #openBytes = 0;
  #isStopped = false;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#log = new ThrottledLog(options.platform.logger, options.platform.clock);
  }

  /** Never rejects. */
  run(command: LeaderCommand, requestId: string | undefined): Promise<Result> {
    return new Promise((settle) => {
      const untilMs = this.#nowMs() + leaderWaitMsMax;
      const request = {
        command,
        requestId,
        number: this.#nextRequestNumber++,
        untilMs,
        wire: undefined,
        bytes: 0,
        settle,
      };
      if (this.#isStopped) settle(noLeaderResult(stoppedText));
      else if (this.#waiting.length > 0) this.#wait(request);
      else this.#attempt(request);
    });
  }

  /** Sends a keep-alive and returns the result. Does not wait for a leader. */
  keepAlive(session: SessionId): Promise<KeepAliveResult> {
    const leadership = this.#options.leadership();
    const passes = leadership.kind === 'follower' && this.#options.removal() === undefined;
    const link = passes ? this.#linkTo(leadership.leader) : undefined;
    return link?.keepAlive(session) ?? Promise.resolve('notLeader');
  }

  /** Called when the leader has changed. */
  leadershipChanged(): void {
    const leadership = this.#options.leadership();
    const leader = leadership.kind === 'follower' ? leadership.leader : undefined;
    if (leadership.kind === 'leader') this.#leaderReached(this.#options.nodeId);
    if (this.#link !== undefined && this.#link.to !== leader) this.#retire(this.#link);
    this.#reconnectTimer?.cancel();
    this.#reconnectTimer = undefined;
    this.#linkFailures = 0;
    this.#ticker?.cancel();
    this.#ticker = undefined;
    this.#retries = 0;
    this.#retry();
    this.#tickLater();
  }

  /** Call this when the image of this node contains all entries below `position`. */
  imageReached(position: MetadataOffset): void {
    for (const { request, result } of this.#readBack.reached(position)) this.#settle(request, result);
  }

  /** Stops. The results of requests in flight are unknown. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#ticker?.cancel();
    this.#reconnectTimer?.cancel();
    const links = [...this.#retired, ...(this.#link === undefined ? [] : [this.#link])];
    for (const link of links) for (const request of link.close()) this.#waiting.push(request);
    for (const request of this.#waiting) this.#settle(request, noLeaderResult(stoppedText));
    for (const { request, result } of this.#readBack.expired()) this.#settle(request, result);
    this.#waiting = [];
  }

  #attempt(request: LeaderRequest): void {
    const leadership = this.#options.leadership();
    if (leadership.kind === 'leader') {
      void this.#options
        .runAsLeader(request.command, request.requestId)
        .then((result) => this.#onResult(request, result));
      return;
    }
    const removal = this.#options.removal();
    if (removal !== undefined) {
      this.#settle(request, noLeaderResult(`${this.#removedText(removal)} Nothing was changed.`));
      return;
    }
    const link = this.#linkTo(leadership.leader);
    if (link?.isOpen !== true) this.#wait(request);
    else if (this.#reserveRoom(request)) link.send(request);
  }

  /** Reserves room for a request. Returns false if there is none, and the request is refused. */
  #reserveRoom(request: LeaderRequest): boolean {
    if (request.bytes > 0) return true;
    request.wire ??= encodeLeaderCommand(request.command);
    const bytes = sizeOfWire(request.wire);
    if (bytes > forwardedBytesMax) {
      this.#refuse(
        request,
        ErrorCode.INVALID_REQUEST,
        `The command has ${bytes} bytes, and the metadata leader accepts at most ${forwardedBytesMax}; split it into several commands.`,
      );
      return false;
    }
    if (
      this.#openRequests >= forwardsOpenMax ||
      (this.#openRequests > 0 && this.#openBytes + bytes > forwardBytesOpenMax)
    ) {
      this.#refuse(
        request,
        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        'Too many metadata commands are in flight to the leader; try again shortly.',
      );
      return false;
    }
    this.#openRequests += 1;
    this.#openBytes += bytes;
    request.bytes = bytes;
    return true;
  }

  #refuse(request: LeaderRequest, code: ErrorCode, sentence: string): void {
    this.#settle(request, { kind: 'refused', outcome: outcome(code, sentence) });
  }

  /** Adds a request to the waiting ones, in the order of arrival. */
  #wait(request: LeaderRequest): void {
    if (!this.#reserveRoom(request)) return;
    let at = this.#waiting.length;
    while (at > 0 && (this.#waiting[at - 1]?.number ?? 0) > request.number) at -= 1;
    this.#waiting.splice(at, 0, request);
    this.#tickLater();
  }

  #retry(): void {
    if (this.#isStopped || this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const request of waiting) this.#attempt(request);
  }

  #onResult(request: LeaderRequest, result: Result): void {
    if (wasNotLeader(result) && !this.#isStopped && this.#nowMs() < request.untilMs) this.#wait(request);
    else if (result.kind === 'committed' && result.position >= this.#options.position() && !this.#isStopped) {
      this.#readBack.add(request, result, this.#nowMs() + readBackMsMax);
      this.#tickLater();
    } else this.#settle(request, result);
  }

  #settle(request: LeaderRequest, result: Result): void {
    if (request.bytes > 0) {
      this.#openRequests -= 1;
      this.#openBytes -= request.bytes;
      request.bytes = 0;
    }
    request.settle(result);
  }

  /** Schedules the next attempt of waiting requests, and the check of their timeouts. */
  #tickLater(): void {
    if (this.#isStopped || (this.#waiting.length === 0 && this.#readBack.isEmpty)) return;
    const pauseMs = backoffMs(
      { firstMs: leaderRetryMsMin, maxMs: leaderRetryMsMax },
      this.#retries + 1,
      chanceOf(this.#options.platform.randomness),
    );
    this.#ticker ??= this.#options.platform.timers.after(pauseMs, () => {
      this.#ticker = undefined;
      this.#retries += 1;
      this.#expire();
      this.#retry();
      this.#tickLater();
    });
  }

  #expire(): void {
    const nowMs = this.#nowMs();
    this.#expireReadBack(nowMs);
    const over = this.#waiting.filter(({ untilMs }) => untilMs <= nowMs);
    if (over.length === 0) return;
    this.#waiting = this.#waiting.filter(({ untilMs }) => untilMs > nowMs);
    for (const request of over) this.#settle(request, noLeaderResult(this.#noLeaderText()));
  }

  /** Ends waits for the image that take too long. A removed node gets no more entries, so all its waits end. */
  #expireReadBack(nowMs: number): void {
    const removal = this.#options.removal();
    const over =
      removal === undefined
        ? this.#readBack.expired(nowMs)
        : this.#readBack.expired(Number.POSITIVE_INFINITY, this.#removedText(removal));
    for (const { request, result } of over) this.#settle(request, result);
  }

  #removedText({ members }: Removal): string {
    const { nodeId, clusterId } = this.#options;
    const others = members.filter((id) => id !== nodeId);
    const whom = others.length === 0 ? 'another node' : `node ${others.join(', ').replace(/, (\d+)$/, ' or $1')}`;
    return `Node ${nodeId} was removed from cluster ${clusterId}; send requests to ${whom}.`;
  }

  #noLeaderText(): string {
    const leadership = this.#options.leadership();
    const leader = leadership.kind === 'follower' ? leadership.leader : this.#options.nodeId;
    const waited = `within ${leaderWaitMsMax / 1000} s`;
    return leader === undefined
      ? `The metadata had no leader ${waited}; nothing was changed. Check that a majority of the metadata nodes runs and that they can reach each other, then try again.`
      : `Node ${leader} is the metadata leader, but ${waited} node ${this.#options.nodeId} could not reach it, or it did not accept commands; nothing was changed. Try again, or use another node.`;
  }

  /** The stream to the leader. Undefined if there is no known leader or no connection. */
  #linkTo(leader: number | undefined): LeaderLink | undefined {
    if (leader === undefined || leader === this.#options.nodeId || this.#isStopped) return undefined;
    if (this.#link !== undefined && this.#link.to !== leader) this.#retire(this.#link);
    if (this.#link === undefined && this.#reconnectTimer === undefined) this.#link = this.#connect(leader);
    return this.#link;
  }

  #connect(leader: number): LeaderLink | undefined {
    const { platform, clusterId, nodeId, addressOf } = this.#options;
    const endpoint = peerEndpointOf(addressOf(leader) ?? '');
    if (endpoint === undefined) return undefined;
    const link: LeaderLink = new LeaderLink({
      channel: platform.rpc.channel({ ...endpoint, messageBytesMax: forwardMessageBytesMax }),
      timers: platform.timers,
      hello: { clusterId, from: nodeId, to: leader },
      pingLimit: this.#pingLimit,
      opened: () => {
        this.#linkFailures = 0;
        this.#leaderReached(link.to);
        this.#retry();
      },
      ended: (request, result) => this.#onResult(request, result),
      closed: (error, untouched, inOrder) => this.#linkClosed(link, error, untouched, inOrder),
    });
    return link;
  }

  #linkClosed(link: LeaderLink, error: RpcError, untouched: readonly LeaderRequest[], inOrder: boolean): void {
    this.#retired.delete(link);
    for (const request of untouched) this.#wait(request);
    if (link !== this.#link) return;
    this.#link = undefined;
    const fields = { leader: link.to, code: error.code, error: error.message };
    this.#log.warn(leaderConnection, 'metadata.leader_lost', fields, inOrder ? retryGraceMs : 0);
    assert(this.#reconnectTimer === undefined, 'while a link exists, no reconnect is scheduled');
    this.#linkFailures += 1;
    const pauseMs = backoffMs(
      { firstMs: linkPauseMsMin, maxMs: linkPauseMsMax },
      this.#linkFailures,
      chanceOf(this.#options.platform.randomness),
    );
    this.#reconnectTimer = this.#options.platform.timers.after(pauseMs, () => {
      this.#reconnectTimer = undefined;
      this.#retry();
    });
  }

  #leaderReached(leader: number): void {
    this.#log.over(leaderConnection, 'metadata.leader_reached', { leader });
  }

  #retire(link: LeaderLink): void {
    this.#link = undefined;
    this.#retired.add(link);
    for (const request of link.retire()) this.#wait(request);
  }

  #nowMs(): number {
    return this.#options.platform.clock.monotonicMs();
  }
}

/** The key under which `ThrottledLog` groups the events about the connection to the leader. */
const leaderConnection = 'leader';

const stoppedText = 'This node is stopping; nothing was changed. Use another node.';
