/** Saves what only this site had in files, before it is removed. `SiteVolumes` reports the files until an operator deletes them. */
import { emptyImage, type MetadataImage, type Site } from '@ottla/metadata-core';
import { writeWhole } from '@ottla/partitions';
import type { StandbyContext } from './context.ts';
import { changesBetween } from './followed-metadata.ts';

/** The prefix of a rewind's file names. The point's serial tells several rewinds of one era apart, and stays the same for a retry. */
export function rewindPrefix({ era, seen, point }: Site): string {
  return `era-${era}.rewind-${seen?.serial ?? point?.takenAtMs ?? 0}`;
}

/** Resolves with the path when the file is durable. A repetition replaces it. */
export async function writeSetAside(
  { files, logDirectory, volumes }: StandbyContext,
  name: string,
  parts: Parameters<typeof writeWhole>[2],
): Promise<string> {
  const directory = volumes.setAsideDirectory;
  const path = `${directory}/${name}`;
  await files.makeDirectory(directory);
  await files.syncDirectory(logDirectory);
  await writeWhole(files, path, parts);
  await files.syncDirectory(directory);
  return path;
}

/** Saves the keys, schemas and configs of this image, before the next recovery point replaces them. */
export async function setMetadataAside(context: StandbyContext, prefix: string, image: MetadataImage): Promise<void> {
  const path = await writeSetAside(context, `${prefix}.metadata.jsonl`, linesOf(image));
  context.logger.warn('standby.metadata_set_aside', { path });
}

/** One JSON line for each metadata record, except for credentials. */
function* linesOf(image: MetadataImage): Generator<Uint8Array[]> {
  for (const record of changesBetween(emptyImage, image)) {
    if (record.kind === 'credentialSet') continue;
    const shown =
      record.kind === 'keySet'
        ? { ...record, key: { ...record.key, value: Buffer.from(record.key.value).toString('base64') } }
        : record;
    yield [Buffer.from(`${JSON.stringify(shown)}\n`)];
  }
}
