/** Removes the files that an interrupted operation left in the directory of a log. */

import type { PartitionFile } from '../checkpoints/side-files.ts';
import { deletedSuffix, SegmentSuffix, segmentOfName, temporarySuffix } from '../files/paths.ts';
import type { LogCore } from '../log-core.ts';
import { segmentOfRow } from '../segments/segment.ts';

/**
 * Removes incomplete files immediately. Deleted segments can be large and take seconds to remove, so periodic
 * maintenance removes them. Returns the names of all other files.
 */
export async function removeLeftovers(
  core: LogCore,
  file: PartitionFile | undefined,
  names: readonly string[],
): Promise<readonly string[]> {
  const { files, clock } = core.shared.ports;
  const { directory } = core.location;
  const isReplaced = file === undefined ? () => false : replacedIn(file);
  const replaced = names.filter(isReplaced);
  // The partition file that names their successors must be durable first.
  if (replaced.length > 0) await files.syncDirectory(directory);
  for (const name of replaced) {
    await files.rename(`${directory}/${name}`, `${directory}/${name}${deletedSuffix}`);
    core.deletedFiles.add({ path: `${directory}/${name}${deletedSuffix}`, dueMs: clock.monotonicMs() });
  }
  for (const name of names) {
    if (name.endsWith(temporarySuffix)) await files.remove(`${directory}/${name}`);
    if (name.endsWith(deletedSuffix))
      core.deletedFiles.add({ path: `${directory}/${name}`, dueMs: clock.monotonicMs() });
  }
  return names.filter((name) => !name.endsWith(temporarySuffix) && !name.endsWith(deletedSuffix) && !isReplaced(name));
}

/**
 * Tells whether a file belongs to a segment that compaction replaced, or that it wrote without completing the
 * replacement. The partition file names all segments before its recovery segment, with their generations.
 */
function replacedIn({ segments, recoverySegment }: PartitionFile): (name: string) => boolean {
  const generations = new Map(segments.map((row) => [row[0], segmentOfRow(row).generation]));
  return (name) => {
    const suffix = Object.values(SegmentSuffix).find((one) => name.endsWith(one));
    const named = suffix === undefined ? undefined : segmentOfName(name, suffix);
    if (named === undefined) return false;
    const valid = generations.get(named.baseOffset);
    if (valid === undefined) return named.generation > 0 || named.baseOffset < recoverySegment;
    return valid !== named.generation;
  };
}
