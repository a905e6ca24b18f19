/**
 * Orders the change of a topic and the changes of the brokers' defaults. These are separate calls, and a run can end between them.
 * In that state, the topic must not delete records that it keeps both before and after the run.
 */
import type { ClusterFile, ClusterState, Values, WantedResource } from '../model.ts';
import { differences } from './change.ts';

const policy = 'cleanup.policy';
const deletingConfigs = ['retention.ms', 'retention.bytes', policy];

/** The topic configs that decide on deletion, and whose defaults the file changes. */
export function changedDefaults(file: ClusterFile, state: ClusterState): string[] {
  return file.brokers
    .flatMap(({ name, configs }) => differences(state.brokers.get(name) ?? {}, configs))
    .map(({ name }) => name.replace(/^log\./, '').replace(/\.(minutes|hours)$/, '.ms'))
    .filter((name) => deletingConfigs.includes(name));
}

export function safeOrder(
  { configs }: WantedResource,
  present: Values,
  defaults: readonly string[],
): 'topicFirst' | 'brokersFirst' | 'neither' {
  const changed = differences(present, configs)
    .map(({ name }) => name)
    .filter((name) => deletingConfigs.includes(name));
  // The limits of time and size act independently. The policy turns both on or off.
  const related = defaults.filter((name) => changed.some((own) => own === name || own === policy || name === policy));
  const after = { ...present, ...configs };
  // A topic that inherits none of them afterwards is in its final state with its own change.
  if (related.every((name) => typeof after[name] === 'string')) return 'topicFirst';
  // A topic that inherits none of them now stays as it is until its own change.
  return related.every((name) => name in present) ? 'brokersFirst' : 'neither';
}

/**
 * Orders the changes so that no broker briefly inherits a wrong retention: first those that set their own, then `all`, then those that
 * remove their own.
 */
export function brokersInOrder({ brokers }: ClusterFile): WantedResource[] {
  const rank = ({ name, configs }: WantedResource): number => {
    if (name === 'all') return 0;
    return deletingConfigs.some((config) => configs[`log.${config}`] === null) ? 1 : -1;
  };
  return [...brokers].sort((left, right) => rank(left) - rank(right));
}
