/** Consults the uses of a topic before a command changes it, and `ottla topic forget-uses`. */

import {
  type Admin,
  type ConfigChange,
  type ConfigResource,
  type Consequence,
  consequencesOf,
  type Judgment,
  type TopicOperation,
  type TopicUse,
  titleOfUse,
} from '@ottla/admin';
import { counted, retentionsWithoutUnit } from '@ottla/base';
import { Argument, type Command } from 'commander';
import { notice } from '../output/print.ts';
import { type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';

type Configuring = Extract<TopicOperation, { kind: 'configure' }>;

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
  const found = await admin.uses.judge(topic, operations, { force: flags.force });
  // A misspelt name must not look like an unused topic, nor a deleted topic with a declared use like an existing one.
  if (flags.plan === true || found.consequences.length > 0) await admin.describeTopics([topic], { sizes: false });
  return report({ type: 'topic', name: topic }, found, flags);
}

/** Like `consultUses`, for the configs of a topic, a group or brokers. */
export async function consultConfigs(
  admin: Admin,
  resource: ConfigResource,
  { configs, withoutUnit }: Configuring,
  flags: UseFlags,
): Promise<Affected> {
  return report(resource, await admin.uses.judgeConfigs(resource, configs, { force: flags.force, withoutUnit }), flags);
}

function report({ type, name }: ConfigResource, found: Judgment, flags: UseFlags): Affected {
  const { consequences, incompleteBecause } = found;
  const subject = `${type} ${name || 'all'}`;
  const refusedBecause = found.refusedBecause && `${found.refusedBecause}, or add --force`;
  if (refusedBecause !== undefined && flags.plan !== true)
    throw Object.assign(new Error(`${subject} was not changed, because ${refusedBecause}`), { code: 'topicInUse' });
  const warnings = found.warnings.map((warning) => (type === 'topic' ? `${subject}: ${warning}` : warning));
  const affected = {
    ...(warnings.length > 0 && { warnings }),
    ...(refusedBecause !== undefined && { refusedBecause }),
    ...(consequences.length > 0 && { consequences }),
    ...(incompleteBecause !== undefined && { usesIncompleteBecause: incompleteBecause }),
  };
  if (flags.json !== true && flags.plan !== true) for (const line of linesOf(affected)) notice(line);
  return affected;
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

export function printUsePlan(flags: UseFlags, affected: Affected): void {
  const lines = linesOf(affected);
  if (lines.length === 0 && affected.refusedBecause === undefined)
    lines.push('no known use is affected; consumer groups and plain producers do not count as uses');
  const hasOwner = affected.consequences?.some((one) => one.needsForce) === true;
  if (!hasOwner && affected.refusedBecause !== undefined)
    lines.push(`the change would be refused, because ${affected.refusedBecause}`);
  const needsForce = hasOwner || affected.refusedBecause !== undefined;
  lines.push(`nothing was changed; ${needsForce ? 'replace --plan with --force' : 'leave --plan out'} to do it`);
  printOutcome(flags, lines, { planned: true, consequences: [], ...affected });
}

function linesOf({ warnings = [], consequences = [], usesIncompleteBecause }: Affected): string[] {
  const lines = [...warnings, ...consequences.map(({ use, message }) => `topic ${use.topic}: ${message}`)];
  return usesIncompleteBecause === undefined ? lines : [...lines, `not all uses are known: ${usesIncompleteBecause}`];
}

/** The commands only set and delete values. `typed` has the `name=value` arguments that the changes come from. */
export function configuring(changes: readonly ConfigChange[], typed: readonly string[] = []): Configuring {
  const values = changes.map((change) => [change.name, change.operation === 'delete' ? null : change.value] as const);
  const pairs = typed.map((text) => text.split('=')).map(([name = '', value]) => [name.trim(), value] as const);
  return { kind: 'configure', configs: Object.fromEntries(values), withoutUnit: retentionsWithoutUnit(pairs) };
}

export function addForgetUses(topic: Command): void {
  clientCommand(topic, 'forget-uses')
    .description("remove a retired application's declarations of which topics it uses; the topics are kept")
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
    printOutcome(flags, `forgot ${counted(uses.length, 'use')} of ${title}; it declares them again if it starts`, {
      forgotten: uses,
    });
  });
}
