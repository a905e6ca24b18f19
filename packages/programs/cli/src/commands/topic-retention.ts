/** The pause of retention after a restore: its report, and `ottla topic resume-retention`. */
import type { RestoreSafeguards } from '@ottla/admin';
import type { Command } from 'commander';
import { durationText } from '../output/duration-text.ts';
import { printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { clientCommand, printOutcome, withAdmin } from './client-options.ts';
import { forEachName } from './each-name.ts';
import {
  type Affected,
  combined,
  configuring,
  consultUses,
  printUsePlan,
  type UseFlags,
  withUseFlags,
} from './topic-uses.ts';

const pauseConfig = 'retention.paused';

export function pauseLine(
  topic: string,
  { retentionMs, configs }: NonNullable<RestoreSafeguards['pausedRetention']>,
): string {
  const settings = Object.entries(configs).map((pair) => pair.join('='));
  const command =
    pauseConfig in configs ? `resume-retention ${topic}` : `alter ${topic} --config retention.ms=${retentionMs}`;
  return `PAUSED: ${topic} has got ${settings.join(' and ')}, and grows until you decide. To delete its records older than ${durationText(retentionMs)}, run "ottla topic ${command}"`;
}

export function addResumeRetention(topic: Command): void {
  withUseFlags(clientCommand(topic, 'resume-retention [name...]'))
    .description('resume retention that was paused by a restore; records older than retention.ms are then deleted')
    .option('--all', 'resume retention for all topics that have retention.paused')
    .action(resume);
}

async function resume(names: readonly string[], flags: UseFlags & { readonly all?: boolean }): Promise<void> {
  if (names.length > 0 === (flags.all === true)) throw new UsageError('give either the names of topics or --all');
  const changes = [{ name: pauseConfig, operation: 'delete' }] as const;
  const resumed: string[] = [];
  const affected: Affected[] = [];
  await withAdmin(flags, async (admin) => {
    const topics = await admin.describeTopics(names, { sizes: false });
    const paused = topics.filter(({ configs }) => configs.has(pauseConfig)).map(({ name }) => name);
    if (flags.all === true && paused.length === 0 && flags.json !== true) printLines(`no topic has ${pauseConfig}`);
    await forEachName(flags.all === true ? paused : names, flags, async (name) => {
      if (!paused.includes(name))
        throw new Error(
          `topic ${name} does not have ${pauseConfig}; "ottla config describe topic ${name}" shows its retention`,
        );
      affected.push(await consultUses(admin, name, [configuring(changes)], flags));
      if (flags.plan === true) return;
      await admin.alterConfigs({ type: 'topic', name }, changes);
      resumed.push(name);
      if (flags.json !== true) printLines(`resumed the retention of topic ${name}`);
    });
  });
  if (flags.plan === true) printUsePlan(flags, combined(affected));
  else if (flags.json === true) printOutcome(flags, '', { resumed, ...combined(affected) });
}
