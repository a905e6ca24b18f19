/**
 * Spans by OpenTelemetry's conventions for messaging, and their context in the headers of records. The propagator of the application
 * decides which headers those are. A client without the option `openTelemetry` has no such object.
 */

import { ottlaVersion, randomUuid } from '@ottla/base';
import type { Duration } from '../arguments/duration.ts';
import { spanLinksMax } from '../limits.ts';
import { platformOf } from '../main.ts';
import type { OpenTelemetryApi, SpanAttributes, SpanIds, SpanLink, TraceContext } from '../options/open-telemetry.ts';
import { bootstrapServersOf, type ClientOptions, clientIdDefault, withClientDefaults } from '../options/options.ts';
import { TracedSpan } from './traced-span.ts';

export interface TracedHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** A record that was read. */
export interface TracedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: unknown;
  readonly value: unknown;
  readonly headers: readonly TracedHeader[];
}

export interface SpanStart {
  readonly parent: TraceContext;
  /** Undefined for records of several topics. */
  readonly topic: string | undefined;
  readonly attributes: SpanAttributes;
  readonly links?: SpanLink[];
  readonly startMs?: number;
}

/** The name, the type and the `SpanKind` of each operation. `relay` sends records that have a context of their own. */
const operations = {
  send: ['send', 'send', 3],
  relay: ['send', 'send', 2],
  poll: ['poll', 'receive', 2],
  process: ['process', 'process', 4],
  commit: ['commit', 'settle', 2],
  ack: ['ack', 'settle', 2],
  nack: ['nack', 'settle', 2],
} as const;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export class Tracing {
  readonly #api: OpenTelemetryApi;
  readonly #client: SpanAttributes;
  readonly #group: SpanAttributes;

  /** Undefined if the options do not ask for traces. `group` is that of a client which reads. */
  static of(given: ClientOptions<Duration>, group?: string): Tracing | undefined {
    const options = withClientDefaults(given);
    if (!options.openTelemetry) return undefined;
    const [{ host, port }] = bootstrapServersOf(options);
    // The instances of a service share their `clientId`, on which quotas depend, and the conventions ask for a unique id.
    const instance = randomUuid(platformOf(options).randomness).slice(0, 8);
    const client = {
      // Kafka's clients report the same topics under this system, and a backend joins both sides by it.
      'messaging.system': 'kafka',
      'messaging.client.id': `${options.clientId ?? clientIdDefault}@${instance}`,
      'server.address': host,
      'server.port': port,
    };
    return new Tracing(options.openTelemetry, client, group);
  }

  private constructor(api: OpenTelemetryApi, client: SpanAttributes, group: string | undefined) {
    this.#api = api;
    this.#client = client;
    this.#group = group === undefined ? {} : { 'messaging.consumer.group.name': group };
  }

  /** The context outside of all traces. */
  get root(): TraceContext {
    return this.#api.ROOT_CONTEXT;
  }

  get active(): TraceContext {
    return this.#api.context.active();
  }

  within(context: TraceContext, work: () => void): void {
    this.#api.context.with(context, work);
  }

  start(operation: keyof typeof operations, { parent, topic, attributes, links = [], startMs }: SpanStart): TracedSpan {
    const [name, type, kind] = operations[operation];
    const all = {
      'messaging.operation.name': name,
      'messaging.operation.type': type,
      ...this.#client,
      ...(type === 'send' ? {} : this.#group),
      ...(topic === undefined ? {} : { 'messaging.destination.name': topic }),
      ...attributes,
    };
    const options = { kind, attributes: all, links, ...(startMs === undefined ? {} : { startTime: startMs }) };
    return this.#start(topic === undefined ? name : `${name} ${topic}`, options, parent);
  }

  /** A span for work that is no operation of messaging. */
  startInternal(name: string, parent: TraceContext): TracedSpan {
    return this.#start(name, {}, parent);
  }

  /** Continues the trace of a record, with a link to the span of `ambient`. A record without a context continues `ambient`. */
  startProcessing(
    record: TracedRecord,
    attributes: SpanAttributes = {},
    ambient: TraceContext = this.root,
  ): TracedSpan {
    const parent = this.#api.propagation.extract(ambient, record.headers, headerGetter);
    const [own, outer] = [this.#idsOf(parent), this.#idsOf(ambient)];
    const linked = own?.spanId === outer?.spanId ? [] : [own, outer];
    return this.start('process', {
      parent,
      topic: record.topic,
      attributes: { ...contentAttributes(record), ...positionAttributes(record), ...attributes },
      links: linked.flatMap((context) => (context === undefined ? [] : [{ context }])),
    });
  }

  /** The span that the headers name. Undefined if they name none, or are invalid. */
  spanIn(headers: readonly TracedHeader[]): SpanIds | undefined {
    if (headers.length === 0) return undefined;
    return this.#idsOf(this.#api.propagation.extract(this.root, headers, headerGetter));
  }

  /** One link for each span that has sent some of the records. */
  linksTo<Item>(records: readonly Item[], spanOf: (record: Item) => SpanIds | undefined): SpanLink[] {
    const links = new Map<string, SpanLink>();
    for (const record of records) {
      if (links.size === spanLinksMax) break;
      const context = spanOf(record);
      if (context !== undefined) links.set(context.traceId + context.spanId, { context });
    }
    return [...links.values()];
  }

  /**
   * Returns a function that adds the context to a copy of headers. It removes the headers of an earlier context, because an old
   * `tracestate` would seem to belong to the new `traceparent`. Baggage belongs to no span, so that of the record stays.
   */
  injectorOf(context: TraceContext): (headers: readonly TracedHeader[]) => readonly TracedHeader[] {
    const { propagation } = this.#api;
    const added: TracedHeader[] = [];
    propagation.inject(context, added, {
      set: (_added, key, text) => added.push({ key, value: encoder.encode(text) }),
    });
    const replaced = new Set(propagation.fields().map((name) => name.toLowerCase()));
    replaced.delete('baggage');
    return (headers) => {
      if (added.length === 0) return headers;
      const kept = headers.filter(({ key }) => !replaced.has(key.toLowerCase()));
      return [...kept, ...added.filter(({ key }) => lastHeader(kept, key) === undefined)];
    };
  }

  /** The tracer is not kept, because the application may register its provider after it has created the client. */
  #start(name: string, options: object, parent: TraceContext): TracedSpan {
    const span = this.#api.trace.getTracer('ottla', ottlaVersion).startSpan(name, options, parent);
    return new TracedSpan(this.#api, span, parent);
  }

  #idsOf(context: TraceContext): SpanIds | undefined {
    const ids = this.#api.trace.getSpanContext(context);
    return ids !== undefined && this.#api.trace.isSpanContextValid(ids) ? ids : undefined;
  }
}

/** The attributes of a single record. Keys other than text have no form on which all readers agree. */
export function contentAttributes({ key, value }: { readonly key?: unknown; readonly value: unknown }): SpanAttributes {
  return {
    ...(typeof key === 'string' ? { 'messaging.kafka.message.key': key } : {}),
    ...(value === null ? { 'messaging.kafka.message.tombstone': true } : {}),
  };
}

/** A negative offset is unknown. */
export function positionAttributes({
  partition,
  offset = -1,
}: {
  readonly partition: number;
  readonly offset?: number;
}): SpanAttributes {
  return {
    'messaging.destination.partition.id': String(partition),
    ...(offset < 0 ? {} : { 'messaging.kafka.offset': offset }),
  };
}

/** The topic of all these records; undefined if they have several. */
export function commonTopicOf(records: readonly { readonly topic: string }[]): string | undefined {
  const topic = records[0]?.topic;
  return records.every((record) => record.topic === topic) ? topic : undefined;
}

const headerGetter = {
  keys: (headers: readonly TracedHeader[]): string[] => headers.map(({ key }) => key),
  get: (headers: readonly TracedHeader[], name: string): string | undefined => {
    const bytes = lastHeader(headers, name)?.value;
    return bytes ? decoder.decode(bytes) : undefined;
  },
};

/** A client that appends its context to those of a record puts the newest one last. Gateways from HTTP may change the case of names. */
function lastHeader(headers: readonly TracedHeader[], name: string): TracedHeader | undefined {
  const wanted = name.toLowerCase();
  return headers.findLast(({ key }) => key.toLowerCase() === wanted);
}
