/** `ottla topic restore`: brings one topic back from the backup, into the running cluster. */

import type { RestoreTopicResult, TopicRestore } from '@ottla/admin';
import type { Command } from 'commander';
import { configsFrom } from '../input/typed-configs.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { notice, noticeInterruption, progressOutput } from '../output/print.ts';
import { type ClientFlags, clientCommand, counted, repeated, say, withAdmin } from './client-options.ts';

interface RestoreFlags extends ClientFlags {
  readonly as?: string;
  readonly point?: string;
  readonly groups?: boolean;
  readonly replace?: boolean;
  readonly replicationFactor?: number;
  readonly config: readonly string[];
}

export function addTopicRestore(topic: Command): void {
  clientCommand(
    topic.command('restore <name>').description('bring a topic back from the backup, with its offsets and settings'),
  )
    .option('--as <name>', 'the name of the new topic (default: the old one)')
    .option('--point <id>', 'the id or the name of a backup point (default: the newest that has the topic)')
    .option('--groups', 'give consumer groups and queues their positions from the point')
    .option('--replace', 'if a topic has the new name, delete it with all its records')
    .option('--replication-factor <count>', 'replicas of each partition (default: as in the point)', wholeNumber(1))
    .option('--config <name=value>', 'a setting that replaces the one in the point; may be repeated', repeated, [])
    .action(restore);
}

async function restore(name: string, flags: RestoreFlags): Promise<void> {
  const configs = Object.fromEntries(await configsFrom('--config', 'topic', flags.config));
  const options = { ...flags, configs, onProgress: progressPrinter() };
  process.once('SIGINT', () => {
    noticeInterruption('a restore that has begun goes on in the cluster; repeat the command to wait for it');
    process.exit(130);
  });
  const result = await withAdmin(flags, (admin) => admin.storage.restoreTopic(name, options));
  say(flags, report(result, flags), result);
}

function progressPrinter(): (restore: TopicRestore) => void {
  const output = progressOutput();
  let shownMs = -Infinity;
  let reported: string | undefined;
  return ({ point, copiedOffsets, offsets, problem }) => {
    if (problem !== undefined && problem !== reported) notice(`the restore is delayed: ${problem}`);
    reported = problem ?? reported;
    if (!output.isTerminal && performance.now() - shownMs < 10_000) return;
    shownMs = performance.now();
    output.write(
      `copied ${copiedOffsets} of ${offsets} offsets from point ${point.id}${output.isTerminal ? '   \r' : '\n'}`,
    );
  };
}

function report(result: RestoreTopicResult, flags: RestoreFlags): string[] {
  const { topic, sourceTopic, point, offsets, markers, groups, skippedGroups, begun } = result;
  const name = topic === sourceTopic ? topic : `${sourceTopic} as ${topic}`;
  const lines = [
    `restored ${name} from point ${point.id} of ${point.takenAt.toISOString()}: ${counted(offsets, 'offset')}`,
  ];
  if (!begun)
    lines.push(
      `an earlier command has begun this restore, and this one has changed nothing; to restore again, delete ${topic} first`,
    );
  if (markers > 0) lines.push(`transactions that were open at the point were ended with ${counted(markers, 'marker')}`);
  if (flags.groups === true || groups > 0) lines.push(`restored the positions of ${counted(groups, 'group')}`);
  else lines.push('without --groups, no group has got its position back');
  if (skippedGroups > 0)
    lines.push(
      `SKIPPED: ${counted(skippedGroups, 'group')} whose id has another kind of group now; see topic.restore.group.skipped in the logs`,
    );
  return lines;
}
