/** OpenTelemetry's SDK for the tests of one file, and the spans that it has recorded. */
import * as openTelemetry from '@opentelemetry/api';
import { NodeTracerProvider, type ReadableSpan } from '@opentelemetry/sdk-trace-node';
import { afterAll, beforeAll, beforeEach } from 'vitest';

/** In the order of their ends. */
export const spans: ReadableSpan[] = [];
/** Spans that have begun and not ended. */
export const openSpans = new Set<ReadableSpan>();

export function recordSpans(): void {
  beforeAll(() => {
    const recorder = {
      onStart: (span: ReadableSpan) => void openSpans.add(span),
      onEnd: (span: ReadableSpan) => void (openSpans.delete(span), spans.push(span)),
      forceFlush: () => Promise.resolve(),
      shutdown: () => Promise.resolve(),
    };
    new NodeTracerProvider({ spanProcessors: [recorder] }).register();
  });
  beforeEach(() => {
    spans.length = 0;
    openSpans.clear();
  });
  // The next test file runs in the same process.
  afterAll(() => {
    for (const api of [openTelemetry.trace, openTelemetry.context, openTelemetry.propagation]) api.disable();
  });
}

export function inSpan<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  return openTelemetry.trace.getTracer('test').startActiveSpan(name, (span) => work().finally(() => span.end()));
}

/** Makes a span, as the code of an application would. */
export function mark(name: string): void {
  openTelemetry.trace.getTracer('test').startSpan(name).end();
}

export const named = (name: string): ReadableSpan[] => spans.filter((span) => span.name === name);

const spanOf = (id: string): ReadableSpan | undefined => spans.find((span) => span.spanContext().spanId === id);

/** For each span with this name, the names from its root down to it, with the types of errors. A span of another program is its id. */
export function pathsTo(name: string): string[] {
  return named(name).map((span) => pathOf(span.spanContext().spanId));
}

export function linksOf(span: ReadableSpan | undefined): string[] {
  return span?.links.map(({ context }) => pathOf(context.spanId)) ?? [];
}

function pathOf(id: string): string {
  const span = spanOf(id);
  if (span === undefined) return id;
  const error = span.attributes['error.type'];
  const own = typeof error === 'string' ? `${span.name} (${error})` : span.name;
  return span.parentSpanContext === undefined ? own : `${pathOf(span.parentSpanContext.spanId)} > ${own}`;
}
