/** Reads the records of an application's changelogs and repartition topics without its code, for tools that show them. */
import { isUtf8 } from 'node:buffer';
import { type ClientOptions, serdes, textArgument } from '@ottla/client-core';
import { anyValue, type Codec, codecOf } from './encoding/codec.ts';
import { binaryOf, bufferOfBinary, entriesEnd, packedKeyOf, sizedKeyAt, timeAt, timeChars } from './encoding/ids.ts';
import { InternalKeys } from './encoding/keys.ts';
import { windowOf } from './operators/moving-windows.ts';
import { readManifest } from './runtime/manifest.ts';
import { clockId } from './state/store.ts';

/**
 * Both functions throw for bytes that the application cannot have written. They return undefined for a part that has only the
 * bytes of a serde. Within an entry, the data of a user's serde is text if it is UTF-8, and otherwise bytes.
 */
export interface InternalRecords {
  /** The key of a table, or an object with `key` and its window or time. */
  key(key: Uint8Array): unknown;
  /** For a changelog, `{ value, time }`. */
  value(value: Uint8Array, key: Uint8Array | null): unknown;
}

type Unpack = Codec['unpack'];

/** Undefined unless the application has this internal topic. It reads the topic `APPLICATION-topology`, which must exist. */
export async function internalRecordsOf(
  applicationId: string,
  topic: string,
  client: ClientOptions = {},
): Promise<InternalRecords | undefined> {
  const manifest = await readManifest(client, textArgument('applicationId', applicationId));
  const entry = Object.hasOwn(manifest, topic) ? manifest[topic] : undefined;
  const [, shape, keys = '', values] =
    /^(.*) \(keys: (\w+)(?:, values: (\w+))?\)$/.exec(entry?.was ?? entry?.shape ?? '') ?? [];
  if (shape === undefined) return undefined;
  const keyOf = unpackerOf(keys, new InternalKeys());
  if (values !== undefined) return changelogOf(shape, keyOf, unpackerOf(values, anyValue));
  // Text keys, and the JSON of values, are readable as they are.
  return {
    key: (key) => (keys === 'custom' || (keys === 'any' && isUtf8(key)) ? undefined : keyOf(binaryOf(key))),
    value: (value) => (value[0] === 0xff ? anyValue.decode(value) : undefined),
  };
}

function unpackerOf(format: string, own: Codec): Unpack {
  const serde = Object.entries(serdes).find(([name]) => name === format)?.[1];
  const codec = format === 'any' ? own : serde && codecOf(serde, '', 'value');
  return (packed) => {
    if (codec !== undefined) return codec.unpack(packed);
    const bytes = bufferOfBinary(packed);
    return isUtf8(bytes) ? bytes.toString() : bytes;
  };
}

/** The operators build these ids; `Store` adds its clock and its queue of due items. */
function changelogOf(shape: string, keyOf: Unpack, valueOf: Unpack): InternalRecords {
  const entryOf = entryReaderOf(shape, keyOf);
  const dueOf = (name: string): object => {
    if (shape.endsWith('timers')) return { key: keyOf(name) };
    if (!shape.startsWith('join with a table')) return { entry: entryOf(name) };
    return name.startsWith('r')
      ? { key: keyOf(name.slice(1 + timeChars)) }
      : { row: keyOf(sizedKeyAt(packedKeyOf(name.slice(1)), 0)) };
  };
  return {
    key: (key) => {
      const id = binaryOf(key);
      if (id === clockId) return { clock: 'event time' };
      if (id < entriesEnd) return entryOf(id);
      return { due: dateAt(id, entriesEnd.length), ...dueOf(id.slice(entriesEnd.length + timeChars)) };
    },
    value: (value, key) => {
      const [stored, id] = [binaryOf(value), key === null ? '' : binaryOf(key)];
      const [time, packed] = [dateAt(stored, 0), stored.slice(timeChars)];
      if (id === clockId) return { time, latestRecord: dateAt(stored, timeChars) };
      return id >= entriesEnd && packed === '' ? { time } : { value: valueOf(packed), time };
    },
  };
}

function entryReaderOf(shape: string, keyOf: Unpack): Unpack {
  const [, kind, size] = / in (\w+) windows of (\d+) ms/.exec(shape) ?? [];
  if (kind !== undefined)
    return (id) => {
      const [sizeMs, first] = [Number(size), timeAt(id, 0)];
      const { key, start, end } =
        kind === 'fixed' ? { key: id.slice(timeChars), start: first, end: first + sizeMs } : windowOf(id, kind, sizeMs);
      return { key: keyOf(key), start: dateOf(start), end: dateOf(end) };
    };
  if (shape.includes('join of streams'))
    return (id) => {
      const side = /^l/i.test(id) ? 'left' : 'right';
      if (id.length === 1) return { clock: side };
      const key = sizedKeyAt(id, 1 + timeChars);
      return { key: keyOf(key), side, time: dateAt(id, 1 + timeChars + 2 + key.length) };
    };
  if (shape !== 'subscriptions' && !shape.startsWith('join with a table')) return (id) => keyOf(packedKeyOf(id));
  return (id) => {
    const key = sizedKeyAt(packedKeyOf(id), 0);
    const rest = packedKeyOf(id).slice(2 + key.length);
    // The topology does not store the format of a subscriber's key.
    if (shape === 'subscriptions')
      return { key: keyOf(key), subscriber: unpackerOf('custom', anyValue)(rest.slice(1)) };
    return { key: keyOf(key), time: dateAt(rest, 0) };
  };
}

function dateOf(timeMs: number): Date {
  if (Number.isNaN(timeMs)) throw new RangeError('it ends before its time');
  return new Date(timeMs);
}

/** Null for the time -1, which a store has before its first record. */
function dateAt(id: string, at: number): Date | null {
  const timeMs = timeAt(id, at);
  return timeMs === -1 ? null : dateOf(timeMs);
}
