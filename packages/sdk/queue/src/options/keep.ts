/** The `keep` option, and the configs of the group and of its two topics that follow from it. */
import type { Admin, ConfigChange, ConfigDescription } from '@ottla/admin';
import { deadLetterTopicOf, keepOptions, type Logger, messageOf, retentionOfKeep } from '@ottla/base';
import {
  hasError,
  InvalidOptionError,
  OttlaClientError,
  objectArgument,
  rejectUnknownOptions,
  shown,
  storedValue,
} from '@ottla/client-core';

/** An age with a unit, such as '1h', or limits of age and number, or false to keep none. */
export type KeepLimit =
  | string
  | false
  | {
      /** With a unit, from '1s' to '366d'. Default: '7d'. */
      readonly age?: string | undefined;
      /** The number of jobs in each partition. Default: no limit. */
      readonly count?: number | undefined;
    };

/** How long a queue keeps jobs after they have ended. An age also sets the retention of the topic that has their data. */
export interface KeepOptions {
  /** Outcomes and results, which `result` and `listen` require. Default: false. */
  readonly completed?: KeepLimit | undefined;
  /** Jobs that have failed permanently, and can be redriven. Default: 7 days, and their dead-letter records forever. */
  readonly dead?: KeepLimit | undefined;
}

type Configs = Readonly<Record<string, string>>;
type Kind = keyof KeepOptions;

const kinds: readonly Kind[] = ['completed', 'dead'];
const dayMs = 86_400_000;
const keepConfig = 'retention.keep.unfinished';

/** The configs of the group. Throws an `InvalidOptionError`. */
export function keepConfigs(keep: KeepOptions = {}): [string, string][] {
  objectArgument('keep', keep, "an object, for example { completed: '1h', dead: { count: 1000 } }");
  rejectUnknownOptions(keep, { of: 'keep', names: { completed: true, dead: true } });
  return kinds.flatMap((kind): [string, string][] => {
    const limit = keep[kind];
    if (limit === undefined) return [];
    const { ageMs = limit === false ? 0 : 7 * dayMs, count = 0 } = limitsOf(kind, limit);
    return [
      [keepOptions[kind].age.config, String(ageMs)],
      [keepOptions[kind].count.config, String(count)],
    ];
  });
}

/** Returns the configs that a topic needs, given those that it and the group have now. Null removes a config. */
export type TopicRetention = (
  present: Readonly<Record<'group' | 'topic', Configs>>,
) => Readonly<Record<string, string | null>>;

/** By the names of the topics that are named after the group. Any other topic may belong to another application. */
export function keepTopicConfigs(group: string, keep: KeepOptions = {}): Record<string, TopicRetention> {
  return Object.fromEntries(
    kinds.flatMap((kind) => {
      const limit = keep[kind];
      if (limit === undefined) return [];
      const { ageMs } = limitsOf(kind, limit);
      const retention: TopicRetention = (present) => retentionOfKeep(kind, ageMs, present);
      return [[kind === 'dead' ? deadLetterTopicOf(group) : group, retention]];
    }),
  );
}

function limitsOf(kind: Kind, limit: KeepLimit): { readonly ageMs?: number; readonly count?: number } {
  const name = `keep.${kind}`;
  if (limit === false) return {};
  if ((limit as unknown) === true)
    throw new InvalidOptionError(
      `${name} is true; give an age such as '7d' to keep the jobs, or false to remove them, as true does in BullMQ`,
    );
  if (typeof limit === 'string') return { ageMs: ageMsOf(kind, name, limit) };
  const { age, count } = objectArgument(
    name,
    limit,
    "an age such as '1h', { count: 1000 }, both as { age, count }, or false",
  );
  rejectUnknownOptions(limit, { of: name, names: { age: true, count: true } });
  if (age === undefined && count === undefined) throw new InvalidOptionError(`${name} needs an age or a count`);
  return {
    ...(age !== undefined && { ageMs: ageMsOf(kind, `${name}.age`, age) }),
    ...(count !== undefined && { count: Number(storedValue(keepOptions[kind].count, count)) }),
  };
}

/** In BullMQ, `age: 86400` is a day. As milliseconds, it would delete dead letters after a minute and a half. */
function ageMsOf(kind: Kind, name: string, age: unknown): number {
  if (typeof age === 'string' && /[a-z]/i.test(age))
    return Number(storedValue({ ...keepOptions[kind].age, name }, age));
  throw new InvalidOptionError(`${name} is ${shown(age)}; it must be text with a unit, such as '3600s' or '7d'`);
}

interface KeptTopic {
  readonly topic: string;
  readonly kind: Kind;
  readonly retention: TopicRetention;
  /** The configs of the group before this worker stored its options. */
  readonly groupBefore: readonly ConfigDescription[];
}

/**
 * Gives a topic the retention of `keep`. It only warns if somebody has chosen another one, if a consumer group could lose unread records,
 * or if the user may not change it.
 */
export async function setRetention(admin: Admin, logger: Logger, kept: KeptTopic): Promise<void> {
  const { topic, kind, retention } = kept;
  const resource = { type: 'topic', name: topic } as const;
  const group = ownValues(kept.groupBefore);
  const ageBefore = group[keepOptions[kind].age.config];
  // The role of a worker cannot see the configs of the dead-letter topic. They are then taken to have the last age.
  let present: Configs = ageBefore === undefined ? {} : { 'retention.ms': ageBefore };
  let problem: string | undefined;
  try {
    present = ownValues(await admin.describeConfigs(resource));
    problem = chosenRetention(kind, present, ageBefore);
  } catch (error) {
    if (hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return;
    problem = refusalOf(error);
  }
  const wanted = retention({ group, topic: present });
  if (wanted['retention.ms'] === undefined || wanted['retention.ms'] === present['retention.ms']) return;
  const changes = Object.entries(wanted)
    .filter(([name, value]) => name !== 'segment.ms' || value === null || !(name in present))
    .map(
      ([name, value]): ConfigChange =>
        value === null ? { name, operation: 'delete' } : { name, operation: 'set', value },
    );
  const config = changes
    .map((one) => (one.operation === 'delete' ? `--delete-config ${one.name}` : `--config ${one.name}=${one.value}`))
    .join(' ');
  problem ??= await admin.uses
    .judge(topic, [{ kind: 'configure', configs: wanted, isForKeep: true }])
    .then(({ refusedBecause }) => refusedBecause, refusalOf);
  problem ??= await admin.alterConfigs(resource, changes).then(() => undefined, refusalOf);
  const hint = `the keep option does not apply to its records; run "ottla topic alter ${topic} ${config}"`;
  if (problem === undefined) logger.info('queue.retention.set', { topic, config });
  else logger.warn('queue.retention.not_set', { topic, reason: problem, hint });
}

/** Describes the retention of the topic, unless it is from the queue: a default, or the age that `keep` had before. */
function chosenRetention(kind: Kind, present: Configs, ageBefore: string | undefined): string | undefined {
  const retention = present['retention.ms'];
  // A new dead-letter topic gets -1.
  const isOfQueue = retention === undefined || retention === ageBefore || (kind === 'dead' && retention === '-1');
  if (!isOfQueue) return `the topic has its own retention.ms=${retention}`;
  if (kind === 'completed' && present[keepConfig] !== 'true') return 'its retention also deletes unfinished jobs';
  return undefined;
}

/** Throws an error after which the set-up is repeated. */
function refusalOf(error: unknown): string {
  if (!(error instanceof OttlaClientError) || error.retriable) throw error;
  return messageOf(error);
}

export function ownValues(configs: readonly ConfigDescription[]): Configs {
  const own = configs.filter(({ source }) => source === 'topic' || source === 'group');
  return Object.fromEntries(own.map(({ name, value = '' }) => [name, value]));
}
