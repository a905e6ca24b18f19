/** Reads the keys below a prefix, page by page. */
import { integerOption } from '@ottla/client-core';
import type { ListKeysRequest } from '@ottla/rpc';
import type { Caller } from '../calls/caller.ts';
import { type Key, keyOf } from '../keys/key.ts';
import { pageSizeDefault } from '../limits.ts';
import type { ListOptions } from '../options.ts';

/** A page of a list, and the start of the next one. */
interface Page {
  readonly keys: readonly Key[];
  readonly next: string | undefined;
}

export async function* listKeys(
  caller: Caller,
  prefix: string,
  options: ListOptions,
): AsyncGenerator<Key, void, undefined> {
  const { stale = false, keysOnly = false, pageSize = pageSizeDefault } = options;
  const limit = integerOption('pageSize', pageSize, 1);
  for (let after: string | undefined = options.after ?? ''; after !== undefined;) {
    const page: Page = await readPage(caller, { prefix, after, limit, stale, keysOnly });
    yield* page.keys;
    after = page.next;
  }
}

export async function readPage(caller: Caller, value: ListKeysRequest): Promise<Page> {
  const options = { about: `list keys below ${value.prefix}`, repeatable: true };
  const { result } = await caller.call('list', { kind: 'list', value }, options);
  const keys = result.value.keys.map((key) => keyOf(key));
  return { keys, next: result.value.more ? keys.at(-1)?.path : undefined };
}
