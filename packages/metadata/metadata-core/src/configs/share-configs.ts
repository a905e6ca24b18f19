/** The configs of share groups, and those of topics that concern them. Names and defaults are Kafka's where it has them. */
import {
  type BooleanSetting,
  type EnumSetting,
  ErrorCode,
  type NumberSetting,
  outcome,
  type ProtocolOutcome,
  type QueueOption,
  queueOptionTable,
  type SettingDeclaration,
  type StringSetting,
} from '@ottla/base';
import type { ClusterState } from '../features/cluster.ts';
import { levelOf, levelProblem } from '../features/levels.ts';

const dayMs = 86_400_000;

function number(
  kind: 'int' | 'duration',
  name: string,
  [min, value, max]: readonly [number, number, number],
  documentation: string,
): NumberSetting {
  return { kind, name, documentation, default: value, min, max, applies: 'dynamic' };
}

function flag(name: string, value: boolean, documentation: string): BooleanSetting {
  return { kind: 'boolean', name, documentation, default: value, applies: 'dynamic' };
}

function word<Word extends string>(name: string, allowed: [Word, ...Word[]], documentation: string): EnumSetting<Word> {
  return { kind: 'enum', name, documentation, default: allowed[0], allowed, applies: 'dynamic' };
}

function text(name: string, value: string, documentation: string): StringSetting {
  return { kind: 'string', name, documentation, default: value, charsMax: 249, applies: 'dynamic' };
}

type NodeNumbers = 'sessionTimeoutMs' | 'heartbeatMs' | 'lockMs' | 'deliveriesMax' | 'locksMax';
type Flags = 'allowsRenewal' | 'readsDelays' | 'keepsLocks' | 'isPaused' | 'copiesDeadRecords';

type Table = typeof queueOptionTable;
type DeclarationOf<Value extends QueueOption['value']> = Value extends {
  allowed: readonly (infer Word extends string)[];
}
  ? EnumSetting<Word>
  : {
      int: NumberSetting;
      duration: NumberSetting;
      boolean: BooleanSetting;
      string: StringSetting;
      enum: never;
    }[Value['kind']];
type OptionConfigs = { readonly [Key in keyof Table]: DeclarationOf<Table[Key]['value']> };

function declarationOf({ config: name, value, off, documentation }: QueueOption): SettingDeclaration {
  // The number that switches an option off lies below its range.
  const range = 'min' in value && off !== undefined ? { ...value, min: Number(off) } : value;
  return { ...range, name, documentation, applies: 'dynamic' };
}

/** The configs that are options of a queue. */
const optionConfigs = Object.fromEntries(
  Object.entries(queueOptionTable).map(([key, option]) => [key, declarationOf(option)]),
) as OptionConfigs;

/** The configs whose default is the node's setting with `group.` before the name. */
export const shareNodeConfigs: Readonly<Record<NodeNumbers, NumberSetting>> = {
  sessionTimeoutMs: number(
    'duration',
    'share.session.timeout.ms',
    [1_000, 45_000, 3_600_000],
    'How long a member of a share group can go without sending a heartbeat before it is removed from the group.',
  ),
  heartbeatMs: number(
    'duration',
    'share.heartbeat.interval.ms',
    [100, 5_000, 600_000],
    'The interval at which members of a share group send heartbeats.',
  ),
  lockMs: optionConfigs.lockMs,
  deliveriesMax: optionConfigs.deliveriesMax,
  locksMax: number(
    'int',
    'share.partition.max.record.locks',
    [1, 2_000, 100_000],
    'The maximum number of records per partition that the members of a share group can hold at once. Records that are waiting to be delivered do not count.',
  ),
};

export const shareConfigs: typeof shareNodeConfigs &
  OptionConfigs &
  Readonly<Record<Flags, BooleanSetting>> & {
    readonly start: StringSetting;
    readonly isolation: EnumSetting<'read_uncommitted' | 'read_committed'>;
  } = {
  ...shareNodeConfigs,
  ...optionConfigs,
  start: text(
    'share.auto.offset.reset',
    'latest',
    'Where a share group starts in a topic that it has not read before: "latest", "earliest", or a time in the past, such as "by_duration:PT1H" for one hour ago. Without this config, a group starts at "earliest" in a queue: a topic that keeps unfinished jobs, or that has the name of the group.',
  ),
  isolation: word(
    'share.isolation.level',
    ['read_uncommitted', 'read_committed'],
    'Whether a share group receives records from open or aborted transactions. With "read_committed", it does not. That is the default for a topic that keeps unfinished jobs.',
  ),
  allowsRenewal: flag(
    'share.renew.acknowledge.enable',
    true,
    'Whether members of a share group may renew their locks.',
  ),
  readsDelays: flag(
    'share.delay.enable',
    false,
    'Whether a share group delays each record until the time in its "ottla-deliver-at" header. This also enables the headers that set a job\'s priority, id and number of attempts. It is true by default for a topic that keeps unfinished jobs.',
  ),
  keepsLocks: flag(
    'share.record.lock.keep.enable',
    false,
    "Whether a record stays locked for the full lock duration if the member that holds it disconnects, or if the partition's leader is lost. If share.key.order.enable is true, the record always stays locked.",
  ),
  isPaused: flag(
    'share.paused',
    false,
    'Whether delivery to a share group is paused. Its members can still finish the records that they already hold.',
  ),
  copiesDeadRecords: flag(
    'errors.deadletterqueue.copy.record.enable',
    true,
    'Whether a dead-letter record includes the key, value and headers of the original record. If false, it contains only the details of the failure.',
  ),
};

export const queueTopicConfigs: Readonly<
  Record<'retentionKeepUnfinished' | 'errorsDeadletterqueueGroupEnable', BooleanSetting>
> = {
  retentionKeepUnfinished: flag(
    'retention.keep.unfinished',
    false,
    "Whether retention keeps records until all of the topic's share groups have finished them. If this is true and the topic has no share group, retention deletes nothing.",
  ),
  errorsDeadletterqueueGroupEnable: flag(
    'errors.deadletterqueue.group.enable',
    false,
    'Whether share groups can use this topic as their dead-letter topic. If a share group reads such a topic, retention keeps the records that it has not finished, unless you set retention.keep.unfinished=false on the topic.',
  ),
};

const names: readonly string[] = [...Object.values(shareConfigs), ...Object.values(queueTopicConfigs)].map(
  ({ name }) => name,
);

/** The reason to refuse these configs of a group or topic: a node of an older version would ignore them, or a text is invalid. */
export function shareConfigProblem(
  image: { readonly cluster: ClusterState },
  values: ReadonlyMap<string, string | null>,
): ProtocolOutcome | undefined {
  if (!names.some((name) => values.has(name))) return undefined;
  const { start, deadLetterTopic } = shareConfigs;
  const [startText, topic] = [values.get(start.name) ?? start.default, values.get(deadLetterTopic.name) ?? ''];
  if (shareStartOf(startText) === undefined)
    return invalid(
      `${start.name} is "${startText}"; it must be latest, earliest, or a duration such as by_duration:PT1H.`,
    );
  if (!/^[\w.-]*$/.test(topic) || topic.startsWith('__'))
    return invalid(`${deadLetterTopic.name} is "${topic}"; it must be the name of a topic, and not begin with "__".`);
  const [newest = 'shareGroups'] = Object.values(queueOptionTable)
    .filter(({ config }) => values.has(config))
    .map(({ capability }) => capability)
    .sort((one, other) => levelOf(other) - levelOf(one));
  return levelProblem(image, newest);
}

/** The value of `share.auto.offset.reset`; a duration of ISO 8601 as milliseconds. Undefined if it is invalid. */
export function shareStartOf(value: string): 'earliest' | 'latest' | number | undefined {
  if (value === 'earliest' || value === 'latest') return value;
  const parts = /^by_duration:P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i.exec(value);
  if (parts === null) return undefined;
  return [dayMs, 3_600_000, 60_000, 1_000].reduce((sum, ms, index) => sum + ms * Number(parts[index + 1] ?? 0), 0);
}

function invalid(sentence: string): ProtocolOutcome {
  return outcome(ErrorCode.INVALID_CONFIG, sentence);
}
