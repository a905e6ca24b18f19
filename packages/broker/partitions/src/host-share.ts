import type { BrokerId } from '@ottla/base';
import { hostOf, type MetadataImage } from '@ottla/metadata-core';

/** The part of its host's disk and network that a broker has: 1 if it is alone, and a quarter if it is one of four. */
export function hostShareOf(image: MetadataImage, id: BrokerId): number {
  const host = hostOf(image, id);
  const siblings = [...image.brokers.values()].filter((other) => other.id !== id && hostOf(image, other.id) === host);
  return 1 / (1 + siblings.length);
}
