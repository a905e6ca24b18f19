/** `ottla group reset-offsets`: plans new offsets for a group, and sets them with `--execute`. */

import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type Admin, type OffsetReset, OffsetResetError, type ResetTopic } from '@ottla/admin';
import { counted } from '@ottla/base';
import { type Command, InvalidArgumentError } from 'commander';
import { explainNamedFile } from '../files/input-file.ts';
import { homePath } from '../input/home-path.ts';
import { offsetsFrom } from '../input/offsets-file.ts';
import { timeFrom } from '../input/time.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, print, printOutcome, repeated, withAdmin } from './client-options.ts';
import { missingGroup } from './missing-group.ts';

interface ResetFlags extends ClientFlags {
  readonly topic: readonly string[];
  readonly to?: number | 'earliest' | 'latest';
  readonly time?: string;
  readonly by?: number;
  readonly fromFile?: string;
  readonly execute?: boolean;
}

export function addResetCommand(group: Command): void {
  clientCommand(group, 'reset-offsets <group>')
    .description('preview new offsets for a group, and set them with --execute; the group must have no members')
    .option(
      '--topic <name>',
      "reset only this topic, or only some partitions, as in orders:0,2; may be repeated (default: all of the group's topics)",
      repeated,
      [],
    )
    .option('--to <offset>', 'reset to this offset, or to earliest or latest', targetFrom)
    .option(
      '--time <when>',
      'reset to the first record at or after this time: an ISO date (UTC when it has no time zone), milliseconds since 1970, or an age such as 2h',
    )
    .option(
      '--by <count>',
      'skip this many records in each partition; a negative number, such as -5, moves back instead',
      distanceFrom,
    )
    .option(
      '--from-file <path>',
      'reset to the offsets in this CSV file, which has lines such as orders,0,1500 or group,orders,0,1500',
    )
    .option('--execute', 'set the offsets')
    .action(reset);
}

async function reset(groupId: string, flags: ResetFlags): Promise<void> {
  const wanted = await resetOf(groupId, flags);
  const executed = flags.execute === true;
  const {
    groupExists,
    memberCount,
    offsets,
    skipped,
    repeated: again,
  } = await withAdmin(flags, async (admin) => {
    try {
      return await (executed ? admin.resetOffsets(groupId, wanted) : admin.previewOffsetReset(groupId, wanted));
    } catch (error) {
      throw error instanceof OffsetResetError ? await commandError(admin, groupId, error) : error;
    }
  });
  if (flags.json === true) {
    printOutcome(flags, '', { groupId, executed, offsets, skipped, repeated: again });
    return;
  }
  print(flags, offsets, {
    topic: ({ topic }) => topic,
    partition: ({ partition }) => partition,
    committed: ({ offset }) => (offset < 0 ? '-' : offset),
    new: ({ newOffset }) => newOffset,
    'new lag': ({ newLag }) => newLag,
  });
  if (skipped > 0) notice(`the group skips up to ${counted(skipped, 'record')}`);
  if (again > 0) notice(`the group reads up to ${counted(again, 'record')} again`);
  const isNew = groupExists ? '' : `; group ${groupId} does not exist and would be created`;
  const running = `group ${groupId} has ${counted(memberCount, 'member')}: stop ${memberCount === 1 ? 'it' : 'them'} first`;
  const advice = memberCount > 0 ? `${running}, and add --execute` : 'add --execute to set these offsets';
  const done = `set ${counted(offsets.length, 'offset')} of group ${groupId}`;
  notice(executed ? done : `nothing was changed${isNew}; ${advice}`);
}

/** The same error with the options and the exit code of this command. */
async function commandError(admin: Admin, groupId: string, error: OffsetResetError): Promise<Error> {
  const { reason, message, partition } = error;
  switch (reason) {
    case 'noGroup':
      return missingGroup(admin, groupId);
    case 'hasMembers':
    case 'stalePreview':
      return new Error(message);
    case 'noOffsets':
      return new UsageError(`${message} with --topic`);
    case 'noPartition':
      return new UsageError(message);
    case 'notCommitted':
      return new UsageError(
        `--by needs a committed offset, and ${partition?.topic}-${partition?.partition} has none; use --to or --time`,
      );
  }
}

async function resetOf(groupId: string, { to, time, by, fromFile, topic, json }: ResetFlags): Promise<OffsetReset> {
  if ([to, time, by, fromFile].filter((value) => value !== undefined).length !== 1)
    throw new UsageError('give one of --to, --time, --by and --from-file');
  const scope = topic.length === 0 ? {} : { topics: topic.map(topicFrom) };
  if (to !== undefined) return { ...scope, to: typeof to === 'number' ? { offset: to } : to };
  if (by !== undefined) return { ...scope, to: { by } };
  if (time !== undefined) return { ...scope, to: { timestampMs: timeFrom(time, Date.now()) } };
  if (topic.length > 0) throw new UsageError('--topic and --from-file exclude each other; the file names the topics');
  const path = resolve(homePath('--from-file', fromFile ?? ''));
  const { offsets, skipped } = await offsetsFrom(await readFile(path).catch(explainNamedFile('read', path)), groupId);
  if (skipped > 0 && json !== true) notice(`skipped ${counted(skipped, 'line')} for other groups`);
  return { offsets };
}

/** Reads `orders` and `orders:0,2`. */
function topicFrom(text: string): ResetTopic {
  const [topic = '', partitions] = text.split(':');
  if (partitions === undefined) return { topic };
  if (/^\d+(,\d+)*$/.test(partitions)) return { topic, partitions: partitions.split(',').map(Number) };
  throw new UsageError(`--topic ${text} has no list of partitions behind the colon; write ${topic}:0,2`);
}

function targetFrom(text: string): number | 'earliest' | 'latest' {
  const name = text.trim().toLowerCase();
  if (name === 'earliest' || name === 'latest') return name;
  try {
    return wholeNumber(0)(text);
  } catch {
    throw new InvalidArgumentError('it must be a whole number, earliest or latest');
  }
}

function distanceFrom(text: string): number {
  if (/^[+-]?\d+$/.test(text.trim()) && Number.isSafeInteger(Number(text))) return Number(text);
  throw new InvalidArgumentError('it must be a whole number, such as 5 or -5');
}
