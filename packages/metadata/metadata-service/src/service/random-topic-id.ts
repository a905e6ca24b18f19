import type { Randomness, TopicId } from '@ottla/base';

/** 128 random bits, of which one is always set, so that the id is never that of no topic. */
export function randomTopicId(randomness: Randomness): TopicId {
  const bytes = new Uint8Array(16);
  randomness.fill(bytes);
  bytes[0] = (bytes[0] ?? 0) | 1;
  return bytes.toHex() as TopicId;
}
