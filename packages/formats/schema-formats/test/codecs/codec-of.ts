import { type Codecs, loadCodecs, parseSchema, type SchemaType } from '../../src/index.ts';

export async function codecsOf(type: SchemaType, schema: unknown, reader?: unknown): Promise<Codecs> {
  const parse = (one: unknown) => parseSchema({ type, text: type === 'PROTOBUF' ? String(one) : JSON.stringify(one) });
  return loadCodecs(await parse(schema), { reader: reader === undefined ? undefined : await parse(reader) });
}

export const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
/** The bytes behind the prefix of schema 1. */
export const framed = (digits: string): Uint8Array => Buffer.from(`0000000001${digits}`, 'hex');

/** Copies of the bytes with one byte changed, or cut off. */
export function* damaged(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 5; at < bytes.length; at++) {
    yield bytes.subarray(0, at);
    for (const byte of [0, 3, 0x7f, 0xff]) yield Uint8Array.from(bytes).with(at, byte);
  }
}
