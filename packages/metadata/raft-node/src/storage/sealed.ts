/**
 * The envelope of every stored value: CRC-32C (4 bytes, over the key and all that follows), version (1 byte), fields.
 * The checksum includes the key, so it also detects a value under a wrong key.
 */
import type { Crc32c } from '@ottla/base';
import type { Membership } from '@ottla/raft-core';
import { FieldWriter } from './fields.ts';

/** The version of all layouts of this package. */
const formatVersion = 1;
/** The version of a value with the directories of voters. Version 0.7.0 then reports a later version, and not a damaged store. */
const directoriesVersion = 2;
const headerBytes = 5;

/** A writer that has reserved the bytes of the envelope. */
export function sealable(bytes = 96, membership?: Membership): FieldWriter {
  return new FieldWriter(bytes + headerBytes)
    .uint32(0)
    .byte(membership?.directories ? directoriesVersion : formatVersion);
}

/** The finished value. */
export function seal(key: Uint8Array, fields: FieldWriter, crc32c: Crc32c): Uint8Array {
  const value = fields.take();
  new DataView(value.buffer, value.byteOffset).setUint32(0, crc32c(value.subarray(4), crc32c(key)));
  return value;
}

/** `newer`: written by a later version, which this one cannot read. */
export type Opened =
  | { readonly kind: 'sound'; readonly fields: Uint8Array }
  | { readonly kind: 'damaged' }
  | { readonly kind: 'newer'; readonly version: number };

export function open(key: Uint8Array, value: Uint8Array, crc32c: Crc32c): Opened {
  if (value.byteLength < headerBytes) return { kind: 'damaged' };
  const checksum = new DataView(value.buffer, value.byteOffset).getUint32(0);
  if (checksum !== crc32c(value.subarray(4), crc32c(key))) return { kind: 'damaged' };
  const version = value[4] ?? 0;
  if (version !== formatVersion && version !== directoriesVersion) return { kind: 'newer', version };
  return { kind: 'sound', fields: value.subarray(headerBytes) };
}
