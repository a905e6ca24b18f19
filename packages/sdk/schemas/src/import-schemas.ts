/** Copies subjects from one registry to another with their ids and versions, so that existing records stay readable. */
import { messageOf } from '@ottla/base';
import { RequestFailedError } from '@ottla/client-core';
import { ifMissing, type SchemaRegistry } from './schema-registry.ts';

export interface ImportedVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** It was deleted at the source, but not permanently. It is copied and deleted again, because records may use it. */
  readonly deleted: boolean;
}

/**
 * Copies these subjects (default: all), the subjects that they reference, and their own configurations. It can be repeated, and it stops
 * at an id or version that means another schema at the target. After `signal`, it stops and restores the modes.
 */
export async function importSchemas(
  source: SchemaRegistry,
  target: SchemaRegistry,
  options: { readonly subjects?: readonly string[] | undefined; readonly signal?: AbortSignal } = {},
): Promise<ImportedVersion[]> {
  const subjects = new Map<string, { all: number[]; live: number[]; mode: string | undefined }>();
  const imported: ImportedVersion[] = [];
  const toDelete: ImportedVersion[] = [];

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
    // An import that was killed has left its mode.
    subjects.set(subject, { all, live, mode: mode === 'IMPORT' ? undefined : mode });
    await target.setMode(subject, 'IMPORT');
    return { all, live };
  }

  try {
    for (const subject of options.subjects ?? (await source.subjects({ deleted: true })))
      await copyUpTo(subject, Infinity);
    for (const { subject, version } of toDelete) await target.delete(subject, { version }).catch(ifMissing([]));
    for (const subject of subjects.keys()) {
      const config = await source.config(subject);
      if (Object.values(config).some((value) => value !== undefined)) await target.setConfig(subject, config);
    }
  } finally {
    for (const [subject, { mode }] of subjects) await target.setMode(subject, mode).catch(ifMissing(undefined));
  }
  return imported;
}
