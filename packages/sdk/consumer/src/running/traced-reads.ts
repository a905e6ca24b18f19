/** The spans of a consumer. Records that only wait in its buffer have none. */
import type { Clock } from '@ottla/base';
import {
  ClosedError,
  commonTopicOf,
  positionAttributes,
  type SpanStart,
  type TracedSpan,
  type Tracing,
  WakeupError,
} from '@ottla/client-core';
import type { ConsumerRecord } from '../record.ts';
import { firstOf, type RunSettings } from './run-options.ts';

/** A span has one parent. So that of a record continues its trace, and that of a batch begins a trace with links. */
export function withTracedHandlers<Key, Value>(
  tracing: Tracing,
  settings: RunSettings<Key, Value>,
): RunSettings<Key, Value> {
  const { kind, handle } = settings;
  const start = (records: readonly ConsumerRecord<Key, Value>[]): TracedSpan => {
    if (kind === 'record') return tracing.startProcessing(firstOf(records));
    const about = aboutRecords(tracing, records);
    const { partition } = firstOf(records);
    const attributes = { ...about.attributes, ...(kind === 'partition' && positionAttributes({ partition })) };
    return tracing.start('process', { ...about, attributes, parent: tracing.root });
  };
  return { ...settings, handle: (records) => start(records).run(() => handle(records)) };
}

/** The span is made afterwards, because an idle consumer would otherwise begin a trace with each empty poll. */
export async function pollTraced<Key, Value>(
  tracing: Tracing,
  clock: Clock,
  poll: () => Promise<ConsumerRecord<Key, Value>[]>,
): Promise<ConsumerRecord<Key, Value>[]> {
  const [parent, startMs] = [tracing.active, clock.wallMs()];
  const records = await poll().catch((thrown: unknown) => {
    if (!(thrown instanceof WakeupError || thrown instanceof ClosedError))
      tracing.start('poll', { parent, startMs, topic: undefined, attributes: {} }).fail(thrown, clock.wallMs());
    throw thrown;
  });
  if (records.length > 0)
    tracing.start('poll', { parent, startMs, ...aboutRecords(tracing, records) }).end(clock.wallMs());
  return records;
}

function aboutRecords(
  tracing: Tracing,
  records: readonly ConsumerRecord<unknown, unknown>[],
): Omit<SpanStart, 'parent'> {
  return {
    topic: commonTopicOf(records),
    attributes: { 'messaging.batch.message_count': records.length },
    links: tracing.linksTo(records, ({ headers }) => tracing.spanIn(headers)),
  };
}
