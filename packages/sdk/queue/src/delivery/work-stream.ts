import { RpcError, type RpcStream } from '@ottla/base';
import type { Connection, ServerAddress } from '@ottla/client-core';
import { queuesService, type WorkOutcome, type WorkRequest, type WorkResponse, type WorkStart } from '@ottla/rpc';
import type { HeldJob, LockDuration } from './held-job.ts';
import { charsOf, type Outcome } from './outcome.ts';

export interface WorkStreamEvents {
  received(stream: WorkStream, response: WorkResponse): void;
  /** A code of undefined: the stream has ended, and the outcome may be stored or not. */
  outcomeSettled(outcome: Outcome, code: number | undefined, timing: LockDuration & { readonly sentMs: number }): void;
  ended(stream: WorkStream, error: RpcError | undefined): void;
}

/** The stream of a worker to one leader. */
export class WorkStream {
  readonly nodeId: number;
  /** The number of jobs that the stream has delivered. */
  received = 0;
  /** The size of the outcomes that the node has responded to. */
  confirmedChars = 0;
  readonly #stream: RpcStream<WorkRequest>;
  readonly #events: WorkStreamEvents;
  readonly #nowMs: () => number;
  readonly #unconfirmed: { readonly outcomes: readonly Outcome[]; readonly sentMs: number }[] = [];
  /** The highest leader epoch of each partition that the worker has seen on another stream while this one was open. */
  readonly #epochs = new Map<number, number>();
  /** The repeated outcomes whose confirmation the messages in `#heldBack` wait for. */
  #repeating: readonly Outcome[] | undefined;
  readonly #heldBack: [request: WorkRequest, outcomes: readonly Outcome[]][] = [];
  readonly #openedMs: number;
  /** This clock minus that of the node, or a little less. */
  #clockOffsetMs: number | undefined;
  #recordsMax = 0;
  #state: 'open' | 'stopped' | 'ending' | 'over' = 'open';

  constructor(
    connection: Connection,
    node: { nodeId: number; address: ServerAddress },
    start: WorkStart,
    events: WorkStreamEvents,
  ) {
    this.nodeId = node.nodeId;
    this.#events = events;
    this.#nowMs = () => connection.platform.clock.monotonicMs();
    this.#openedMs = this.#nowMs();
    const handler = {
      message: (response: WorkResponse) => this.#receive(response),
      drained: () => undefined,
      ended: () => this.#over(undefined),
      failed: (error: RpcError) => this.#over(error),
    };
    const metadata = connection.callMetadata;
    this.#stream = connection.channels.to(node.address).open(queuesService.work, handler, { metadata });
    this.#stream.write({ start, recordsMax: 0, outcomes: [], stops: false });
  }

  /** When the oldest message without a confirmation was sent. */
  get waitsSinceMs(): number | undefined {
    return this.#unconfirmed[0]?.sentMs;
  }

  get unconfirmedOutcomes(): Outcome[] {
    return this.#unconfirmed.flatMap(({ outcomes }) => outcomes);
  }

  /** Sends the outcomes, and allows so many more jobs. After `stops`, a confirmation proves that no further job comes. */
  send(outcomes: readonly Outcome[], credit: number, stops: boolean): void {
    if (this.#state === 'ending' || this.#state === 'over') return;
    const recordsMax = stops ? 0 : this.received + credit;
    const needsConfirmation = outcomes.length > 0 || (stops && this.#state === 'open');
    if (!needsConfirmation && recordsMax === this.#recordsMax) return;
    if (stops) this.#state = 'stopped';
    this.#recordsMax = recordsMax;
    if (needsConfirmation) this.#unconfirmed.push({ outcomes, sentMs: this.#nowMs() });
    const wire = outcomes.map(({ jobs, verdict, reason = '', stack, delayMs, value }) => {
      const { partition, offset, attempt } = jobs[0] as HeldJob;
      return {
        partition,
        startOffset: offset,
        endOffset: offset + jobs.length,
        attempt,
        verdict,
        reason,
        stack,
        delayMs,
        value,
      };
    });
    this.#write({ recordsMax, outcomes: wire, stops: stops && needsConfirmation }, outcomes);
  }

  /** Responds to an inquiry. If that fails, the node asks again. */
  respond(outcomes: readonly WorkOutcome[]): void {
    if (outcomes.length === 0 || this.#state === 'ending' || this.#state === 'over') return;
    this.#unconfirmed.push({ outcomes: [], sentMs: this.#nowMs() });
    this.#write({ recordsMax: this.#recordsMax, outcomes, stops: false }, []);
  }

  /** A delivery of the last leader may still be on its way when the worker tells the next one that it does not have those jobs. */
  fence(partition: number, leaderEpoch: number): void {
    if (!this.isFenced(partition, leaderEpoch)) this.#epochs.set(partition, leaderEpoch);
  }

  isFenced(partition: number, leaderEpoch: number | undefined): boolean {
    return leaderEpoch !== undefined && leaderEpoch < (this.#epochs.get(partition) ?? -1);
  }

  /** The earliest time on this clock at which the locks of a response have begun. */
  lockedAtMs({ nodeMs }: WorkResponse): number {
    return Math.min(this.#nowMs(), nodeMs + (this.#clockOffsetMs ?? 0));
  }

  /** Leaves the group. */
  end(): void {
    if (this.#state === 'ending' || this.#state === 'over') return;
    this.#state = 'ending';
    this.#stream.end();
  }

  drop(): void {
    if (this.#state === 'over') return;
    this.#over(undefined);
    this.#stream.abort(new RpcError('cancelled', 'the worker does not need this stream any more'));
  }

  /**
   * By default, nginx resets a stream after 1 MB. If the worker repeated 2 MB of results at once, each new stream would end before
   * its first confirmation.
   */
  #write(request: WorkRequest, outcomes: readonly Outcome[]): void {
    if (this.#repeating !== undefined) {
      this.#heldBack.push([request, outcomes]);
      return;
    }
    if (outcomes.some(({ isRepeated, value, reason }) => isRepeated === true && (value ?? reason) !== undefined))
      this.#repeating = outcomes;
    this.#stream.write(request);
  }

  #receive(response: WorkResponse): void {
    if (this.#state === 'over') return;
    const { confirmation, lockMs, lockGraceMs, nodeMs } = response;
    const { outcomes = [], sentMs = 0 } = (confirmation && this.#unconfirmed.shift()) ?? {};
    if (confirmation !== undefined) this.#clockOffsetMs = sentMs - nodeMs;
    else this.#clockOffsetMs ??= this.#openedMs - nodeMs;
    for (const outcome of outcomes) this.confirmedChars += charsOf(outcome);
    for (const [index, outcome] of outcomes.entries())
      this.#events.outcomeSettled(outcome, confirmation?.codes[index], { sentMs, lockMs, lockGraceMs });
    if (outcomes === this.#repeating && this.#state !== 'ending') {
      this.#repeating = undefined;
      for (const message of this.#heldBack.splice(0)) this.#write(...message);
    }
    this.#events.received(this, response);
  }

  #over(error: RpcError | undefined): void {
    if (this.#state === 'over') return;
    this.#state = 'over';
    this.#events.ended(this, error);
    for (const { outcomes, sentMs } of this.#unconfirmed.splice(0))
      for (const outcome of outcomes) this.#events.outcomeSettled(outcome, undefined, { sentMs, lockMs: 0 });
  }
}
