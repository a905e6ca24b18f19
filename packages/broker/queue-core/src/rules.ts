import type { QueueRules } from './types.ts';

/** Whether a key is limited in its concurrency, in its rate, or to its turns. The table then has the key of each record. */
export function limitsKeys({ keyConcurrency, keyRate, isFair }: QueueRules): boolean {
  return keyConcurrency > 0 || keyRate.max > 0 || isFair;
}

export function readsKeys(rules: QueueRules): boolean {
  return rules.ordersByKey || limitsKeys(rules);
}

/** The holder of a lost connection may still work on its records, and then still counts for their keys and for `activeMax`. */
export function keepsLocks(rules: QueueRules): boolean {
  return (
    rules.keepsLocks || rules.stallsMax >= 0 || rules.ordersByKey || rules.keyConcurrency > 0 || rules.activeMax > 0
  );
}

/** Whether only a new `Queue` can follow the change, because it must read the log or its windows again. */
export function needsLoad(before: QueueRules, after: QueueRules): boolean {
  const fixedPart = ({ ordersByKey, readsDelays, readsOptions, keyConcurrency, keyRate, rate }: QueueRules): string =>
    [ordersByKey, readsDelays, readsOptions, keyConcurrency, keyRate.max, keyRate.windowMs, rate.windowMs].join();
  return fixedPart(before) !== fixedPart(after) || before.isFair !== after.isFair;
}
