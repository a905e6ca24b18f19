/** The configs of share groups, and those of topics that concern them. Names and defaults are Kafka's where it has them. */
import {
  type BooleanSetting,
  type EnumSetting,
  ErrorCode,
  type NumberSetting,
  outcome,
  type ProtocolOutcome,
  type StringSetting,
} from '@ottla/base';
import type { ClusterState } from '../features/cluster.ts';
import { levelProblem } from '../features/levels.ts';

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
type Numbers = 'backoffMs' | 'backoffMsMax' | 'jitterPercent' | 'redriveMs';
type JobNumbers = 'rateMax' | 'rateWindowMs' | 'keyRateMax' | 'keyRateWindowMs' | 'keyConcurrency' | 'resultsMs';
type Flags = 'allowsRenewal' | 'ordersByKey' | 'readsDelays' | 'keepsLocks' | 'isPaused' | 'copiesDeadRecords';

/** The configs whose default is the node's setting with `group.` before the name. */
export const shareNodeConfigs: Readonly<Record<NodeNumbers, NumberSetting>> = {
  sessionTimeoutMs: number(
    'duration',
    'share.session.timeout.ms',
    [1_000, 45_000, 3_600_000],
    'How long a member of a share group may send no heartbeat, before it is removed.',
  ),
  heartbeatMs: number(
    'duration',
    'share.heartbeat.interval.ms',
    [100, 5_000, 600_000],
    'The interval at which members of a share group send heartbeats.',
  ),
  lockMs: number(
    'duration',
    'share.record.lock.duration.ms',
    [1_000, 30_000, 3_600_000],
    'How long a member of a share group holds a record without renewing its lock.',
  ),
  deliveriesMax: number(
    'int',
    'share.delivery.count.limit',
    [1, 5, 255],
    'How often a record is delivered to a share group before it fails for good.',
  ),
  locksMax: number(
    'int',
    'share.partition.max.record.locks',
    [1, 2_000, 100_000],
    'How many records of a partition the members of a share group hold at once. Waiting records do not count.',
  ),
};

/** The configs that need the capability `jobOptions`. */
const jobConfigs: Readonly<Record<JobNumbers, NumberSetting>> = {
  rateMax: number(
    'int',
    'share.rate.limit',
    [0, 0, 1_000_000_000],
    'How many deliveries of a topic begin in one window, for all members of a share group together. 0: no limit.',
  ),
  rateWindowMs: number('duration', 'share.rate.window.ms', [10, 1_000, 366 * dayMs], 'The window of share.rate.limit.'),
  keyRateMax: number(
    'int',
    'share.key.rate.limit',
    [0, 0, 1_000_000_000],
    'How many deliveries of records with the same key begin in one window. 0: no limit.',
  ),
  keyRateWindowMs: number(
    'duration',
    'share.key.rate.window.ms',
    [10, 1_000, 366 * dayMs],
    'The window of share.key.rate.limit.',
  ),
  keyConcurrency: number(
    'int',
    'share.key.max.record.locks',
    [0, 0, 100_000],
    'How many records with the same key the members of a share group hold at once. With order by key it is always one. 0: no limit.',
  ),
  resultsMs: number(
    'duration',
    'share.results.window.ms',
    [0, 0, 366 * dayMs],
    'How long a share group keeps the outcomes, results and events of its records. 0: it has none.',
  ),
};

export const shareConfigs: typeof shareNodeConfigs &
  typeof jobConfigs &
  Readonly<Record<Numbers, NumberSetting> & Record<Flags, BooleanSetting>> & {
    readonly start: StringSetting;
    readonly deadLetterTopic: StringSetting;
    readonly isolation: EnumSetting<'read_uncommitted' | 'read_committed'>;
    readonly backoffType: EnumSetting<'fixed' | 'exponential'>;
  } = {
  ...shareNodeConfigs,
  ...jobConfigs,
  start: text(
    'share.auto.offset.reset',
    'latest',
    'Where a share group begins in a topic that is new to it: "latest", "earliest", or a time ago such as "by_duration:PT1H".',
  ),
  isolation: word(
    'share.isolation.level',
    ['read_uncommitted', 'read_committed'],
    'Whether a share group gets records of transactions that are open or aborted.',
  ),
  allowsRenewal: flag(
    'share.renew.acknowledge.enable',
    true,
    'Whether members of a share group may renew their locks.',
  ),
  backoffType: word(
    'share.retry.backoff.type',
    ['fixed', 'exponential'],
    'Whether the wait between the deliveries of a record stays the same, or doubles.',
  ),
  backoffMs: number(
    'duration',
    'share.retry.backoff.ms',
    [0, 0, 366 * dayMs],
    'The wait after the first failed delivery of a record.',
  ),
  backoffMsMax: number(
    'duration',
    'share.retry.backoff.max.ms',
    [0, 3_600_000, 366 * dayMs],
    'The wait at which an exponential back-off stops growing.',
  ),
  jitterPercent: number(
    'int',
    'share.retry.jitter.percent',
    [0, 20, 100],
    'Up to this share of each wait between deliveries is left out at random.',
  ),
  readsDelays: flag(
    'share.delay.enable',
    false,
    'Whether a share group gets a record only at the time in its header "ottla-deliver-at", and follows its headers for priority, id and attempts.',
  ),
  ordersByKey: flag(
    'share.key.order.enable',
    false,
    'Whether a share group gets a record only after the previous one with its key is finished.',
  ),
  keepsLocks: flag(
    'share.record.lock.keep.enable',
    false,
    "Whether a record stays locked for the whole duration when its member's connection or its leader is lost. With order by key it always does.",
  ),
  isPaused: flag(
    'share.paused',
    false,
    'Whether a share group gets no records for now. Its members can still finish those that they hold.',
  ),
  deadLetterTopic: text(
    'errors.deadletterqueue.topic.name',
    '',
    'The topic for records that have failed for good in a share group. It needs errors.deadletterqueue.group.enable. Empty: they are only counted.',
  ),
  copiesDeadRecords: flag(
    'errors.deadletterqueue.copy.record.enable',
    true,
    'Whether a dead letter has the key, value and headers of its record, or only the cause.',
  ),
  redriveMs: number(
    'duration',
    'share.redrive.window.ms',
    [0, 7 * dayMs, 366 * dayMs],
    'How long a record can be sent back to its share group after its dead letter was written.',
  ),
};

export const queueTopicConfigs: Readonly<
  Record<'retentionKeepUnfinished' | 'errorsDeadletterqueueGroupEnable', BooleanSetting>
> = {
  retentionKeepUnfinished: flag(
    'retention.keep.unfinished',
    false,
    'Whether retention keeps records until all share groups of the topic have finished them. Without a share group it then deletes nothing.',
  ),
  errorsDeadletterqueueGroupEnable: flag(
    'errors.deadletterqueue.group.enable',
    false,
    'Whether share groups may write their dead letters to this topic.',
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
  const hasJobConfig = Object.values(jobConfigs).some(({ name }) => values.has(name));
  return levelProblem(image, hasJobConfig ? 'jobOptions' : 'shareGroups');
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
