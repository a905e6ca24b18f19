/** Copied records may contain the id of an excluded subject. If a new schema got that id here, readers would decode them with it. */
import { nodeCaller } from '@ottla/admission';
import { forEachParallel, messageOf } from '@ottla/base';
import { levelProblem, wholeRegistry } from '@ottla/metadata-core';
import { choiceOf, matching } from '../plans/choice.ts';
import { syncRequestsMax } from '../plans/limits.ts';
import { type Notice, namesText, remark, warning } from '../plans/notices.ts';
import type { RegistryReader } from './read-registry.ts';
import type { SyncRun } from './sync-run.ts';

/**
 * Keeps this registry from assigning the schema ids of the subjects that the mirror excludes. Copied records may contain such an id. If a
 * new schema got it here, readers would decode those records with the wrong schema.
 */
export async function reserveExcludedIds(
  { context: { metadata, services }, mirror, isCheck }: SyncRun,
  reader: RegistryReader,
  names: readonly string[],
): Promise<Notice[]> {
  const excluded = matching(choiceOf(mirror()).excludeSubjects, names);
  if (excluded.size === 0) return [];
  const notices = [remark('schema', '', `--exclude-subjects leaves out ${namesText(excluded)}`)];
  const warn = (subjects: string, reason: string): void =>
    void notices.push(warning('schema', '', `new schemas here may get the ids of ${subjects}: ${reason}`));
  let highest = 0;
  await forEachParallel(excluded, syncRequestsMax, async (name) => {
    // Throws if the sync has ended, which is no fault of the subject.
    mirror();
    // A subject may be excluded because the mirror cannot read it.
    const id = await reader.readHighestId(name).catch(messageOf);
    if (typeof id === 'string') warn(name, id);
    else highest = Math.max(highest, id);
  });
  if (highest < metadata.image().registry.nextId) return notices;
  const level = levelProblem(metadata.image(), 'reservedSchemaIds');
  if (level !== undefined) warn(namesText(excluded), level.message);
  else if (!isCheck) await services.schemas.change(nodeCaller, wholeRegistry, { kind: 'reserveIds', highest });
  return notices;
}
