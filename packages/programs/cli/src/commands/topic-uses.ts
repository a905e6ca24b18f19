/** Consults the uses of a topic before a command changes it, and `ottla topic forget-uses`. */
import {
  type Admin,
  type ConfigChange,
  type Consequence,
  consequencesOf,
  type TopicOperation,
  type TopicUse,
  titleOfUse,
} from '@ottla/admin';
import { Argument, type Command } from 'commander';
import { notice } from '../output/print.ts';
import { type ClientFlags, clientCommand, counted, say, withAdmin } from './client-options.ts';

export interface UseFlags extends ClientFlags {
  readonly plan?: boolean;
  readonly force?: boolean;
}

/** Fields for the JSON of a command. They are absent if there is nothing to report. */
export interface Affected {
  readonly consequences?: readonly Consequence[];
  readonly usesIncompleteBecause?: string;
}

export function withUseFlags(command: Command): Command {
  return command
    .option('--plan', 'show what this does to the users of the topic, and change nothing')
    .option('--force', 'also if it destroys what a stream application, a connector or a link owns');
}

/** Prints the consequences on standard error, and throws if one needs `--force`. With `--plan` it only returns them. */
export async function consultUses(
  admin: Admin,
  topic: string,
  operations: readonly TopicOperation[],
  flags: UseFlags,
): Promise<Affected> {
  const { consequences, incompleteBecause } = await admin.uses.consequences(topic, ...operations);
  // A misspelt name must not look like an unused topic, nor a deleted topic with a declared use like an existing one.
  if (flags.plan === true || consequences.length > 0) await admin.describeTopics([topic], { sizes: false });
  const affected = {
    ...(consequences.length > 0 && { consequences }),
    ...(incompleteBecause !== undefined && { usesIncompleteBecause: incompleteBecause }),
  };
  const destructive = consequences.filter(({ needsForce }) => needsForce).map(({ message }) => message);
  if (destructive.length > 0 && flags.force !== true && flags.plan !== true) {
    const message = `topic ${topic} was not changed, because it has an owner. With --force, ${destructive.join('; ')}`;
    throw Object.assign(new Error(message), { code: 'topicInUse' });
  }
  if (flags.json === true) return affected;
  for (const warning of operations.flatMap(consumerWarnings)) notice(`topic ${topic}: ${warning}`);
  if (flags.plan !== true) for (const line of linesOf(affected)) notice(line);
  return affected;
}

/** Plain consumers are no known uses, and these two operations change their results without an error. */
function consumerWarnings(operation: TopicOperation): string[] {
  if (operation.kind === 'replace' && operation.groups !== true)
    return [
      'consumer groups lose their positions, and read the restored records again or skip them; --groups avoids that',
    ];
  const compacts = operation.kind === 'configure' && operation.configs['cleanup.policy']?.includes('compact') === true;
  return compacts ? ['readers that are behind get only the last record of each key'] : [];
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
  return {
    ...all.find((one) => one.usesIncompleteBecause !== undefined),
    ...(consequences.length > 0 && { consequences }),
  };
}

/** The output of `--plan`. */
export function sayPlan(flags: UseFlags, affected: Affected): void {
  const lines = linesOf(affected);
  if (lines.length === 0) lines.push('no known use is affected; consumer groups and plain producers are not checked');
  const needsForce = affected.consequences?.some((one) => one.needsForce) === true;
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
      .description('remove the uses that a retired application has declared; its topics stay'),
  )
    .addArgument(new Argument('<kind>', 'the kind of application').choices(['streams', 'connector']))
    .argument('<name>', 'as "ottla topic describe" shows it')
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
