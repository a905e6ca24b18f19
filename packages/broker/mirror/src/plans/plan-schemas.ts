/** Decides the changes that make subjects equal to those of the source. A plan after these changes is empty. */
import {
  type MetadataImage,
  type MirrorState,
  type RegistryState,
  type SubjectConfig,
  settingsInEffect,
  subjectNameProblem,
  subjectOf,
  versionOf,
} from '@ottla/metadata-core';
import type { SchemaRequest } from '@ottla/registry';
import { choiceOf, isFinished, matching, Note, noted, promotedTopics } from './choice.ts';
import { blocker, type Notice, remark } from './notices.ts';

export interface SourceVersion extends SchemaRequest {
  readonly id: number;
  readonly version: number;
  /** From the listings, because not every registry includes it in the version itself. */
  readonly deleted: boolean;
  readonly hasRules: boolean;
  /** Why Ottla refuses its field `metadata`. */
  readonly metadataProblem?: string;
}

export interface SourceSubject {
  readonly name: string;
  /** In ascending order. */
  readonly versions: readonly SourceVersion[];
  /** With the values that it inherits from its registry. */
  readonly config: SubjectConfig;
  /** The names of its configs that Ottla lacks. */
  readonly unknownConfigs: readonly string[];
}

export type SchemaStep = { readonly subject: string } & (
  | { readonly kind: 'import'; readonly schema: SourceVersion }
  | { readonly kind: 'deleteVersion'; readonly version: number; readonly permanent: boolean }
  | { readonly kind: 'setMode'; readonly mode: 'IMPORT'; readonly force: true }
  | { readonly kind: 'setConfig'; readonly config: SubjectConfig; readonly unset: [] }
);

export interface SchemasPlan {
  /** The subjects that the mirror writes from now on. */
  readonly adopt: readonly string[];
  readonly steps: readonly SchemaStep[];
  readonly versions: number;
  readonly notices: readonly Notice[];
}

/** The subjects that are still copied. `T-key` and `T-value` stop when the topic T is promoted, and the others when all topics are. */
export function followedSubjects(image: MetadataImage, mirror: MirrorState, names: readonly string[]): Set<string> {
  if (isFinished(image, mirror)) return new Set();
  const excluded = matching(choiceOf(mirror).excludeSubjects, names);
  const promoted = promotedTopics(image, mirror);
  return new Set(
    names.filter((name) => !excluded.has(name) && !promoted.has(/^(.*)-(key|value)$/.exec(name)?.[1] ?? '')),
  );
}

/** Plans the imports, deletions and settings of the copied subjects. `takenIds` are the source's ids that mean another schema here. */
export function planSchemas(
  image: MetadataImage,
  mirror: MirrorState,
  source: readonly SourceSubject[],
  takenIds: ReadonlySet<number>,
): SchemasPlan {
  const { registry } = image;
  const owned = noted(mirror, Note.subject);
  const listed = new Set(source.map(({ name }) => name));
  const followed = followedSubjects(image, mirror, [...listed, ...owned]);
  const notices: Notice[] = [];
  const subjects: SourceSubject[] = [];
  for (const subject of source.filter(({ name }) => followed.has(name))) {
    const { name, unknownConfigs } = subject;
    const reason = whyNotCopied(subject, takenIds) ?? (owned.has(name) ? undefined : conflictOf(registry, subject));
    if (reason === undefined) subjects.push(subject);
    else
      notices.push(
        blocker('schema', name, `subject ${name} cannot be copied: ${reason}; --exclude-subjects leaves it out`),
      );
    if (unknownConfigs.length > 0)
      notices.push(
        remark('schema', name, `Ottla lacks these configs of subject ${name}: ${unknownConfigs.join(', ')}`),
      );
  }
  const versions = inOrderOfReferences(subjects);
  // A listing also lacks the subjects that the mirror may no longer read. So their versions are deleted softly, and their ids still work.
  const vanished = [...owned].filter((name) => followed.has(name) && !listed.has(name));
  const steps = [
    ...versions.toReversed().flatMap((version) => removalOfReplaced(registry, version)),
    ...subjects.flatMap((subject) => settingSteps(registry, subject)),
    ...versions.flatMap((version) => importOf(registry, version)),
    ...versions.toReversed().flatMap((version) => deletionOf(registry, version)),
    ...subjects.flatMap((subject) => deletionOfUnlisted(registry, subject.name, subject.versions)),
    ...vanished.flatMap((name) => deletionOfUnlisted(registry, name, [])),
  ];
  const adopt = subjects.map(({ name }) => name).filter((name) => !owned.has(name));
  return { adopt, steps, versions: versions.length, notices };
}

function whyNotCopied({ name, versions }: SourceSubject, takenIds: ReadonlySet<number>): string | undefined {
  if (name.startsWith(':.')) return 'it is in a context, and Ottla has no contexts';
  // A serializer that got the schema without its rules would write fields in the clear that the rules encrypt.
  const withRules = versions.find(({ hasRules }) => hasRules);
  if (withRules !== undefined) return `version ${withRules.version} has data rules, which Ottla lacks`;
  const foreign = versions.find(({ type }) => !['AVRO', 'JSON', 'PROTOBUF'].includes(type));
  if (foreign !== undefined) return `version ${foreign.version} is not in Avro, JSON Schema or Protobuf`;
  const refused = versions.find(({ metadataProblem }) => metadataProblem !== undefined);
  if (refused !== undefined) return `version ${refused.version} is refused (${refused.metadataProblem})`;
  const taken = versions.find(({ id }) => takenIds.has(id));
  if (taken !== undefined) return `its id ${taken.id} belongs to another schema here`;
  return subjectNameProblem(name)?.message;
}

/** A mirror takes over an existing subject only if the source has all its versions, as on the way back to a first site. */
function conflictOf(registry: RegistryState, { name, versions }: SourceSubject): string | undefined {
  const ids = new Map(versions.map(({ version, id }) => [version, id]));
  const own = subjectOf(registry, name).versions.find(({ version, id }) => ids.get(version) !== id);
  return own && `its version ${own.version} here, with id ${own.id}, does not come from the source`;
}

/** Each version comes after those that it references. */
function inOrderOfReferences(subjects: readonly SourceSubject[]): SourceVersion[] {
  const all = subjects.flatMap(({ versions }) => versions);
  const waiting = new Map(all.map((one) => [`${one.version}:${one.subject}`, one]));
  const ordered: SourceVersion[] = [];
  const visit = ({ subject, version }: { readonly subject: string; readonly version: number }): void => {
    const found = waiting.get(`${version}:${subject}`);
    if (found === undefined) return;
    waiting.delete(`${version}:${subject}`);
    for (const reference of found.references) visit(reference);
    ordered.push(found);
  };
  for (const version of all) visit(version);
  return ordered;
}

/** A subject that was deleted permanently and registered again has the same version numbers with other ids. */
function removalOfReplaced(registry: RegistryState, { subject, version, id }: SourceVersion): SchemaStep[] {
  const stored = versionOf(subjectOf(registry, subject), version);
  if (stored === undefined || stored.id === id) return [];
  const stages = stored.deleted ? [true] : [false, true];
  return stages.map((permanent) => ({ kind: 'deleteVersion', subject, version, permanent }));
}

/** The mode IMPORT stays until the promotion. It refuses new versions from clients, whose ids the source could assign too. */
function settingSteps(registry: RegistryState, { name: subject, config, versions }: SourceSubject): SchemaStep[] {
  // The removal of its last version also removes the settings of a subject.
  const mayLoseSettings = versions.some((version) => removalOfReplaced(registry, version).length > 0);
  const settings = settingsInEffect(registry, subject);
  const differs =
    (config.compatibility ?? settings.compatibility) !== settings.compatibility ||
    (config.compatibilityPolicy ?? 'STRICT') !== (settings.compatibilityPolicy ?? 'STRICT') ||
    (config.normalize ?? false) !== (settings.normalize ?? false);
  const steps: SchemaStep[] = [];
  if (mayLoseSettings || settings.mode !== 'IMPORT')
    steps.push({ kind: 'setMode', subject, mode: 'IMPORT', force: true });
  const complete = {
    ...config,
    compatibilityPolicy: config.compatibilityPolicy ?? 'STRICT',
    normalize: config.normalize ?? false,
  };
  if (mayLoseSettings || differs) steps.push({ kind: 'setConfig', subject, config: complete, unset: [] });
  return steps;
}

function importOf(registry: RegistryState, schema: SourceVersion): SchemaStep[] {
  const stored = versionOf(subjectOf(registry, schema.subject), schema.version);
  const isPresent = stored?.id === schema.id && (schema.deleted || !stored.deleted);
  return isPresent ? [] : [{ kind: 'import', subject: schema.subject, schema }];
}

function deletionOf(registry: RegistryState, { subject, version, id, deleted }: SourceVersion): SchemaStep[] {
  const stored = versionOf(subjectOf(registry, subject), version);
  if (!deleted || (stored?.id === id && stored.deleted)) return [];
  return [{ kind: 'deleteVersion', subject, version, permanent: false }];
}

function deletionOfUnlisted(registry: RegistryState, subject: string, listed: readonly SourceVersion[]): SchemaStep[] {
  const numbers = new Set(listed.map(({ version }) => version));
  return subjectOf(registry, subject)
    .versions.filter(({ version, deleted }) => !deleted && !numbers.has(version))
    .map(({ version }) => ({ kind: 'deleteVersion', subject, version, permanent: false }));
}
