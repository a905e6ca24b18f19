/**
 * A hash of 128 bits for record keys (MurmurHash3, x86, 128 bits, seed 0). Compaction remembers hashes instead of keys,
 * so two different keys must never have the same one. With 10^9 keys, the probability of that is about 10^-21.
 */

const c1 = 0x239b_961b;
const c2 = 0xab0e_9789;
const c3 = 0x38b3_4ae5;
const c4 = 0xa1e3_8b93;
const blockBytes = 16;

/** The number of 32-bit words in a hash. */
export const keyHashWords = 4;

/** Writes the hash of `bytes` from `from` (inclusive) to `to` (exclusive) into `target`, from the word `at` on. */
export function hashKey(bytes: Uint8Array, from: number, to: number, target: Uint32Array, at: number): void {
  let h1 = 0;
  let h2 = 0;
  let h3 = 0;
  let h4 = 0;
  let position = from;
  for (; position + blockBytes <= to; position += blockBytes) {
    h1 = mix(h1 ^ scramble(word(bytes, position), c1, 15, c2), 19, h2, 0x561c_cd1b);
    h2 = mix(h2 ^ scramble(word(bytes, position + 4), c2, 16, c3), 17, h3, 0x0bca_a747);
    h3 = mix(h3 ^ scramble(word(bytes, position + 8), c3, 17, c4), 15, h4, 0x96cd_1c35);
    h4 = mix(h4 ^ scramble(word(bytes, position + 12), c4, 18, c1), 13, h1, 0x32ac_3b17);
  }
  const length = to - from;
  h1 ^= scramble(rest(bytes, position, to), c1, 15, c2) ^ length;
  h2 ^= scramble(rest(bytes, position + 4, to), c2, 16, c3) ^ length;
  h3 ^= scramble(rest(bytes, position + 8, to), c3, 17, c4) ^ length;
  h4 ^= scramble(rest(bytes, position + 12, to), c4, 18, c1) ^ length;
  h1 = (h1 + h2 + h3 + h4) | 0;
  h2 = finish((h2 + h1) | 0);
  h3 = finish((h3 + h1) | 0);
  h4 = finish((h4 + h1) | 0);
  h1 = (finish(h1) + h2 + h3 + h4) | 0;
  target[at] = h1;
  target[at + 1] = h2 + h1;
  target[at + 2] = h3 + h1;
  target[at + 3] = h4 + h1;
}

function word(bytes: Uint8Array, at: number): number {
  return (
    (bytes[at] as number) |
    ((bytes[at + 1] as number) << 8) |
    ((bytes[at + 2] as number) << 16) |
    ((bytes[at + 3] as number) << 24)
  );
}

/** A word at the end of the key. Missing bytes are 0. */
function rest(bytes: Uint8Array, at: number, to: number): number {
  let value = 0;
  for (let index = Math.min(3, to - at - 1); index >= 0; index -= 1)
    value = (value << 8) | (bytes[at + index] as number);
  return value;
}

function scramble(value: number, first: number, turn: number, second: number): number {
  return Math.imul(rotate(Math.imul(value, first), turn), second);
}

function mix(value: number, turn: number, next: number, add: number): number {
  return (Math.imul((rotate(value, turn) + next) | 0, 5) + add) | 0;
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

function finish(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return mixed ^ (mixed >>> 16);
}
