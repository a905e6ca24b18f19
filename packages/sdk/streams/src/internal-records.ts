/** Reads the records of an application's changelogs and repartition topics without its code, for tools that show them. */
import { isUtf8 } from 'node:buffer';
import { type ClientOptions, type Duration, serdes, textArgument } from '@ottla/client-core';
import { anyValue, type Codec, codecOf } from './encoding/codec.ts';
import { checkForeignClone } from './encoding/foreign-clone.ts';
import {
  binaryOf,
  bufferOfBinary,
  entriesEnd,
  packedKeyOf,
  sizedKeyAt,
  textOfBinary,
  timeAt,
  timeChars,
} from './encoding/ids.ts';
import { InternalKeys } from './encoding/keys.ts';
import { historyShape } from './operators/history.ts';
import { windowOf } from './operators/moving-windows.ts';
import { readManifest } from './runtime/manifest.ts';
import { clockId } from './state/store.ts';
import { daysIn } from './time/calendar.ts';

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
  client: ClientOptions<Duration> = {},
): Promise<InternalRecords | undefined> {
  const { topics: manifest } = await readManifest(client, textArgument('applicationId', applicationId));
  const entry = Object.hasOwn(manifest, topic) ? manifest[topic] : undefined;
  const [, shape, keys = '', values] =
    /^(.*) \(keys: (\w+)(?:, values: (\w+))?\)$/.exec(entry?.was ?? entry?.shape ?? '') ?? [];
  if (shape === undefined) return undefined;
  const keyOf = unpackerOf(keys, anyKeyOf);
  if (values !== undefined) return changelogOf(shape, keyOf, unpackerOf(values, anyValueOf));
  // Text keys, and the JSON of values, are readable as they are.
  return {
    key: (key) => (keys === 'custom' || (keys === 'any' && isUtf8(key)) ? undefined : keyOf(binaryOf(key))),
    value: (value) => (isClone(value) ? anyValueOf(binaryOf(value)) : undefined),
  };
}

/** A negative number of a serde begins with ff too, but seldom with the version of V8's format behind it. */
const isClone = (bytes: Uint8Array): boolean => bytes[0] === 0xff && (bytes[1] ?? 0) >= 13 && (bytes[1] ?? 0) < 32;

/** The application's own readers trust their bytes. These two do not. */
function anyValueOf(packed: string): unknown {
  if (!packed.startsWith('\xff')) return JSON.parse(textOfBinary(packed));
  checkForeignClone(packed);
  return anyValue.unpack(packed);
}

function anyKeyOf(packed: string): unknown {
  if (packed.startsWith('\xfa') && packed.length !== 9) throw new RangeError('a number in a key has eight bytes');
  return new InternalKeys().unpack(packed);
}

function unpackerOf(format: string, own: Unpack): Unpack {
  if (format === 'any') return own;
  const serde = Object.entries(serdes).find(([name]) => name === format)?.[1];
  const codec = serde && codecOf(serde, '', 'value');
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
    if (shape === historyShape) return { entry: entryOf(name.slice(1)) };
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
  const [, timeZone] = / in days of ([^,]+)/.exec(shape) ?? [];
  if (timeZone !== undefined) {
    const dayOf = daysIn(timeZone);
    return (id) => ({ key: keyOf(id.slice(timeChars)), start: dateAt(id, 0), end: dateOf(dayOf(timeAt(id, 0)).end) });
  }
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
  if (shape !== 'subscriptions' && shape !== historyShape && !shape.startsWith('join with a table'))
    return (id) => keyOf(packedKeyOf(id));
  return (id) => {
    const key = sizedKeyAt(packedKeyOf(id), 0);
    const rest = packedKeyOf(id).slice(2 + key.length);
    // The topology does not store the format of a subscriber's key.
    if (shape === 'subscriptions')
      return { key: keyOf(key), subscriber: unpackerOf('custom', anyValueOf)(rest.slice(1)) };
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
