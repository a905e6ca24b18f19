/**
 * The stream to the coordinator: sends the state of the member as a heartbeat, and reports the responses. It reconnects by itself.
 */
import { doubledMs, ErrorCode, RpcError, type RpcStream, type Timer } from '@ottla/base';
import {
  addressText,
  blockedLoopAdvice,
  type Connection,
  errorOfItem,
  type OttlaClientError,
  retryPauseMs,
  type ServerAddress,
} from '@ottla/client-core';
import { type ItemError, type JoinRequest, type JoinResponse, membershipService } from '@ottla/rpc';
import { coordinatorResponseMsMax, leaveTimeoutMsMax, reconnectPauseMsMax, reconnectResponseMsMax } from '../limits.ts';
import type { CoordinatorCalls } from './coordinator-calls.ts';
import { Leaving } from './leaving.ts';
import { ReconnectWatch } from './reconnect-watch.ts';

export interface MemberStreamEvents {
  /** The current state of the member. */
  readonly request: () => Omit<JoinRequest, 'correlationId'>;
  readonly responded: (response: JoinResponse) => void;
  readonly disconnected: () => void;
  /** While a response is overdue, the partitions may belong to others. See `ReconnectWatch`. */
  readonly overdue: (isOverdue: boolean) => void;
  /** The coordinator does not know the member, or the session has timed out. */
  readonly fenced: (reason: string) => void;
  /** A new attempt does not help. */
  readonly refused: (error: OttlaClientError) => void;
}

/** Errors after which the member joins again. */
const fencing: ReadonlySet<number> = new Set([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH]);

/** Errors which show that the node that had this member's stream no longer coordinates the group. */
const coordinatorChangeCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
]);

export class MemberStream {
  readonly #connection: Connection;
  readonly #coordinator: CoordinatorCalls;
  /** Shorter than the option if the node allows less. */
  #sessionTimeoutMs: number;
  readonly #events: MemberStreamEvents;
  readonly #reconnect: ReconnectWatch;
  #stream: RpcStream<JoinRequest> | undefined;
  #hasStreamResponded = false;
  /** The last stream that the member has ended gracefully. A silent node never ends its side, so it is aborted later. */
  #halfClosedStream: RpcStream<JoinRequest> | undefined;
  /** The node to which the stream was opened. */
  #streamAddress = '';
  #timer: Timer | undefined;
  #timerDueMs = Infinity;
  /** The longest delay of `#timer` since the last response. */
  #lateMs = 0;
  #intervalMs: number;
  #lastId = 0;
  /** When the last request with a response was sent. */
  #confirmedAtMs: number | undefined;
  /** When the first request without a response was sent. */
  #waitsSinceMs: number | undefined;
  #failures = 0;
  /** Since when the coordinator has reported that another member has this `groupInstanceId`. */
  #nameTakenSinceMs: number | undefined;
  #leaving: Leaving | undefined;

  constructor(
    connection: Connection,
    coordinator: CoordinatorCalls,
    sessionTimeoutMs: number,
    events: MemberStreamEvents,
  ) {
    this.#connection = connection;
    this.#coordinator = coordinator;
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#events = events;
    this.#intervalMs = sessionTimeoutMs / 3;
    this.#reconnect = new ReconnectWatch(connection.platform.timers, (isOverdue) => {
      events.overdue(isOverdue);
      // The member processes nothing now, so it does not wait for a silent node any longer.
      if (isOverdue && this.#hasStreamResponded) this.#askAnother('the coordinator did not respond in time');
    });
  }

  /** Sends the state of the member. */
  send(): void {
    const nowMs = this.#nowMs();
    if (this.isExpired()) {
      this.#expire();
      return;
    }
    // The correlation id is the send time, so a response tells when its heartbeat was sent.
    this.#lastId = Math.max(this.#lastId + 1, Math.floor(nowMs));
    this.#waitsSinceMs ??= nowMs;
    this.#reconnect.wait();
    // The member may join again while it still leaves.
    this.#leaving?.cancel();
    this.#leaving = undefined;
    this.#stream ??= this.#open(this.#coordinator.address);
    this.#stream.write({ correlationId: this.#lastId, ...this.#events.request() });
    this.#sendNext();
  }

  /**
   * Whether the coordinator may have given the partitions to others, because it has received nothing from this member for the
   * session timeout.
   */
  isExpired(): boolean {
    return this.#confirmedAtMs !== undefined && this.#nowMs() - this.#confirmedAtMs >= this.#sessionTimeoutMs;
  }

  /** Acts at once on an expired session, for example after the process was paused. */
  check(): void {
    if (this.isExpired()) this.#expire();
  }

  /** Leaves the group. Resolves when the coordinator has confirmed it, or after a while. */
  leave(request: Omit<JoinRequest, 'correlationId'>): Promise<void> {
    const mayBeMember = this.#stream !== undefined || this.#confirmedAtMs !== undefined;
    this.#drop();
    this.#endSession();
    if (!mayBeMember) return Promise.resolve();
    const timeoutMs = Math.min(this.#connection.settings.requestTimeoutMs, leaveTimeoutMsMax);
    this.#leaving = new Leaving(this.#connection, this.#coordinator, { correlationId: 1, ...request }, timeoutMs);
    return this.#leaving.done;
  }

  close(): void {
    this.#drop();
    this.#abortEnded();
    this.#reconnect.reset();
  }

  #open(address: ServerAddress): RpcStream<JoinRequest> {
    this.#streamAddress = addressText(address);
    const { channels, callMetadata } = this.#connection;
    const over = (reason: string): void => {
      if (this.#stream !== stream) return;
      this.#coordinator.lost();
      this.#disconnected(reason);
    };
    const stream: RpcStream<JoinRequest> = channels.to(address).open(
      membershipService.join,
      {
        message: (response) => {
          if (this.#stream !== stream) return;
          // After a pause of the process, a buffered response may be read before the timer notices that the session has expired.
          if (this.isExpired()) this.#expire();
          else this.#responded(address, response);
        },
        drained: () => undefined,
        ended: () => over('the server ended the stream'),
        failed: ({ kafkaCode: code, message }) => {
          if (this.#stream === stream && coordinatorChangeCodes.has(code)) this.#reconnect.coordinatorGone();
          if (code !== ErrorCode.SASL_AUTHENTICATION_FAILED) over(message);
          else if (this.#stream === stream) this.#failed({ code, message });
        },
      },
      { metadata: callMetadata },
    );
    return stream;
  }

  #responded(from: ServerAddress, response: JoinResponse): void {
    if (response.coordinator !== undefined) {
      this.#coordinator.moved(from, response.coordinator);
      this.#disconnected('another node coordinates the group', this.#failures === 0 ? 0 : undefined);
      return;
    }
    if (response.error !== undefined) {
      this.#failed(response.error);
      return;
    }
    this.#nameTakenSinceMs = undefined;
    this.#failures = 0;
    this.#lateMs = 0;
    this.#confirmedAtMs = Math.max(this.#confirmedAtMs ?? 0, response.correlationId);
    this.#coordinator.ofMember = from;
    this.#waitsSinceMs = response.correlationId < this.#lastId ? this.#waitsSinceMs : undefined;
    this.#sessionTimeoutMs = Math.min(this.#sessionTimeoutMs, response.sessionTimeoutMs);
    const hadResponded = this.#hasStreamResponded;
    this.#hasStreamResponded = true;
    this.#abortEnded();
    this.#reconnect.reset(response.reconnectTimeoutMs);
    if (this.#waitsSinceMs !== undefined) this.#reconnect.wait();
    if (!hadResponded || this.#intervalMs !== response.heartbeatIntervalMs) {
      this.#intervalMs = response.heartbeatIntervalMs;
      this.#sendNext();
    }
    this.#events.responded(response);
  }

  #failed(item: ItemError): void {
    const isTaken = item.code === ErrorCode.UNRELEASED_INSTANCE_ID;
    const advice = isTaken ? ' Each consumer of a group needs its own groupInstanceId.' : '';
    const error = errorOfItem({ ...item, message: `${item.message}${advice}` }, 'membership');
    if (coordinatorChangeCodes.has(item.code)) this.#reconnect.coordinatorGone();
    if (fencing.has(item.code)) {
      this.#expire(error.message);
    } else if (error.retriable || (isTaken && this.#shouldWaitForInstanceId(error))) {
      this.#disconnected(error.message);
    } else {
      this.#nameTakenSinceMs = undefined;
      this.#endSession();
      this.#drop();
      this.#events.refused(error);
    }
  }

  /** After a crash, the coordinator keeps the name of a static member until the old session has timed out. */
  #shouldWaitForInstanceId({ message }: OttlaClientError): boolean {
    const { platform, settings } = this.#connection;
    if (this.#nameTakenSinceMs === undefined) platform.logger.warn('consumer.group.name.taken', { reason: message });
    this.#nameTakenSinceMs ??= this.#nowMs();
    return this.#nowMs() - this.#nameTakenSinceMs < this.#sessionTimeoutMs + 2 * settings.retryBackoffMaxMs;
  }

  #expire(reason = `no response within the session timeout of ${this.#sessionTimeoutMs} ms`): void {
    const lateMs = Math.max(this.#lateMs, this.#nowMs() - this.#timerDueMs);
    this.#lateMs = 0;
    this.#endSession();
    this.#drop();
    this.#events.fenced(reason + blockedLoopAdvice(lateMs, this.#sessionTimeoutMs, 'sessionTimeoutMs'));
  }

  #disconnected(reason: string, pauseMs?: number): void {
    this.#connection.platform.logger.debug('consumer.group.disconnected', { reason });
    this.#drop();
    this.#events.disconnected();
    this.#failures += 1;
    this.#reconnect.wait();
    const pauseMsMax = this.#reconnect.isInTime ? reconnectPauseMsMax : Infinity;
    this.#sendAfter(pauseMs ?? Math.min(retryPauseMs(this.#connection, this.#failures), pauseMsMax));
  }

  #askAnother(reason: string): void {
    this.#coordinator.lost();
    this.#replaceStream(reason);
  }

  /** Ends the stream gracefully and opens another, because the coordinator would take an abort for a crash. */
  #replaceStream(reason: string): void {
    this.#abortEnded();
    this.#halfClosedStream = this.#stream;
    this.#stream = undefined;
    this.#halfClosedStream?.end();
    this.#disconnected(reason, 0);
  }

  #abortEnded(): void {
    this.#halfClosedStream?.abort(new RpcError('cancelled', 'the stream is no longer needed'));
    this.#halfClosedStream = undefined;
  }

  #endSession(): void {
    this.#confirmedAtMs = undefined;
    this.#coordinator.ofMember = undefined;
    this.#abortEnded();
    this.#reconnect.reset();
  }

  #drop(): void {
    const stream = this.#stream;
    this.#stream = undefined;
    this.#hasStreamResponded = false;
    this.#waitsSinceMs = undefined;
    this.#timer?.cancel();
    this.#timerDueMs = Infinity;
    stream?.abort(new RpcError('cancelled', 'the stream is no longer needed'));
  }

  #sendNext(): void {
    const intervalMs = Math.min(this.#intervalMs, this.#reconnect.timeoutMs ?? Infinity);
    this.#sendAfter(Math.min(intervalMs, this.#sessionTimeoutMs / 3, this.#silentMsMax));
  }

  /** How long a node may leave requests without a response. A new member asks another node sooner, as does one that must reconnect in time. */
  get #silentMsMax(): number {
    const ofMember = this.#sessionTimeoutMs / 2;
    if (this.#reconnect.timeoutMs !== undefined && !this.#hasStreamResponded)
      return doubledMs(reconnectResponseMsMax, ofMember, this.#failures);
    if (this.#confirmedAtMs !== undefined) return ofMember;
    return doubledMs(coordinatorResponseMsMax, ofMember, this.#failures + 1);
  }

  #sendAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timerDueMs = this.#nowMs() + delayMs;
    this.#timer = this.#connection.platform.timers.after(delayMs, () => {
      this.#lateMs = Math.max(this.#lateMs, this.#nowMs() - this.#timerDueMs);
      if (this.#stream !== undefined && this.#streamAddress !== addressText(this.#coordinator.address)) {
        // A commit had no response. This coordinator may be cut off from the other nodes, and would still respond to heartbeats.
        this.#replaceStream('the coordinator may have moved');
        return;
      }
      const waitsMs = this.#waitsSinceMs === undefined ? 0 : this.#nowMs() - this.#waitsSinceMs;
      if (waitsMs < this.#silentMsMax) {
        this.send();
        return;
      }
      this.#askAnother(`the coordinator did not respond for ${Math.round(waitsMs)} ms`);
    });
  }

  #nowMs(): number {
    return this.#connection.platform.clock.monotonicMs();
  }
}
