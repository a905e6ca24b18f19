/** The setting with which an additional broker of a host names that host. */
import { type NumberSetting, type ResolvedSettings, settingValue } from '@ottla/base';

export const hostIdSetting: NumberSetting = {
  kind: 'int',
  name: 'broker.host.id',
  documentation:
    'If this node is an additional broker on a machine, the id of the first node on that machine. The cluster places at most one replica of a partition on each machine. `--brokers` sets this automatically. -1 means that this node is the first or only node on its machine.',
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
