/** The setting with which an additional broker of a host names that host. */
import { type NumberSetting, type ResolvedSettings, settingValue } from '@ottla/base';

export const hostIdSetting: NumberSetting = {
  kind: 'int',
  name: 'broker.host.id',
  documentation:
    'For an additional broker on a machine: the id of the first node there. A host gets at most one replica of a partition. `--brokers` sets it. -1: this node is a host of its own, or the first node of one.',
  default: -1,
  min: -1,
  max: 2_147_483_647,
  applies: 'restart',
};

/** Undefined if the setting names no node. */
export function hostIdOf(resolved: ResolvedSettings): number | undefined {
  const id = settingValue(resolved, hostIdSetting);
  return id < 0 ? undefined : id;
}
