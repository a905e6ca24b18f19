/** `ottla topic restore`: brings one topic back from the backup, into the running cluster. */

import type { Admin, RestoreSafeguards, RestoreTopicOptions, RestoreTopicResult } from '@ottla/admin';
import { counted, messageOf, partitionsByTopicText } from '@ottla/base';
import type { Command } from 'commander';
import { nameAndRest } from '../input/pattern.ts';
import { refuseBareRetention } from '../input/short-times.ts';
import { configsFrom } from '../input/typed-configs.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { notice, noticeInterruption, progressOutput } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { clientCommand, printOutcome, repeated, withAdmin } from './client-options.ts';
import { kafkaStreamsAdvice } from './streams-state.ts';
import { pauseLine } from './topic-retention.ts';
import { type Affected, consultUses, printUsePlan, type UseFlags, withUseFlags } from './topic-uses.ts';

interface RestoreFlags extends UseFlags {
  readonly as?: string;
  readonly point?: string;
  readonly groups?: boolean;
  readonly replace?: boolean;
  readonly undo: boolean;
  readonly again?: boolean;
  readonly skipLost?: boolean;
  readonly replicationFactor?: number;
  readonly config: readonly string[];
}

export function addTopicRestore(topic: Command): void {
  withUseFlags(clientCommand(topic, 'restore <name>'))
    .description('restore a topic from the backup, with its offsets and settings')
    .option('--as <name>', 'restore the topic under this name (default: its original name)')
    .option('--point <id>', 'the id or name of a recovery point (default: the newest one that contains the topic)')
    .option('--groups', 'also restore the positions of consumer groups and queues from the recovery point')
    .option(
      '--replace',
      'if the target topic already exists, check the recovery point, and then delete that topic with all its records',
    )
    .option('--no-undo', 'with --replace: do not take a recovery point first, so the deleted records are lost')
    .option('--again', 'with --replace: replace the topic even if it was already restored from the same recovery point')
    .option(
      '--skip-lost',
      "if some of a partition's objects are lost, restore only the records after the last lost object",
    )
    .option(
      '--replication-factor <count>',
      'the number of replicas per partition (default: the same as in the recovery point)',
      wholeNumber(1),
    )
    .option('--config <name=value>', 'override a setting from the recovery point; may be repeated', repeated, [])
    .action(restore);
}

async function restore(name: string, flags: RestoreFlags): Promise<void> {
  const typed = flags.config.map((text) => nameAndRest('--config', text));
  // Restored records keep their timestamps, so a retention of any length may delete them all.
  if (flags.force !== true)
    refuseBareRetention(
      typed.map(([config, value]) => [config.trim(), value]),
      Infinity,
    );
  const configs = Object.fromEntries(await configsFrom('--config', 'topic', flags.config, flags));
  const { onCheck, onUndoPoint, onProgress } = progressPrinters();
  const target = flags.as ?? name;
  const seen = { isUnfinished: false, pointFlag: '', safeguards: [] as string[] };
  const { as, point, groups, replace, undo, again, skipLost, replicationFactor } = flags;
  const options: RestoreTopicOptions = {
    as,
    point,
    groups,
    replace,
    undo,
    again,
    skipLost,
    replicationFactor,
    configs,
    onCheck,
    onUndoPoint: (chosen) => {
      seen.pointFlag = ` with --point ${chosen}`;
      onUndoPoint?.(chosen);
    },
    onBegin: (safeguards) => {
      seen.safeguards = safeguardLines(target, safeguards, flags);
    },
    onProgress: (progress) => {
      seen.isUnfinished = true;
      onProgress?.(progress);
    },
  };
  process.once('SIGINT', () => {
    noticeInterruption(
      `a check of the point ends, but a restore that has begun goes on in the cluster; repeat the command${seen.pointFlag} to continue`,
    );
    for (const line of seen.safeguards) notice(line);
    process.exit(130);
  });
  const affected =
    flags.replace === true ? await withAdmin(flags, (admin) => announceReplacement(admin, target, flags)) : {};
  if (flags.plan === true) {
    printUsePlan(flags, affected);
    return;
  }
  const result = await withAdmin(flags, (admin) => admin.storage.restoreTopic(name, options)).catch(
    (error: unknown) => {
      if (flags.json !== true) for (const line of seen.safeguards) notice(line);
      throw error;
    },
  );
  // A script that rolls a topic back a second time must not take this for a success.
  if (!result.begun && !seen.isUnfinished)
    throw new Error(
      `nothing was changed: an earlier command has completely restored ${result.topic} from point ${result.point.id}, and clients may have used it since. To return to that point once more, add --point ${result.point.id} --replace --again; "ottla backup status" has other points`,
    );
  const warnings = [...(affected.warnings ?? []), ...(result.warnings ?? [])];
  const json = { ...result, ...affected, ...(warnings.length > 0 && { warnings }) };
  printOutcome(flags, [...report(result, flags), ...seen.safeguards], json);
}

async function announceReplacement(admin: Admin, topic: string, flags: RestoreFlags): Promise<Affected> {
  if (!(await admin.listTopics()).some(({ name }) => name === topic)) return {};
  const affected = await consultUses(admin, topic, [{ kind: 'replace', groups: flags.groups }], flags);
  const warning = flags.undo ? await undoWarning(admin, topic) : undefined;
  if (warning === undefined) return affected;
  if (flags.json !== true && flags.plan !== true) notice(warning);
  return { ...affected, warnings: [...(affected.warnings ?? []), warning] };
}

async function undoWarning(admin: Admin, topic: string): Promise<string | undefined> {
  if (!(await admin.storage.describe()).backup.enabled)
    return `the backup is off, so no point of the present is taken, and the replacement of ${topic} cannot be undone`;
  try {
    const open = (await admin.transactions.listBlocking()).transactions.filter((one) => one.topic === topic);
    if (open.length === 0) return undefined;
    return `transactions are open in ${partitionsByTopicText(open)}. Unless they end before the undo point, undoing the replacement does not bring their records back, even if they commit`;
  } catch (error) {
    return `the open transactions of ${topic} were not checked: ${messageOf(error)}`;
  }
}

function safeguardLines(
  topic: string,
  { undoPoint, pausedRetention, warnings = [] }: RestoreSafeguards,
  { force }: RestoreFlags,
): string[] {
  const lines = pausedRetention === undefined ? [] : [pauseLine(topic, pausedRetention)];
  lines.push(...warnings.map((warning) => `WARNING: ${warning}`));
  if (undoPoint === undefined) return lines;
  const { id, takenAt, keptUntil } = undoPoint;
  return [
    ...lines,
    `point ${id} has the replaced topic up to ${takenAt.toISOString()}, and stays until ${keptUntil.toISOString()}`,
    `to undo this, run "ottla topic restore ${topic} --point ${id} --groups --replace${force === true ? ' --force' : ''}"`,
  ];
}

function progressPrinters(): Pick<RestoreTopicOptions, 'onCheck' | 'onUndoPoint' | 'onProgress'> {
  const output = progressOutput();
  let shownMs = -Infinity;
  let reported: string | undefined;
  const show = (line: string): void => {
    if (!output.isTerminal && performance.now() - shownMs < 10_000) return;
    shownMs = performance.now();
    output.write(output.isTerminal ? `${line.padEnd(60)}\r` : `${line}\n`);
  };
  return {
    onCheck: (bytes, allBytes) =>
      show(`checking the point${allBytes === 0 ? '' : `: ${sizeText(bytes)} of ${sizeText(allBytes)} read`}`),
    onUndoPoint: () => show('taking a point of the present'),
    onProgress: ({ point, copiedOffsets, offsets, problem }) => {
      if (problem !== undefined && problem !== reported) notice(`the restore is delayed: ${problem}`);
      reported = problem ?? reported;
      const done = copiedOffsets === 0 ? 'copying' : `copied ${copiedOffsets} of`;
      show(`${done} ${counted(offsets, 'offset')} from point ${point.id}`);
    },
  };
}

function report(result: RestoreTopicResult, flags: RestoreFlags): string[] {
  const { topic, sourceTopic, point, offsets, markers, groups, skippedGroups, begun } = result;
  const name = topic === sourceTopic ? topic : `${sourceTopic} as ${topic}`;
  const lines = [
    `restored ${name} from point ${point.id} of ${point.takenAt.toISOString()}: ${counted(offsets, 'offset')}`,
  ];
  if (!begun) lines.push('an earlier command has begun this restore, and its flags count');
  lines.push(...lostLines(result.skipped));
  if (
    result.expiredOffsets > 0 &&
    result.pausedRetention === undefined &&
    !flags.config.includes('retention.paused=true')
  )
    lines.push(
      `EXPIRED: retention may soon delete ${counted(result.expiredOffsets, 'offset')} or more; to keep them, repeat the command with --point ${point.id} --config retention.ms=-1 --replace --again`,
    );
  // A table can also use its input topic as its changelog.
  lines.push(
    topic.endsWith('-changelog') ? kafkaStreamsAdvice : `if this topic feeds a table of ${kafkaStreamsAdvice}`,
  );
  if (markers > 0) lines.push(`transactions that were open at the point were ended with ${counted(markers, 'marker')}`);
  if (flags.groups === true || groups > 0) lines.push(`restored the positions of ${counted(groups, 'group')}`);
  else lines.push('without --groups, no consumer group has got its position back');
  if (flags.groups !== true && groups > 0 && begun)
    lines.push('their queues have returned to the point, so the jobs that were finished or cancelled after it run');
  if (skippedGroups > 0)
    lines.push(
      `SKIPPED: ${counted(skippedGroups, 'group')} whose id has another kind of group now; see topic.restore.group.skipped in the logs`,
    );
  return lines;
}

/** The offsets that `--skip-lost` has given up. Only the lost objects could tell which transactions they had. */
export function lostLines(skipped: RestoreTopicResult['skipped']): string[] {
  if (skipped.length === 0) return [];
  return [
    ...skipped.map(
      (one) => `LOST: offsets ${one.startOffset} to ${one.endOffset - 1} of partition ${one.partition} of ${one.topic}`,
    ),
    'if a transaction had records at these offsets, readers get only its other records',
  ];
}
