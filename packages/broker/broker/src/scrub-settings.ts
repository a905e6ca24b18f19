/** The settings of scrubbing. */
import { type NumberSetting, type ResolvedSettings, settingValue } from '@ottla/base';
import type { ScrubOptions } from '@ottla/log';

const bytesPerSecond: NumberSetting = {
  kind: 'size',
  name: 'log.scrub.bytes.per.second',
  documentation:
    'The rate at which the node reads its segments in the background, to find damage. 0: damage is found only when somebody reads the records.',
  default: 8_388_608,
  min: 0,
  applies: 'restart',
};
const intervalMs: NumberSetting = {
  kind: 'duration',
  name: 'log.scrub.interval.ms',
  documentation:
    'The minimum time between the starts of two scrubbing passes. The first pass starts ten minutes after the node does, or after this time if it is shorter.',
  default: 86_400_000,
  min: 1000,
  max: 2_073_600_000,
  boundReason: 'a timer runs for at most 24 days',
  applies: 'restart',
};

export const scrubSettingDeclarations: readonly NumberSetting[] = [bytesPerSecond, intervalMs];

export function scrubSettings(resolved: ResolvedSettings): Pick<ScrubOptions, 'bytesPerSecond' | 'intervalMs'> {
  return { bytesPerSecond: settingValue(resolved, bytesPerSecond), intervalMs: settingValue(resolved, intervalMs) };
}
