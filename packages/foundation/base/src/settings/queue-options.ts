/**
 * Converts between the options of a queue as users write them (`keep.completed.age`, `2h`) and the group configs that store them. It also
 * derives the topic's retention from `keep`, the option that limits how long or how many completed and dead jobs are kept. The console has
 * a generated copy of this file.
 */
import { type KeepKind, type QueueOption, queueOptionTable } from './queue-option-table.ts';

/** The options by the name of the group config that stores each. */
export const queueOptions: ReadonlyMap<string, QueueOption> = new Map(
  Object.values(queueOptionTable).map((option) => [option.config, option]),
);

type FirstWord<Name> = Name extends `${infer Word}.${string}` ? Word : Name;

/** A key of the options of `new Queue`. `keepResults` is another name for `keep.completed.age`. */
export type StoredOptionName =
  FirstWord<(typeof queueOptionTable)[keyof typeof queueOptionTable]['name']> | 'keepResults';

export const storedOptionNames: readonly StoredOptionName[] = [
  ...new Set([...queueOptions.values()].map(({ name }) => name.split('.')[0] as StoredOptionName)),
  'keepResults',
];

const dayMs = 86_400_000;
const unitsMs: Readonly<Record<string, number>> = { d: dayMs, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** A stored value as it is written in `new Queue`. */
export function queueOptionText(config: string, stored: string): string {
  const option = queueOptions.get(config);
  if (stored === option?.off) return 'false';
  const number = Number(stored);
  if (option?.isPercent === true) return String(number / 100);
  if (!config.endsWith('.ms') || number === 0) return stored;
  const [unit, unitMs] = Object.entries(unitsMs).find(([, ms]) => number % ms === 0) ?? ['ms', 1];
  return `${number / unitMs}${unit}`;
}

/** Such as `maxActive=3`. A config that is no option keeps its name. */
export function queueOptionPair(config: string, stored: string): string {
  return `${queueOptions.get(config)?.name ?? config}=${queueOptionText(config, stored)}`;
}

/** The reverse of `queueOptionText`. Throws for the mistakes that a node cannot recognize in the stored value. */
export function storedQueueOption(config: string, text: string): string {
  const option = queueOptions.get(config);
  if (text === 'false' && option?.off !== undefined) return option.off;
  if (option?.isPercent === true) {
    if (Number(text) >= 0 && Number(text) <= 1) return String(Math.round(100 * Number(text)));
    throw new Error(`${option.name} must be a number from 0 to 1`);
  }
  if (option?.keeps === undefined || option.value.kind !== 'duration') return text;
  // In BullMQ, an age of 86400 is a day. As milliseconds, it would delete records after a minute and a half.
  const [, amount, unit = ''] = /^(\d+) ?([a-z]+)$/.exec(text) ?? [];
  const ageMs = Number(amount) * (unitsMs[unit] ?? Number.NaN);
  if (ageMs >= option.value.min && ageMs <= option.value.max) return String(ageMs);
  throw new Error(`${option.name} must be a whole number with a unit, from 1s to 366d, or false`);
}

/** `keep.completed` and `keep.dead` are each stored as two options: a maximum age and a maximum count. */
export const keepOptions: Readonly<Record<KeepKind, Record<'age' | 'count', QueueOption>>> = {
  completed: { age: queueOptionTable.resultsMs, count: queueOptionTable.completedMax },
  dead: { age: queueOptionTable.redriveMs, count: queueOptionTable.deadMax },
};

type Configs = Readonly<Record<string, string>>;

/** Retention deletes whole segments, and a quiet topic would otherwise fill one for seven days. */
const segmentMs = String(dayMs);

/**
 * The config changes that make a topic delete its records after `ageMs`, the age in `keep.completed` or `keep.dead`. Without an age, they
 * undo what an earlier age has set. `group` and `topic` are the configs that are set on each now. Null removes a config.
 */
export function retentionOfKeep(
  kind: KeepKind,
  ageMs: number | undefined,
  { group, topic }: Readonly<Record<'group' | 'topic', Configs>>,
): Readonly<Record<string, string | null>> {
  if (ageMs !== undefined)
    return {
      'retention.ms': String(ageMs),
      'segment.ms': segmentMs,
      ...(kind === 'completed' && { 'retention.keep.unfinished': 'true' }),
    };
  // After a change from '2h' to a count, the topic must not go on deleting the records after two hours.
  const ageBefore = group[keepOptions[kind].age.config];
  const isFromKeep =
    ageBefore !== undefined && topic['retention.ms'] === ageBefore && topic['segment.ms'] === segmentMs;
  return isFromKeep ? { 'retention.ms': kind === 'dead' ? '-1' : null, 'segment.ms': null } : {};
}

/** Whether `wanted`, a result of `retentionOfKeep`, would delete records sooner than the topic does now. -1 means no limit. */
export function shortensRetention(
  wanted: Readonly<Record<string, string | null>>,
  effective: Readonly<Record<string, string | undefined>>,
): boolean {
  const ageMs = Number(wanted['retention.ms'] ?? -1);
  const presentMs = Number(effective['retention.ms'] ?? -1);
  return ageMs >= 0 && (presentMs < 0 || ageMs < presentMs);
}
