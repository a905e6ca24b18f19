/**
 * The part of `@opentelemetry/api` that the clients use. The application passes that module, so neither our code nor our types import it,
 * and a bundle has the same copy as the application.
 */
import { shown } from '../arguments/arguments.ts';
import { InvalidOptionError } from '../errors/errors.ts';

/** A `Context`: a span and baggage. Only the API reads it. */
export type TraceContext = object;

export type SpanAttributes = Record<string, string | number | boolean>;

/** A `SpanContext`. */
export interface SpanIds {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
}

export interface SpanLink {
  readonly context: SpanIds;
}

export interface ApiSpan {
  isRecording(): boolean;
  setAttributes(attributes: SpanAttributes): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  end(endTime?: number): void;
}

export interface ApiSpanOptions {
  kind?: number;
  attributes?: SpanAttributes;
  links?: SpanLink[];
  startTime?: number;
}

/** The module `@opentelemetry/api`, as `import * as openTelemetry` or `require` returns it. */
export interface OpenTelemetryApi {
  readonly ROOT_CONTEXT: TraceContext;
  readonly context: {
    active(): TraceContext;
    with(context: TraceContext, work: () => unknown): unknown;
  };
  readonly trace: {
    getTracer(
      name: string,
      version?: string,
    ): { startSpan(name: string, options?: ApiSpanOptions, context?: TraceContext): ApiSpan };
    setSpan(context: TraceContext, span: ApiSpan): TraceContext;
    getSpanContext(context: TraceContext): SpanIds | undefined;
    isSpanContextValid(ids: SpanIds): boolean;
  };
  readonly propagation: {
    fields(): string[];
    inject(
      context: TraceContext,
      carrier: unknown,
      setter?: { set(carrier: unknown, name: string, value: string): void },
    ): void;
    extract(
      context: TraceContext,
      carrier: unknown,
      getter?: { keys(carrier: unknown): string[]; get(carrier: unknown, name: string): string | string[] | undefined },
    ): TraceContext;
  };
}

/** Throws an `InvalidOptionError` unless the option is absent or has the module. */
export function checkOpenTelemetry(given: unknown): void {
  if (given === undefined || given === null) return;
  const members = Object(given) as Record<string, unknown>;
  if (['ROOT_CONTEXT', 'context', 'trace', 'propagation'].every((name) => typeof members[name] === 'object')) return;
  throw new InvalidOptionError(
    `openTelemetry is ${shown(given)}; it must be the whole module @opentelemetry/api, as "import * as openTelemetry" or "require" returns it`,
  );
}
