/**
 * The checksum by which nodes compare their metadata at one position of the log: a number below 2^48.
 *
 *     below the level `metadataChecksums`   a few counts of the image, because snapshots cannot store a checksum
 *     the entry that reaches the level      the content of the image, so that earlier forks show
 *     each later entry                      the checksum before it, and the bytes of the entry
 *
 * **These functions never change**, and do not use the encoder, which gains fields. Nodes of different versions must get equal results.
 */
import { hasCapability } from './features/levels.ts';
import type { MetadataImage } from './image.ts';
import { aclKey } from './state/acl.ts';

const lowEnd = 2 ** 24;
const checksumEnd = 2 ** 48;

/** The checksum after an entry, which has changed the image `before` into `after`. */
export function checksumAfter(
  checksum: number,
  entry: Uint8Array,
  before: MetadataImage,
  after: MetadataImage,
): number {
  return hasCapability(before, 'metadataChecksums') ? extended(checksum, entry) : checksumOfImage(after);
}

/** The checksum of an image without a stored one. It is a sum, so the order of the maps does not matter. */
export function checksumOfImage(image: MetadataImage): number {
  let sum = 0;
  for (const fact of factsOf(image)) sum = (sum + extended(0, codeUnitsOf(JSON.stringify(fact)))) % checksumEnd;
  return sum;
}

/** Leaves out what depends on the version that has written a node's snapshot, such as the list of deleted topics. */
function* factsOf(image: MetadataImage): Generator<readonly unknown[]> {
  const { cluster, generation, topics, partitionCount, coordination } = image;
  yield [cluster.metadataLevel, generation.number, topics.size, partitionCount, coordination.revision];
  if (!hasCapability(image, 'metadataChecksums')) return;
  for (const { id, name, partitions } of topics.values())
    yield ['topic', id, name, partitions.map(({ replicas, leader, leaderEpoch }) => [replicas, leader, leaderEpoch])];
  for (const key of image.configs.keys())
    for (const config of image.configs.get(key) ?? []) yield ['config', key, config];
  for (const key of image.quotas.keys())
    for (const limit of image.quotas.get(key)?.limits ?? []) yield ['quota', key, limit];
  for (const acl of image.acls.values()) yield ['acl', aclKey(acl)];
  for (const { user, storedKey } of image.credentials.values()) yield ['credential', user, [...storedKey]];
  for (const { path, modRevision } of coordination.keys.values()) yield ['key', path, modRevision];
  for (const { id, fingerprint } of image.registry.schemas.values()) yield ['schema', id, fingerprint];
}

function codeUnitsOf(text: string): readonly number[] {
  return text.split('').map((unit) => unit.charCodeAt(0));
}

/** Two multiplicative hashes of 24 bits. Each step can be reversed, so checksums that differ stay different after equal bytes. */
function extended(checksum: number, bytes: Uint8Array | readonly number[]): number {
  let high = Math.floor(checksum / lowEnd);
  let low = checksum % lowEnd;
  for (let at = 0; at < bytes.length; at += 1) {
    low = (Math.imul(low ^ (bytes[at] as number), 0x9e3779) + 1) & 0xffffff;
    high = Math.imul(high ^ (high >>> 13) ^ low, 0xd1e995) & 0xffffff;
    low ^= high >>> 7;
  }
  return high * lowEnd + low;
}
