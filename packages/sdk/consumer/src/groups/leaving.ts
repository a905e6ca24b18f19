/**
 * Tells the coordinator that a member leaves, over a stream of its own, because that of the member may be lost. If the coordinator
 * cannot be reached in time, the partitions move when the session has timed out.
 */
import { RpcError, type RpcStream, type Timer } from '@ottla/base';
import { type Connection, errorOfItem, retryPauseMs } from '@ottla/client-core';
import { type JoinRequest, type JoinResponse, membershipService } from '@ottla/rpc';
import type { CoordinatorCalls } from './coordinator-calls.ts';

export class Leaving {
  /** Resolves when the coordinator has confirmed it, after the timeout, or after `cancel`. */
  readonly done: Promise<void>;
  readonly #connection: Connection;
  readonly #coordinator: CoordinatorCalls;
  readonly #request: JoinRequest;
  readonly #timeoutTimer: Timer;
  readonly #done = Promise.withResolvers<void>();
  #stream: RpcStream<JoinRequest> | undefined;
  #retryTimer: Timer | undefined;
  #attempts = 0;
  #isOver = false;

  constructor(connection: Connection, coordinator: CoordinatorCalls, request: JoinRequest, timeoutMs: number) {
    this.#connection = connection;
    this.#coordinator = coordinator;
    this.#request = request;
    this.done = this.#done.promise;
    this.#timeoutTimer = connection.platform.timers.after(timeoutMs, () => this.cancel());
    this.#attempt();
  }

  cancel(): void {
    this.#stream?.abort(new RpcError('cancelled', 'the consumer does not wait any more'));
    this.#finish();
  }

  #attempt(): void {
    if (this.#connection.isClosed) {
      this.#finish();
      return;
    }
    const { channels, callMetadata } = this.#connection;
    const { address } = this.#coordinator;
    const failed = (): void => {
      if (this.#stream !== stream) return;
      this.#coordinator.lost();
      this.#retryLater();
    };
    const stream: RpcStream<JoinRequest> = channels.to(address).open(
      membershipService.join,
      {
        message: (response) => {
          if (this.#stream !== stream) return;
          if (response.coordinator !== undefined) this.#coordinator.moved(address, response.coordinator);
          if (mustRepeat(response)) this.#retryLater();
          else this.#finish();
        },
        drained: () => undefined,
        ended: failed,
        failed,
      },
      { metadata: callMetadata },
    );
    this.#stream = stream;
    stream.write(this.#request);
    stream.end();
  }

  #retryLater(): void {
    this.#stream = undefined;
    if (this.#isOver) return;
    this.#attempts += 1;
    const pauseMs = retryPauseMs(this.#connection, this.#attempts);
    this.#retryTimer = this.#connection.platform.timers.after(pauseMs, () => this.#attempt());
  }

  #finish(): void {
    this.#isOver = true;
    this.#stream = undefined;
    this.#timeoutTimer.cancel();
    this.#retryTimer?.cancel();
    this.#done.resolve();
  }
}

/** A coordinator that does not know the member has nothing to do. */
function mustRepeat({ coordinator, error }: JoinResponse): boolean {
  return coordinator !== undefined || (error !== undefined && errorOfItem(error, 'membership').retriable);
}
