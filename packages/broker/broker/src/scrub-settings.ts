/** The settings of scrubbing. */
import { type NumberSetting, type ResolvedSettings, settingValue } from '@ottla/base';
import type { ScrubOptions } from '@ottla/log';

const bytesPerSecond: NumberSetting = {
  kind: 'size',
  name: 'log.scrub.bytes.per.second',
  documentation:
    'The rate at which the node reads its log segments in the background to detect damage, which is called scrubbing. With 0, damage is detected only when the records are read.',
  default: 8_388_608,
  min: 0,
  applies: 'restart',
};
const intervalMs: NumberSetting = {
  kind: 'duration',
  name: 'log.scrub.interval.ms',
  documentation:
    'The minimum time from the start of one scrubbing pass to the start of the next. The first pass begins ten minutes after the node starts, or after this interval if it is shorter.',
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
