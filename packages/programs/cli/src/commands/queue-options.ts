/** `ottla queue set`, and the options in `ottla queue describe`. */
import type { Admin, ConfigChange, ConfigDescription } from '@ottla/admin';
import { messageOf, type QueueOption, queueOptionPair, queueOptions, type StoredOptionName } from '@ottla/base';
import type { KeepLimit, QueueOptions } from '@ottla/queue';
import { type Command, InvalidArgumentError } from 'commander';
import { duration, wholeNumber } from '../input/typed-values.ts';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { clientCommand, printOutcome, withAdmin } from './client-options.ts';
import { combined, consultUses, printUsePlan, type UseFlags, withUseFlags } from './topic-uses.ts';

/** Null removes a config. */
type Configs = Readonly<Record<string, string | null>>;

interface SetFlags extends UseFlags, Pick<QueueOptions, StoredOptionName> {
  readonly keepCompleted?: KeepLimit;
  readonly keepDead?: KeepLimit;
}

const keepForms = 'an age such as 7d, a count such as 1000, both as 7d,1000, or off';

export function addSetCommand(queue: Command): void {
  const command = clientCommand(queue, 'set <group>')
    .description('change the options of a queue while it runs; a worker that starts with other values replaces them')
    .option(
      '--keep-completed <limit>',
      `keep completed jobs: ${keepForms}; an age is also the topic's retention`,
      keepLimit,
    )
    .option('--keep-dead <limit>', 'the same for dead jobs and the dead-letter topic', keepLimit);
  for (const option of queueOptions.values()) addFlag(command, option);
  withUseFlags(command).action(set);
}

function addFlag(command: Command, { name, value, off, flag }: QueueOption): void {
  if (flag === undefined) return;
  const word = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  if (value.kind === 'boolean') {
    command.option(`--${word}`, flag.help).option(`--no-${word}`, flag.offHelp);
    return;
  }
  const placeholder = { int: 'count', duration: 'time', enum: 'word', string: 'text' }[value.kind];
  const parse = (text: string): unknown => {
    if (text === 'off' && off !== undefined) return false;
    if (value.kind === 'int') return wholeNumber(value.min)(text);
    return value.kind === 'duration' ? duration(value.min, 1)(text) : text;
  };
  command.option(`--${word} <${placeholder}>`, off === undefined ? flag.help : `${flag.help}, or off`, parse);
}

function keepLimit(text: string): KeepLimit {
  if (text === 'off') return false;
  const parts = text.split(',').map((part) => part.trim());
  const [count, ...moreCounts] = parts.filter((part) => /^\d+$/.test(part));
  const [age, ...moreAges] = parts.filter((part) => !/^\d+$/.test(part));
  if (moreCounts.length + moreAges.length > 0 || (age !== undefined && !/^\d/.test(age)))
    throw new InvalidArgumentError(`it must be ${keepForms}`);
  return { age, count: count === undefined ? undefined : Number(count) };
}

async function set(group: string, flags: SetFlags): Promise<void> {
  const { groupConfigsOf } = await import('@ottla/queue');
  const { keepCompleted: completed, keepDead: dead, maxActive } = flags;
  const options: QueueOptions = { ...(flags as Pick<QueueOptions, StoredOptionName>), keep: { completed, dead } };
  const { chosen, topics } = groupConfigsOf(group, options);
  if (Object.keys(chosen).length === 0)
    throw new UsageError('an option is missing, such as --keep-completed 1h; "ottla queue set --help" lists them');
  await withAdmin(flags, async (admin) => {
    const queues = await admin.queues.describe(group);
    const partitions = Math.max(...queues.map((queue) => queue.partitions.length));
    if (typeof maxActive === 'number' && maxActive < partitions)
      throw new UsageError(
        `each of the ${partitions} partitions of queue ${group} needs a share of --max-active; raise it to at least ${partitions}`,
      );
    const used = queues.flatMap(({ topic, deadLetterTopic }) => [topic, deadLetterTopic]);
    const ofTopics: { type: 'topic'; name: string; configs: Configs }[] = [];
    for (const [name, retention] of Object.entries(topics)) {
      if (!used.includes(name)) {
        notice(
          `keep sets the retention only of topic ${name}, which this queue does not use; "ottla config set topic" changes others`,
        );
        continue;
      }
      const ofGroup = await admin.describeConfigs({ type: 'group', name: group });
      const ofTopic = await admin.describeConfigs({ type: 'topic', name });
      const configs = retention({ group: ownValues(ofGroup, 'group'), topic: ownValues(ofTopic, 'topic') });
      if (Object.keys(configs).length > 0) ofTopics.push({ type: 'topic', name, configs });
    }
    const all = [{ type: 'group' as const, name: group, configs: chosen }, ...ofTopics];
    // A missing permission on a topic must not leave the group with the new age.
    for (const { type, name, configs } of all)
      await admin.alterConfigs({ type, name }, changesOf(configs), { validateOnly: true });
    const affected = combined(
      await Promise.all(
        ofTopics.map(({ name, configs }) =>
          consultUses(admin, name, [{ kind: 'configure', configs, isForKeep: true }], flags),
        ),
      ),
    );
    if (flags.plan === true) {
      printUsePlan(flags, affected);
      return;
    }
    for (const { type, name, configs } of all) await admin.alterConfigs({ type, name }, changesOf(configs));
    const lines = all.map(({ type, name, configs }) =>
      [
        `set ${type} ${name}:`,
        ...Object.entries(configs).map(([config, value]) => `${config}=${value ?? '(default)'}`),
      ].join(' '),
    );
    printOutcome(flags, lines, { group, changed: all, ...affected });
  });
}

/** The options that are set on the queue, as they are written in `new Queue`. A user who may not read them still gets the counts. */
export async function optionsLine(admin: Admin, group: string): Promise<string> {
  try {
    const own = ownValues(await admin.describeConfigs({ type: 'group', name: group }), 'group');
    const options = [...queueOptions.keys()].flatMap((config) =>
      own[config] === undefined ? [] : queueOptionPair(config, own[config]),
    );
    return `options: ${options.join(' ') || 'none are set'}`;
  } catch (error) {
    return `the options are not known: ${messageOf(error)}`;
  }
}

function ownValues(configs: readonly ConfigDescription[], owner: 'group' | 'topic'): Record<string, string> {
  return Object.fromEntries(
    configs.filter(({ source }) => source === owner).map(({ name, value = '' }) => [name, value]),
  );
}

function changesOf(configs: Configs): ConfigChange[] {
  return Object.entries(configs).map(([name, value]) =>
    value === null ? { name, operation: 'delete' } : { name, operation: 'set', value },
  );
}
