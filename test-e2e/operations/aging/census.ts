/** Counts what a virtual cluster stores. */
import type { Admin } from '@ottla/admin';
import type { FileSystem, Metrics } from '@ottla/base';
import { dataDir, type Site } from '../../applications/combinations/world/site.ts';

export type Census = Map<string, number>;
type Add = (name: string, count: number) => void;

/** The counts of nodes are added up. */
export async function takeCensus(site: Site, admin: Admin, metrics: Iterable<Metrics>): Promise<Census> {
  const census: Census = new Map();
  const add: Add = (name, count) => void census.set(name, count + (census.get(name) ?? 0));
  add('groups', (await admin.listGroups()).groups.length);
  add('transactional ids', (await admin.transactions.list()).transactions.length);
  add('objects in the bucket', site.bucket.objects.size);
  for (const bytes of site.bucket.objects.values()) add('bytes in the bucket', bytes.length);
  for (const one of metrics) add('metric series', (await one.scrape()).split('\n').length);
  // The list of deleted topics is history on purpose, up to `deletedTopicsKept`: it tells a returning node which logs it may delete.
  const { deletedTopics: _, ...image } = site.machines[0]!.node!.metadata.image();
  countCollections('metadata', image, add);
  for (const { node, disk } of site.machines) {
    add('files', await countFiles(disk.clone(), dataDir));
    for (const log of node!.logs.logs.values()) {
      add('producer states', log.producers.count);
      add(log.settings.compacted ? 'bytes of compacted logs' : 'bytes of other logs', log.sizeBytes);
    }
  }
  return census;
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
