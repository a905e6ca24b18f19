/** Counts what a virtual cluster stores. */
import type { Admin } from '@ottla/admin';
import type { FileSystem, Metrics } from '@ottla/base';
import { decodeRecords, encodeRecords } from '@ottla/metadata-core';
import { dataDir, type Site } from '../../applications/combinations/world/site.ts';

export type Census = Map<string, number>;
type Add = (name: string, count: number) => void;

/**
 * The metadata lists the last 10,000 to 20,000 deleted topics, and so does each recovery point. No age makes an entry useless: a node
 * that returns deletes only the logs of listed topics, and a topic that reuses a listed name invalidates the positions that programs have stored.
 */
export const deletionCounts = {
  ids: 'metadata.deletedTopics.newer.ids',
  names: 'metadata.deletedTopics.newer.names',
  bytes: 'bytes of deleted topics in one recovery point',
} as const;

/** The counts of nodes are added up. */
export async function takeCensus(site: Site, admin: Admin, metrics: Iterable<Metrics>): Promise<Census> {
  const census: Census = new Map();
  const add: Add = (name, count) => void census.set(name, count + (census.get(name) ?? 0));
  add('groups', (await admin.listGroups()).groups.length);
  add('transactional ids', (await admin.transactions.list()).transactions.length);
  add('objects in the bucket', site.bucket.objects.size);
  for (const [key, bytes] of site.bucket.objects) {
    const ofDeletions = key.endsWith('.metadata') ? deletionBytesIn(bytes) : 0;
    add('other bytes in the bucket', bytes.length - ofDeletions);
    census.set(deletionCounts.bytes, Math.max(ofDeletions, census.get(deletionCounts.bytes) ?? 0));
  }
  for (const one of metrics) add('metric series', (await one.scrape()).split('\n').length);
  countCollections('metadata', site.machines[0]!.node!.metadata.image(), add);
  // In a turn of its own, no node changes its files during the count.
  await site.world.pass(1);
  for (const { node, disk } of site.machines) {
    add('files', await countFiles(disk, dataDir));
    add('bytes of files', disk.usedBytes);
    for (const log of node!.logs.logs.values()) {
      add('producer states', log.producers.count);
      add(log.settings.compacted ? 'bytes of compacted logs' : 'bytes of other logs', log.sizeBytes);
    }
  }
  return census;
}

function deletionBytesIn(snapshot: Uint8Array): number {
  return encodeRecords(decodeRecords(snapshot).filter(({ kind }) => kind === 'topicDeleted')).length;
}

/** It finds the collections by their shape, so a new one in the metadata is counted too. */
function countCollections(path: string, value: unknown, add: Add): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  if (Array.isArray(value)) add(path, value.length);
  else if ('size' in value && typeof value.size === 'number') add(path, value.size);
  else for (const [name, field] of Object.entries(value)) countCollections(`${path}.${name}`, field, add);
}

/** Directories count too. */
async function countFiles(files: FileSystem, directory: string): Promise<number> {
  let count = 0;
  for (const { name, kind } of await files.list(directory))
    count += 1 + (kind === 'directory' ? await countFiles(files, `${directory}/${name}`) : 0);
  return count;
}
