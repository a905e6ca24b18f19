/** Encodes the keys and values of a coordinator's records. */
import { concatBytes } from '@ottla/base';
import { Writer } from '@ottla/kafka-protocol';
import { sharedBufferBytes } from '../limits.ts';

/**
 * Many small records share one buffer, because an allocation for each key and value would cost more than the rest of a
 * commit. The parts that were handed out do not change afterwards.
 */
let shared = new Writer(sharedBufferBytes);
let chunksTaken = 0;

/** Encodes a key or value: a 16-bit type or version, followed by what `encode` writes. */
export function written(version: number, encode: (writer: Writer) => void): Uint8Array {
  if (shared.size > sharedBufferBytes / 2) renewShared();
  try {
    shared.int16(version);
    encode(shared);
  } catch (error) {
    renewShared();
    throw error;
  }
  const own = shared.finish().slice(chunksTaken);
  chunksTaken += own.length;
  const [first] = own;
  return own.length === 1 && first !== undefined ? first : concatBytes(own);
}

function renewShared(): void {
  shared = new Writer(sharedBufferBytes);
  chunksTaken = 0;
}
