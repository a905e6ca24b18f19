/** What the sync needs of its node, and how it changes the metadata. */
import { type ProtocolOutcome, succeeded } from '@ottla/base';
import type { MetadataCommand, MirrorChange, ReplyTo } from '@ottla/metadata-core';
import type { MirrorContext } from '../context.ts';
import type { PartitionCopy } from '../copy/copy-status.ts';
import { syncItemsMax } from '../plans/limits.ts';
import { MirrorError } from '../plans/notices.ts';

/** One request that follows no redirect, within limits of time and size. `ca` is PEM. */
export type HttpGet = (
  url: string,
  options: { readonly authorization: string | undefined; readonly ca: string | undefined },
) => Promise<{ readonly status: number; readonly body: string; readonly retryAfter?: string | undefined }>;

export interface SyncContext extends MirrorContext {
  readonly httpGet: HttpGet;
  /** Asks the leaders of the mirror's partitions. */
  readonly describeCopies: (link: string) => Promise<readonly PartitionCopy[]>;
}

/** Commits a metadata command. Like the other functions here, it rejects with a `MirrorError`. */
export async function submit<Command extends MetadataCommand>(
  { metadata }: SyncContext,
  command: Command,
): Promise<ReplyTo<Command>> {
  const result = await metadata.submit(command);
  if (result.kind !== 'committed') throw errorOf(result.outcome);
  return result.reply;
}

export async function changeMirror(context: SyncContext, link: string, change: MirrorChange): Promise<void> {
  const { outcome } = await submit(context, { kind: 'changeMirror', link, change });
  if (!succeeded(outcome)) throw errorOf(outcome);
}

export async function changeNotes(
  context: SyncContext,
  link: string,
  action: 'add' | 'remove',
  keys: readonly string[],
): Promise<void> {
  const value = action === 'add' ? 'true' : null;
  for (const chunk of chunksOf(keys))
    await changeMirror(context, link, { kind: 'note', notes: new Map(chunk.map((key) => [key, value])) });
}

export function errorOf({ message, code }: ProtocolOutcome): MirrorError {
  return new MirrorError(message, code);
}

export function* chunksOf<Item>(items: readonly Item[]): Generator<Item[]> {
  for (let at = 0; at < items.length; at += syncItemsMax) yield items.slice(at, at + syncItemsMax);
}
