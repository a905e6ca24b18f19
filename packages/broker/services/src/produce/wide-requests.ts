/**
 * Appends a *wide* produce request, one with very many partitions, in slices of a few partitions, so that it delays no small request. Wide
 * requests keep their order. A small request for one of their topics queues behind them, because it may be from the same producer.
 */
import { backgroundStep } from '@ottla/base';
import { topicOf } from '@ottla/partitions';
import { batchHeaderBytes } from '@ottla/record-batch';
import { batchesAppendedPerTurnMax, batchesPerSlice, slicedBytesMax, slicePauseMsMax, sliceRunMs } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import type { ProducePartition, ProduceRequest } from './produce-types.ts';

type WideContext = ServiceContext<'clock' | 'timers' | 'metadata'>;

interface Waiting {
  readonly request: ProduceRequest;
  readonly append: (from: number, to: number) => void;
  readonly topics: ReadonlySet<string>;
  readonly bytes: number;
  /** The first partition of the next slice. */
  from: number;
}

/** Whether a request is sliced. A transactional one is not, because each slice would need its own call to the coordinator. */
function isWide({ partitions, transactionalId = '' }: ProduceRequest): boolean {
  return partitions.length > batchesAppendedPerTurnMax && transactionalId === '';
}

export class WideRequests {
  readonly #context: WideContext;
  /** The number of waiting requests for each name and id of a topic. */
  readonly #topics = new Map<string, number>();
  readonly #waiting: Waiting[] = [];
  #bytes = 0;
  #isRunning = false;
  #smallRequestsInFlight = 0;
  #endPause: (() => void) | undefined;
  #nextPauseMs = 0;

  constructor(context: WideContext) {
    this.#context = context;
  }

  takes(request: ProduceRequest): boolean {
    if (isWide(request)) return true;
    return this.#topics.size > 0 && [...this.#topicsOf(request.partitions)].some((topic) => this.#topics.has(topic));
  }

  /** Calls `append`, which must not throw, for each slice of the partitions. */
  add(request: ProduceRequest, append: Waiting['append']): void {
    const topics = this.#topicsOf(request.partitions);
    const bytes = request.partitions.reduce((sum, { batches }) => sum + batchHeaderBytes + (batches?.length ?? 0), 0);
    this.#count(topics, 1);
    this.#bytes += bytes;
    this.#waiting.push({ request, append, topics, bytes, from: 0 });
    while (this.#bytes > slicedBytesMax) this.#appendSlice();
    if (!this.#isRunning) void this.#run();
  }

  appendAll(): void {
    while (this.#waiting.length > 0) this.#appendSlice();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      if (isWide(first.request)) {
        await backgroundStep(this.#context);
        if (this.#smallRequestsInFlight > 0 && this.#context.clock.monotonicMs() >= this.#nextPauseMs)
          await this.#pause();
      }
      this.#appendSlice();
    }
    this.#isRunning = false;
  }

  #appendSlice(): void {
    const first = this.#waiting[0];
    if (first === undefined) return;
    const { request, from } = first;
    const end = request.partitions.length;
    first.from = isWide(request) ? Math.min(end, from + batchesPerSlice) : end;
    // Dequeue before the append, because its response may bring the next request.
    if (first.from === end) {
      this.#waiting.shift();
      this.#count(first.topics, -1);
      this.#bytes -= first.bytes;
    }
    first.append(from, first.from);
  }

  /** Notes a small request in flight. Slices pause meanwhile, because they would slow each event loop turn until its acknowledgement. */
  smallBegan(): void {
    this.#smallRequestsInFlight += 1;
  }

  smallEnded(): void {
    this.#smallRequestsInFlight -= 1;
    if (this.#smallRequestsInFlight === 0) this.#endPause?.();
  }

  /** Waits for the small requests in flight. Pauses take at most half of the time, and far less if such requests never stop. */
  #pause(): Promise<void> {
    const { clock, timers } = this.#context;
    const startMs = clock.monotonicMs();
    return new Promise((resolve) => {
      const timer = timers.after(slicePauseMsMax, () => this.#endPause?.());
      this.#endPause = () => {
        const nowMs = clock.monotonicMs();
        timer.cancel();
        this.#endPause = undefined;
        this.#nextPauseMs = nowMs + (this.#smallRequestsInFlight > 0 ? sliceRunMs : nowMs - startMs);
        timers.soon(resolve);
      };
    });
  }

  #count(topics: ReadonlySet<string>, change: number): void {
    for (const topic of topics) {
      const count = (this.#topics.get(topic) ?? 0) + change;
      if (count === 0) this.#topics.delete(topic);
      else this.#topics.set(topic, count);
    }
  }

  /** Both the names and the ids of the topics, because a client may switch from one to the other between two requests. */
  #topicsOf(items: readonly ProducePartition[]): Set<string> {
    const topics = new Set<string>();
    for (const { topic } of items) {
      if (topic.topicId !== undefined) topics.add(topic.topicId);
      topics.add(topic.name ?? topicOf(this.#context.metadata, topic)?.name ?? '');
    }
    return topics;
  }
}
