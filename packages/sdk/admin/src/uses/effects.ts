/** Reduces an operation to its effects on the topic, whatever uses it. */
import type { TopicOperation } from './use-types.ts';

export type Effect =
  | Exclude<TopicOperation['kind'], 'configure'>
  /** Groups return to their positions in a recovery point. */
  | 'rewind'
  /** Any change of a config. */
  | 'configure'
  /** Retention deletes records earlier than before. */
  | 'expire'
  | 'compact'
  | 'dropIndex'
  | 'expireUnfinished'
  | 'refuseDeadLetters';

type Values = Readonly<Record<string, string | null | undefined>>;

/**
 * The values assumed when a topic's config is unset or removed. They are Kafka's defaults, because the brokers' values are unknown here.
 */
const defaults: Values = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' };

export const keepConfig = 'retention.keep.unfinished';

export function effectsOf(operation: TopicOperation): Effect[] {
  if (operation.kind === 'replace' && operation.groups === true) return ['replace', 'rewind'];
  if (operation.kind !== 'configure') return [operation.kind];
  const before = operation.current ?? {};
  const after = { ...before, ...operation.configs };
  const endsFlag = (name: string): boolean => isOn(before, name) && !isOn(after, name);
  const expires = ['retention.ms', 'retention.bytes'].some((name) => limitOf(after, name) < limitOf(before, name));
  const effects: Effect[] = ['configure'];
  if (expires) effects.push('expire');
  if (!keepsUnfinished(after) && (expires || keepsUnfinished(before))) effects.push('expireUnfinished');
  if (hasPolicy(after, 'compact') && !hasPolicy(before, 'compact')) effects.push('compact');
  if (endsFlag('key.index.enable')) effects.push('dropIndex');
  if (endsFlag('errors.deadletterqueue.group.enable')) effects.push('refuseDeadLetters');
  return effects;
}

const textOf = (values: Values, name: string): string => (values[name] ?? defaults[name] ?? '').trim().toLowerCase();
const isOn = (values: Values, name: string): boolean => textOf(values, name) === 'true';
/** A dead-letter topic keeps unfinished jobs unless it has its own value. */
const keepsUnfinished = (values: Values): boolean =>
  isOn(values, textOf(values, keepConfig) === '' ? 'errors.deadletterqueue.group.enable' : keepConfig);
const hasPolicy = (values: Values, policy: string): boolean => textOf(values, 'cleanup.policy').includes(policy);

function limitOf(values: Values, name: string): number {
  const limit = Number(textOf(values, name));
  const isPaused = name === 'retention.ms' && isOn(values, 'retention.paused');
  return hasPolicy(values, 'delete') && limit >= 0 && !isPaused ? limit : Infinity;
}
