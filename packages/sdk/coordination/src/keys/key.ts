/** Keys, as clients see them. */
import { readJson } from '@ottla/base';
import { copyBytes, isBytes, SerializationError, shown } from '@ottla/client-core';
import { KeyEventKind, type Key as WireKey, type KeyEvent as WireKeyEvent } from '@ottla/rpc';

/** A key with its value. The caller may keep and change the bytes. */
export interface Key {
  readonly path: string;
  readonly value: Uint8Array;
  /** The revision that created the key. A recreated key gets a new one. */
  readonly createRevision: number;
  /** The revision of the last write. Compare it to change a key only if it is unchanged. */
  readonly modRevision: number;
  /** The number of writes since the key was created, including the creation. */
  readonly version: number;
  /** The session to which an ephemeral key belongs; 0 if the key is permanent. */
  readonly sessionId: number;
}

/** A change of a key. `expired`: it was deleted because its session expired. */
export interface KeyChange {
  readonly kind: 'put' | 'deleted' | 'expired';
  readonly path: string;
  /** The state after the change; undefined if the key was deleted. */
  readonly key: Key | undefined;
  /** The state before the change; undefined if the key did not exist. */
  readonly previous: Key | undefined;
}

/** A value: bytes, or a string that is encoded as UTF-8. */
export type Value = Uint8Array | string;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The value of a key as a string. Throws a `TypeError` if it is not UTF-8. */
export function textOf({ value }: Pick<Key, 'value'>): string {
  return decoder.decode(value);
}

/** The value of a key, parsed as JSON. An integer beyond 2^53 is a bigint. Throws if it is invalid. The caller must check the type of the result. */
export function jsonOf(key: Pick<Key, 'value'>): unknown {
  return readJson(textOf(key));
}

/** The bytes of a value. Throws a `SerializationError` for other types. */
export function bytesOf(value: Value): Uint8Array {
  if (typeof value === 'string') return encoder.encode(value);
  if (isBytes(value)) return copyBytes(value);
  throw new SerializationError(
    `a value is ${shown(value)}; it must be text or bytes, for example JSON.stringify(value)`,
  );
}

/** Copies the key, so that it does not keep the whole message in memory. */
export function keyOf(key: WireKey): Key;
export function keyOf(key: WireKey | undefined): Key | undefined;
export function keyOf(key: WireKey | undefined): Key | undefined {
  return key === undefined ? undefined : { ...key, value: key.value.slice() };
}

/** Converts an event to a change. */
export function changeOf({ kind, path, key, previous }: WireKeyEvent): KeyChange {
  return { kind: changeKind(kind, key), path, key: keyOf(key), previous: keyOf(previous) };
}

function changeKind(kind: WireKeyEvent['kind'], key: WireKey | undefined): KeyChange['kind'] {
  if (key !== undefined) return 'put';
  return kind === KeyEventKind.expired ? 'expired' : 'deleted';
}
