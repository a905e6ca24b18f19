/** xxHash32 with the seed 0, the checksum of lz4 frames. */

const prime1 = 0x9e3779b1 | 0;
const prime2 = 0x85ebca77 | 0;
const prime3 = 0xc2b2ae3d | 0;
const prime4 = 0x27d4eb2f;
const prime5 = 0x165667b1;
const stripeBytes = 16;

/** The hash of the bytes from `startAt` to `endsAt`, as a signed integer. */
export function xxhash32(view: DataView, startAt: number, endsAt: number): number {
  const length = endsAt - startAt;
  let at = endsAt - (length % stripeBytes);
  let hash = ((at === startAt ? prime5 : hashOfStripes(view, startAt, at)) + length) | 0;
  for (; at + 4 <= endsAt; at += 4)
    hash = Math.imul(rotated(hash + Math.imul(view.getInt32(at, true), prime3), 17), prime4);
  for (; at < endsAt; at += 1) hash = Math.imul(rotated(hash + Math.imul(view.getUint8(at), prime5), 11), prime1);
  hash = Math.imul(hash ^ (hash >>> 15), prime2);
  hash = Math.imul(hash ^ (hash >>> 13), prime3);
  return hash ^ (hash >>> 16);
}

function hashOfStripes(view: DataView, startAt: number, endsAt: number): number {
  let first = (prime1 + prime2) | 0;
  let second = prime2;
  let third = 0;
  let fourth = -prime1 | 0;
  for (let at = startAt; at < endsAt; at += stripeBytes) {
    first = mixed(first, view.getInt32(at, true));
    second = mixed(second, view.getInt32(at + 4, true));
    third = mixed(third, view.getInt32(at + 8, true));
    fourth = mixed(fourth, view.getInt32(at + 12, true));
  }
  return (rotated(first, 1) + rotated(second, 7) + rotated(third, 12) + rotated(fourth, 18)) | 0;
}

function mixed(accumulator: number, word: number): number {
  return Math.imul(rotated(accumulator + Math.imul(word, prime2), 13), prime1);
}

function rotated(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}
