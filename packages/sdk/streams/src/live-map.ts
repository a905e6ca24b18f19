/** A compacted topic as a map that stays current. */
import { type ClientOptions, type Duration } from '@ottla/client-core';
import type { PartitionPosition } from '@ottla/consumer';
import type { InputTopic } from './dsl/options.ts';
import { Topology } from './dsl/topology.ts';
import type { View } from './queries/views.ts';
import { Streams } from './streams.ts';

/**
 * A map of a topic's latest values that stays up to date. If an error stops it, such as a record that cannot be
 * decoded, reads throw that error.
 */
export interface LiveMap<Key, Value> extends View<Key, Value>, Iterable<[Key, Value]>, AsyncDisposable {
  /** Whether the key has a value. */
  has(key: Key): boolean;
  /** Takes the result of `producer.send`, and resolves when the map includes that record. */
  waitFor(written: PartitionPosition, options?: { readonly signal?: AbortSignal }): Promise<void>;
  /** Stops reading, and disconnects. */
  close(timeout?: Duration): Promise<void>;
}

export interface LiveMapOptions<Time extends Duration = number> extends ClientOptions<Time> {
  /** Cancels the initial load, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * A directory that only this program uses. The map is then on disk, and a restart reads only new records. Default: it
   * is in memory.
   */
  readonly stateDirectory?: string;
  /** What to do with a record that cannot be decoded. Default: `stop`. */
  readonly onError?: 'stop' | 'skip';
}

/**
 * Creates a `LiveMap`, and resolves when it has loaded all records that the topic had when you called it. It needs no
 * consumer group and creates no topic. If the topic is not compacted and has no retention of its own, it turns retention off.
 *
 * @example
 * await using client = await connect();
 * const prices = await liveMap('prices', { client });
 * console.log(prices.get('apple'));
 */
export async function liveMap<Key = string, Value = string>(
  topic: string | InputTopic<Key, Value>,
  { signal, ...options }: LiveMapOptions<Duration> = {},
): Promise<LiveMap<NonNullable<Key>, NonNullable<Value>>> {
  const topology = new Topology();
  const table = topology.globalTable(topic);
  const streams = new Streams(topology, { ...options, applicationId: `map-${table.name}`.slice(0, 100) });
  let failure: Error | undefined;
  // oxlint-disable-next-line ottla/contained-callbacks -- it only stores the error
  streams.run().catch((thrown: unknown) => {
    failure = thrown as Error;
  });
  await streams.start({ signal });
  const rows = streams.view(table);
  const view = (): typeof rows => {
    if (failure !== undefined) throw failure;
    return rows;
  };
  return {
    get: (key) => view().get(key),
    has: (key) => view().get(key) !== undefined,
    range: (range) => view().range(range),
    [Symbol.iterator]: () => view().range()[Symbol.iterator](),
    waitFor: (written, waiting) => streams.waitFor(written, waiting),
    close: (timeout) => streams.close(timeout),
    [Symbol.asyncDispose]: () => streams.close(),
  };
}
