/** A span of a client, with the context for the work inside it. */
import { isError } from '@ottla/base';
import { OttlaClientError } from '../errors/client-error.ts';
import type { ApiSpan, OpenTelemetryApi, SpanAttributes, TraceContext } from '../options/open-telemetry.ts';

/** `SpanStatusCode.ERROR`. */
const errorStatus = 2;

/** It ends once: later calls of `end` and `fail` have no effect. */
export class TracedSpan {
  readonly context: TraceContext;
  readonly #api: OpenTelemetryApi;
  #span: ApiSpan | undefined;

  constructor(api: OpenTelemetryApi, span: ApiSpan, parent: TraceContext) {
    this.#api = api;
    this.#span = span;
    this.context = api.trace.setSpan(parent, span);
  }

  /** False if the trace is not sampled. Its context must travel nevertheless, or the next service would begin a trace. */
  get isRecording(): boolean {
    return this.#span?.isRecording() === true;
  }

  set(attributes: SpanAttributes): void {
    this.#span?.setAttributes(attributes);
  }

  /** Calls `work` with this span as the active one. */
  within<Result>(work: () => Result): Result {
    return this.#api.context.with(this.context, work) as Result;
  }

  /** Like `within`, and ends the span when `work` or its promise is done. Synchronous work costs no promise. */
  run<Result>(work: () => Result): Result {
    try {
      return this.within(() => {
        const result = work();
        if (isThenable(result)) return this.endWith(Promise.resolve(result)) as Result;
        this.end();
        return result;
      });
    } catch (thrown) {
      this.fail(thrown);
      throw thrown;
    }
  }

  /** Use the returned promise instead of `work`, so that a rejection which nobody handles is still reported. */
  endWith<Result>(work: Promise<Result>, resolved?: (result: Result) => void): Promise<Result> {
    return work.then(
      (result) => {
        resolved?.(result);
        this.end();
        return result;
      },
      (thrown: unknown) => {
        this.fail(thrown);
        throw thrown;
      },
    );
  }

  end(endMs?: number): void {
    const span = this.#span;
    this.#span = undefined;
    span?.end(endMs);
  }

  fail(thrown: unknown, endMs?: number): void {
    const message = isError(thrown) ? thrown.message : thrown;
    this.failAs(errorTypeOf(thrown), typeof message === 'string' ? message : '', endMs);
  }

  failAs(type: string, message: string, endMs?: number): void {
    this.set({ 'error.type': type });
    this.#span?.setStatus({ code: errorStatus, message });
    this.end(endMs);
  }
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}

/** A class that extends `Error` has the name "Error", unless it sets another. */
function errorTypeOf(thrown: unknown): string {
  if (thrown instanceof OttlaClientError && thrown.kafkaError !== undefined) return thrown.kafkaError;
  if (!isError(thrown)) return '_OTHER';
  return thrown.name === 'Error' ? thrown.constructor.name : thrown.name;
}
