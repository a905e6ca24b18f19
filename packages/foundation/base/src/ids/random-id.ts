import type { Randomness } from '../ports/randomness.ts';

/** 128 random bits as 32 hexadecimal digits. */
export function randomHex(randomness: Pick<Randomness, 'fill'>): string {
  const bytes = new Uint8Array(16);
  randomness.fill(bytes);
  return bytes.toHex();
}

/** The same in the form of a UUID, which Kafka's member ids have. */
export function randomUuid(randomness: Pick<Randomness, 'fill'>): string {
  return randomHex(randomness).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
