/** Consults the uses of a topic before a command changes it, and `ottla topic forget-uses`. */

import {
  type Admin,
  type ConfigChange,
  type Consequence,
  type Consequences,
  consequencesOf,
  type TopicOperation,
  type TopicUse,
  titleOfUse,
} from '@ottla/admin';
import { messageOf, pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { Argument, type Command } from 'commander';
import { notice } from '../output/print.ts';
import { type ClientFlags, clientCommand, counted, say, withAdmin } from './client-options.ts';
import { endangeredBacklogs, removesTopic, setsCompaction, unreadByGroups } from './topic-backlogs.ts';

export interface UseFlags extends ClientFlags {
  readonly plan?: boolean;
  readonly force?: boolean;
}

/** Fields for the JSON of a command. They are absent if there is nothing to report. */
export interface Affected {
  readonly consequences?: readonly Consequence[];
  readonly usesIncompleteBecause?: string;
  /** Effects that belong to no known use. */
  readonly warnings?: readonly string[];
  /** With `--plan`: why the command would need `--force`. */
  readonly refusedBecause?: string;
}

export function withUseFlags(command: Command): Command {
  return command
    .option('--plan', 'show how this would affect the applications that use the topic, without changing anything')
    .option(
      '--force',
      'continue even if this destroys data that an application owns or has not read yet, ' +
        "or if the topic's uses cannot all be determined",
    );
}

/** Prints the consequences on standard error, and throws if one needs `--force`. With `--plan` it only returns them. */
export async function consultUses(
  admin: Admin,
  topic: string,
  operations: readonly TopicOperation[],
  flags: UseFlags,
): Promise<Affected> {
  const found = await knownConsequences(admin, topic, operations);
  const { consequences, incompleteBecause } = found;
  // A misspelt name must not look like an unused topic, nor a deleted topic with a declared use like an existing one.
  if (flags.plan === true || consequences.length > 0) await admin.describeTopics([topic], { sizes: false });
  const refusedBecause = flags.force === true ? undefined : await refusalOf(admin, operations, found);
  if (refusedBecause !== undefined && flags.plan !== true)
    throw Object.assign(new Error(`topic ${topic} was not changed, because ${refusedBecause}`), { code: 'topicInUse' });
  const hasJobs = consequences.some(({ use }) => use.kind === 'queue' && use.role === 'reads');
  // During an outage, the command would wait once more for the same coordinators.
  const checksGroups = operations.some(({ kind }) => kind === 'delete') && !isOutage(found);
  const warnings = operations
    .flatMap((one) => consumerWarnings(one, hasJobs))
    .concat(checksGroups ? await unreadByGroups(admin, topic) : [])
    .map((warning) => `topic ${topic}: ${warning}`);
  const affected = {
    ...(warnings.length > 0 && { warnings }),
    ...(refusedBecause !== undefined && { refusedBecause }),
    ...(consequences.length > 0 && { consequences }),
    ...(incompleteBecause !== undefined && { usesIncompleteBecause: incompleteBecause }),
  };
  if (flags.json === true) return affected;
  for (const warning of warnings) notice(warning);
  if (flags.plan !== true) for (const line of linesOf(affected)) notice(line);
  return affected;
}

/** A queue that is missing from the list would lose its jobs. */
function needsAllUses(operation: TopicOperation): boolean {
  return removesTopic(operation) || setsCompaction(operation);
}

/** Coordinators load their groups for a moment after a start or an election, which must not fail a script. */
const listingAttemptsMax = 10;
const listingPauseMs = 500;

function knownConsequences(admin: Admin, topic: string, operations: readonly TopicOperation[]): Promise<Consequences> {
  return pollUntil(defaultClientPlatform(), { intervalMs: listingPauseMs }, async (attempt) => {
    const found = await admin.uses.consequences(topic, ...operations);
    const mayBeLoading = found.incompleteCode === 'coordinatorUnavailable';
    return mayBeLoading && operations.some(needsAllUses) && attempt < listingAttemptsMax ? undefined : found;
  });
}

async function refusalOf(
  admin: Admin,
  operations: readonly TopicOperation[],
  found: Consequences,
): Promise<string | undefined> {
  const { consequences, incompleteBecause } = found;
  const destructive = consequences.filter(({ needsForce }) => needsForce).map(({ message }) => message);
  if (destructive.length > 0) return `it has an owner. With --force, ${destructive.join('; ')}`;
  if (isOutage(found))
    return operations.some(needsAllUses)
      ? `not all its uses are known: ${incompleteBecause}. Try again when "ottla doctor" finds no outage, or add --force`
      : undefined;
  const backlogs = await endangeredBacklogs(
    admin,
    operations,
    consequences.map(({ use }) => use),
  );
  return backlogs.length === 0 ? undefined : `${backlogs.join('; ')}, or add --force`;
}

/** A node of an earlier release never knows the uses, and scripts must keep working with it. */
function isOutage({ incompleteBecause, incompleteCode }: Consequences): boolean {
  return incompleteBecause !== undefined && incompleteCode !== 'nodeTooOld';
}

/** The defaults of brokers that can remove records, with the config of a topic that overrides each. */
const inheritedConfigs: Readonly<Record<string, string>> = {
  'log.retention.ms': 'retention.ms',
  'log.retention.bytes': 'retention.bytes',
  'log.cleanup.policy': 'cleanup.policy',
};

/** Like `consultUses`, for each topic in use that inherits one of these configs of brokers. */
export async function consultInheritingTopics(
  admin: Admin,
  changes: readonly ConfigChange[],
  flags: UseFlags,
): Promise<Affected> {
  const ofTopics = changes.flatMap((change) => {
    const name = inheritedConfigs[change.name];
    return name === undefined ? [] : { ...change, name };
  });
  if (ofTopics.length === 0) return {};
  const { uses, incompleteBecause } = await admin.uses.list();
  const used = new Set(uses.map(({ topic }) => topic));
  const all: Affected[] = incompleteBecause === undefined ? [] : [{ usesIncompleteBecause: incompleteBecause }];
  for (const { name } of (await admin.listTopics()).filter((topic) => used.has(topic.name))) {
    const configs = await admin.describeConfigs({ type: 'topic', name }).catch((error: unknown) => {
      // The right to configure the cluster includes none on its topics.
      all.push({ usesIncompleteBecause: messageOf(error) });
      return [];
    });
    const inherited = ofTopics.filter((change) =>
      configs.some((one) => one.name === change.name && one.source !== 'topic'),
    );
    if (inherited.length > 0)
      all.push(await consultUses(admin, name, [configuring(inherited)], { ...flags, json: true }));
  }
  const affected = combined(all);
  if (flags.json !== true && flags.plan !== true) for (const line of linesOf(affected)) notice(line);
  return affected;
}

/** Plain consumers are no known uses, and these two operations change their results without an error. */
function consumerWarnings(operation: TopicOperation, hasJobs: boolean): string[] {
  if (operation.kind === 'replace' && operation.groups !== true)
    return [
      hasJobs
        ? 'plain consumer groups lose their positions, if the topic has any beside its queues; --groups avoids that, but runs the jobs that were finished or cancelled after the point. Those run in any case if the topic has lost records of the point, as when it was deleted and created again'
        : 'consumer groups lose their positions, and read the restored records again or skip them; --groups avoids that',
    ];
  return setsCompaction(operation) ? ['readers that are behind get only the last record of each key'] : [];
}

/** Before an owner deletes its own topics: prints what that does to their other users. */
export async function consultOtherUses(
  admin: Admin,
  owner: Pick<TopicUse, 'kind' | 'name'>,
  { json }: ClientFlags,
): Promise<Affected> {
  const { uses } = await admin.uses.list();
  const isOwn = ({ kind, name }: TopicUse): boolean => kind === owner.kind && name === owner.name;
  const owned = new Set(uses.filter((use) => isOwn(use) && use.role === 'owns').map(({ topic }) => topic));
  const others = uses.filter((use) => owned.has(use.topic) && !isOwn(use));
  const affected = combined([{ consequences: consequencesOf({ kind: 'delete' }, others) }]);
  if (json !== true) for (const line of linesOf(affected)) notice(line);
  return affected;
}

export function combined(all: readonly Affected[]): Affected {
  const consequences = all.flatMap((one) => one.consequences ?? []);
  const warnings = all.flatMap((one) => one.warnings ?? []);
  return {
    ...all.find((one) => one.usesIncompleteBecause !== undefined),
    ...all.find((one) => one.refusedBecause !== undefined),
    ...(consequences.length > 0 && { consequences }),
    ...(warnings.length > 0 && { warnings }),
  };
}

/** The output of `--plan`. */
export function sayPlan(flags: UseFlags, affected: Affected): void {
  const lines = linesOf(affected);
  if (lines.length === 0)
    lines.push('no known use is affected; consumer groups and plain producers do not count as uses');
  const hasOwner = affected.consequences?.some((one) => one.needsForce) === true;
  if (!hasOwner && affected.refusedBecause !== undefined) lines.push(affected.refusedBecause);
  const needsForce = hasOwner || affected.refusedBecause !== undefined;
  lines.push(`nothing was changed; ${needsForce ? 'replace --plan with --force' : 'leave --plan out'} to do it`);
  say(flags, lines, { planned: true, consequences: [], ...affected });
}

function linesOf({ consequences = [], usesIncompleteBecause }: Affected): string[] {
  const lines = consequences.map(({ use, message }) => `topic ${use.topic}: ${message}`);
  return usesIncompleteBecause === undefined ? lines : [...lines, `not all uses are known: ${usesIncompleteBecause}`];
}

/** The commands only set and delete values. */
export function configuring(changes: readonly ConfigChange[]): TopicOperation {
  const values = changes.map((change) => [change.name, change.operation === 'delete' ? null : change.value] as const);
  return { kind: 'configure', configs: Object.fromEntries(values) };
}

export function addForgetUses(topic: Command): void {
  clientCommand(
    topic
      .command('forget-uses')
      .description("remove a retired application's declarations of which topics it uses; the topics are kept"),
  )
    .addArgument(new Argument('<kind>', 'the kind of application').choices(['streams', 'connector']))
    .argument('<name>', 'the application\'s name, as shown by "ottla topic describe"')
    .action(forget);
}

async function forget(kind: 'streams' | 'connector', name: string, flags: ClientFlags): Promise<void> {
  const title = titleOfUse({ kind, name });
  await withAdmin(flags, async (admin) => {
    const uses = (await admin.uses.list()).uses.filter((use) => use.kind === kind && use.name === name);
    if (uses.length === 0)
      throw new Error(`${title} has declared no use that you may see; "ottla topic describe" shows those of a topic`);
    if (!(await admin.uses.withdraw({ kind, name })))
      throw new Error(`some uses of ${title} stay; you need the right to delete each of its topics`);
    say(flags, `forgot ${counted(uses.length, 'use')} of ${title}; it declares them again if it starts`, {
      forgotten: uses,
    });
  });
}
