/**
 * The spans of the tasks of one instance. An input record has a span `process`, and each of its results a span `send` that ends with the
 * commit. Stores keep no context, so a result that time makes due begins a trace.
 */
import { contentAttributes, type TraceContext, type TracedSpan, type Tracing } from '@ottla/client-core';
import type { Header } from '../encoding/codec.ts';
import type { AsyncCall, Receiver, TaskContext } from '../graph/graph.ts';
import { openSendSpansMax } from '../limits.ts';
import type { Input, InputRecord } from './input.ts';

/** Passes the record that was just taken from an input through the operators. */
export type RecordStep = (input: Input, record: InputRecord) => void;

/** Writes a result. Its headers are those of the input record, unless others are given. */
export type ResultWriter = (
  key: unknown,
  value: unknown,
  timestamp: number,
  partition?: number,
  headers?: readonly Header[],
) => void;

export class TaskTracing {
  readonly #tracing: Tracing;
  /** The recording spans of the latest uncommitted results. */
  readonly #sends = new Set<TracedSpan>();
  /** The spans of started calls whose results have not passed the operators yet. */
  readonly #calls = new Set<TracedSpan>();
  /** The parent of results. The active context would not do: outside of a record, it is that of the caller of `run`. */
  #current: TraceContext;

  constructor(tracing: Tracing) {
    this.#tracing = tracing;
    this.#current = tracing.root;
  }

  processing(partition: number, step: RecordStep): RecordStep {
    return (input, record) => {
      const { topic, offset, value, headers } = record;
      const key = input.failure === undefined ? input.key : undefined;
      const span = this.#tracing.startProcessing({ topic, partition, offset, key, value, headers });
      this.#below(span.context, () => span.run(() => step(input, record)));
    };
  }

  /** For a result that time has made due. It does not belong to the trace of the record that has advanced the time. */
  detached(receiver: Receiver): Receiver {
    const { root } = this.#tracing;
    return (key, value, timestamp, old) =>
      this.#below(root, () => this.#tracing.within(root, () => receiver(key, value, timestamp, old)));
  }

  /** For ticks, which would otherwise run in the trace of the caller of `run`. */
  alone(work: () => void): void {
    this.#tracing.within(this.#tracing.root, work);
  }

  /** The span of a call also covers the wait for earlier calls, and the operators behind it. */
  deferred(call: AsyncCall): AsyncCall {
    const parent = this.#current;
    let finish = call.finish;
    const start = async (): Promise<unknown> => {
      const span = this.#tracing.startInternal('mapAsync', parent);
      this.#calls.add(span);
      finish = (result) => {
        this.#calls.delete(span);
        this.#below(span.context, () => span.run(() => call.finish(result)));
      };
      try {
        return await span.within(async () => call.start());
      } catch (thrown) {
        this.#calls.delete(span);
        span.fail(thrown);
        throw thrown;
      }
    };
    return { ...call, start, finish: (result) => finish(result) };
  }

  writing(task: TaskContext, topic: string, write: ResultWriter): ResultWriter {
    return (key, value, timestamp, partition) => {
      const attributes = contentAttributes({ key, value });
      const span = this.#tracing.start('send', { parent: this.#current, topic, attributes });
      try {
        write(key, value, timestamp, partition, this.#tracing.injectorOf(span.context)(task.headers));
      } catch (thrown) {
        span.fail(thrown);
        throw thrown;
      }
      if (!span.isRecording) return;
      this.#sends.add(span);
      for (const oldest of this.#sends) {
        if (this.#sends.size <= openSendSpansMax) break;
        this.#sends.delete(oldest);
        oldest.end();
      }
      task.undo?.push(() => {
        if (this.#sends.delete(span))
          span.failAs('takenBack', 'the result was taken back, because its record has failed');
      });
    };
  }

  /** All results of all tasks are committed. */
  committed(): void {
    for (const span of this.#sends) span.end();
    this.#sends.clear();
  }

  /** The membership has ended. The records behind the last commit are processed again. */
  discarded(): void {
    for (const spans of [this.#sends, this.#calls]) {
      for (const span of spans) span.failAs('discarded', 'the instance has dropped its uncommitted work');
      spans.clear();
    }
  }

  #below(context: TraceContext, work: () => void): void {
    const outer = this.#current;
    this.#current = context;
    try {
      work();
    } finally {
      this.#current = outer;
    }
  }
}
