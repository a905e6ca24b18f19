/** Copies subjects from one registry to another with their ids and versions, so that existing records stay readable. */
import { messageOf } from '@ottla/base';
import { checkCallOptions, type KnownOptions, platformOf, RequestFailedError } from '@ottla/client-core';
import { ifMissing, type RegistryConfig, type SchemaRegistry } from './schema-registry.ts';

export interface ImportedVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /**
   * Whether it was soft-deleted at the source. It is copied and then soft-deleted again, because records may still use
   * it.
   */
  readonly deleted: boolean;
}

export interface ImportOptions {
  /** Default: all. */
  readonly subjects?: readonly string[] | undefined;
  /** Stops the copy before the next version. */
  readonly signal?: AbortSignal;
  /** Called when global configs of the source were set at the target: on one subject, or without one for the whole registry. */
  readonly onGlobalConfig?: (config: RegistryConfig, subject: string | undefined) => unknown;
}

const optionNames: KnownOptions<ImportOptions> = {
  event: 'serde.option.unknown',
  of: 'importSchemas',
  names: { subjects: true, signal: true, onGlobalConfig: true },
  restricting: ['subjects'],
};

/**
 * Copies subjects, the subjects that they reference, and their configs. You can safely repeat it. It stops if an id or
 * version refers to a different schema at the target. If `signal` is aborted, it stops and restores the previous modes.
 *
 * If all subjects are copied and the target has no others, the source's global configs become the target's. Otherwise
 * they are set on each copied subject, so that it keeps its rules and no other subject changes.
 */
export async function importSchemas(
  source: SchemaRegistry,
  target: SchemaRegistry,
  options: ImportOptions = {},
): Promise<ImportedVersion[]> {
  checkCallOptions(platformOf({}).logger, options, optionNames);
  const subjects = new Map<string, { all: number[]; live: number[]; mode: string | undefined }>();
  const imported: ImportedVersion[] = [];
  const toDelete: ImportedVersion[] = [];
  const wanted = options.subjects ?? (await source.subjects({ deleted: true }));
  const inherited = await copyGlobalConfig(source, target, wanted, options);

  /** Copies the versions in their order, each after those that it references. */
  async function copyUpTo(subject: string, last: number): Promise<void> {
    const { all, live } = subjects.get(subject) ?? (await begin(subject));
    for (let version = all[0]; version !== undefined && version <= last; version = all[0]) {
      options.signal?.throwIfAborted();
      all.shift();
      const found = await source.version(subject, version, { deleted: true });
      for (const reference of found.references ?? []) await copyUpTo(reference.subject, reference.version);
      const { id, guid } = found;
      const copied = { subject, version, id, deleted: !live.includes(version) };
      imported.push(copied);
      const present = copied.deleted
        ? await target.version(subject, version, { deleted: true }).catch(ifMissing(undefined))
        : undefined;
      if (present?.id !== id)
        await target.register(subject, found, { id, guid, version }).catch((cause: unknown) => {
          throw new RequestFailedError(
            `version ${version} of ${subject} (id ${id}) was not imported: ${messageOf(cause)}`,
            { cause },
          );
        });
      if (copied.deleted) toDelete.unshift(copied);
    }
  }

  async function begin(subject: string): Promise<{ all: number[]; live: number[] }> {
    const all = (await source.versions(subject, { deleted: true })).toSorted((a, b) => a - b);
    const live = await source.versions(subject).catch(ifMissing([]));
    const mode = await target.mode(subject);
    // Remember the mode to restore. `IMPORT` is left over from an import that was killed, so it is not restored.
    subjects.set(subject, { all, live, mode: mode === 'IMPORT' ? undefined : mode });
    await target.setMode(subject, 'IMPORT');
    const own = differences(await source.config(subject), {});
    const pinned = Object.fromEntries(Object.entries(inherited).filter(([name]) => !(name in own)));
    if (!isEmpty(own) || !isEmpty(pinned)) await target.setConfig(subject, { ...pinned, ...own });
    if (!isEmpty(pinned)) await options.onGlobalConfig?.(pinned, subject);
    return { all, live };
  }

  try {
    for (const subject of wanted) await copyUpTo(subject, Infinity);
    for (const { subject, version } of toDelete) await target.delete(subject, { version }).catch(ifMissing([]));
  } finally {
    for (const [subject, { mode }] of subjects) await target.setMode(subject, mode).catch(ifMissing(undefined));
  }
  return imported;
}

/** Returns the global configs that each subject must get as its own. */
async function copyGlobalConfig(
  source: SchemaRegistry,
  target: SchemaRegistry,
  subjects: readonly string[],
  options: ImportOptions,
): Promise<RegistryConfig> {
  const [theirs, ours] = [await source.config(), await target.config()];
  const defaults: RegistryConfig = { compatibilityPolicy: 'STRICT', normalize: false };
  const config = differences({ ...defaults, ...differences(theirs, {}) }, { ...defaults, ...differences(ours, {}) });
  if (isEmpty(config) || options.subjects !== undefined) return config;
  const copied = new Set(subjects);
  if ((await target.subjects()).some((subject) => !copied.has(subject))) return config;
  await target.setConfig(undefined, config);
  await options.onGlobalConfig?.(config, undefined);
  return {};
}

/** The values that are set in `config`, and are different in `other`. */
function differences(config: RegistryConfig, other: RegistryConfig): RegistryConfig {
  const entries = Object.entries(config) as [keyof RegistryConfig, unknown][];
  return Object.fromEntries(entries.filter(([name, value]) => value !== undefined && value !== other[name]));
}

const isEmpty = (config: RegistryConfig): boolean => Object.keys(config).length === 0;
