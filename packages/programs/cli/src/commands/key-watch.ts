/** `ottla key watch`: prints changes of keys until Ctrl-C. */

import { counted, printable } from '@ottla/base';
import type { KeyChange } from '@ottla/coordination';
import type { Command } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { jsonField } from '../output/format.ts';
import { jsonText, notice } from '../output/print.ts';
import { writeOut } from '../output/standard-streams.ts';
import { shortValue } from '../output/value.ts';
import { KnownKeys } from '../reading/known-keys.ts';
import { type ClientFlags, clientCommand } from './client-options.ts';
import { withCoordination } from './with-coordination.ts';

interface WatchFlags extends ClientFlags {
  readonly fromBeginning?: boolean;
  readonly maxChanges?: number;
}

export function addKeyWatchCommand(key: Command): void {
  clientCommand(key, 'watch [prefix...]')
    .description('print every change to the keys with this prefix (default: all keys); stop with Ctrl-C')
    .option('--from-beginning', 'print the existing keys first')
    .option('--max-changes <count>', 'stop after this many changes', wholeNumber(1))
    .action(watch);
}

async function watch(prefixes: readonly string[], flags: WatchFlags): Promise<void> {
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  process.once('SIGINT', stop);
  const known = new KnownKeys(flags.fromBeginning === true);
  let left = flags.maxChanges ?? Infinity;
  let isFirst = true;
  await withCoordination(flags, async (coordination) => {
    const watched = prefixes.length === 0 ? ['/'] : prefixes;
    for await (const event of coordination.watch({ prefixes: watched, signal: stopped.signal })) {
      const changes = known.changesOf(event).slice(0, left);
      if (isFirst && flags.json !== true)
        notice(`watching ${watched.join(', ')}: ${counted(known.size, 'key')} now; stop with Ctrl-C`);
      isFirst = false;
      const show = flags.json === true ? changeJson : changeLine;
      if (changes.length > 0) await writeOut(changes.map((change) => show(change, event.revision)).join(''));
      left -= changes.length;
      if (left <= 0) break;
    }
  }).finally(() => process.off('SIGINT', stop));
}

/** `put /config/greeting  revision 12  hello`. */
function changeLine({ kind, path, key }: KeyChange, revision: number): string {
  const value = key === undefined ? '' : `  ${shortValue(key.value)}`;
  return `${kind} ${printable(path)}  revision ${key?.modRevision ?? revision}${value}\n`;
}

function changeJson({ kind, path, key }: KeyChange, revision: number): string {
  if (key === undefined) return `${jsonText({ kind, path, revision })}\n`;
  const { value, ...rest } = key;
  return `${jsonText({ kind, ...rest, revision: key.modRevision, ...jsonField('value', value) })}\n`;
}
