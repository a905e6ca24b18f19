/** Encodes replies for the metadata log: the JSON text and then the byte strings, each after its length in 4 bytes. */
import { type MetadataReply, requestReplyBytesMax } from '@ottla/metadata-core';
import { decodeValue, encodeValue } from '../peers/wire/wire-value.ts';

/** Empty if the reply is too large to store. */
export function encodeReply(reply: MetadataReply): Uint8Array {
  const { text, parts } = encodeValue(reply);
  const all = [text, ...parts];
  const length = all.reduce((sum, { byteLength }) => sum + 4 + byteLength, 0);
  if (length > requestReplyBytesMax) return new Uint8Array(0);
  const bytes = new Uint8Array(length);
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const part of all) {
    view.setUint32(at, part.byteLength);
    bytes.set(part, at + 4);
    at += 4 + part.byteLength;
  }
  return bytes;
}

/** Undefined if the reply was too large to store. The result does not share memory with `bytes`. */
export function decodeReply(bytes: Uint8Array): MetadataReply | undefined {
  if (bytes.byteLength === 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const all: Uint8Array[] = [];
  for (let at = 0; at < bytes.byteLength;) {
    const length = view.getUint32(at);
    all.push(bytes.slice(at + 4, at + 4 + length));
    at += 4 + length;
  }
  const [text = new Uint8Array(0), ...parts] = all;
  return decodeValue({ text, parts }) as MetadataReply;
}
