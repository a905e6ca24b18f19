/** Warns of options that do not work as the code of a worker suggests. */
import { type Logger, queueOptionPair, queueOptions, queueOptionTable as table } from '@ottla/base';
import { deadLetterConfig, defaultConfigs, orderConfig } from './group-configs.ts';

type Configs = Readonly<Record<string, string>>;

/** `chosen` are the configs that the worker's options name, and `stored` those that the group had before. */
export function warnOfOptions(logger: Logger, group: string, chosen: Configs, stored: Configs): void {
  const inForce = { ...stored, ...chosen };
  const options = unpassedOptions(group, chosen, inForce).join(' ');
  if (options !== '') {
    const hint =
      'these stored options stay in force, although this worker does not pass them; pass them too, or pass their defaults, such as maxActive: false';
    logger.warn('queue.option.stored', { group, options, hint });
  }
  if (inForce[deadLetterConfig] === '' && Number(chosen[table.redriveMs.config]) > 0) {
    const hint = `with deadLetterTopic: false, dead jobs are dropped at once; remove keep.dead, or pass deadLetterTopic: '${defaultConfigs(group)[deadLetterConfig]}'`;
    logger.warn('queue.keep.ignored', { group, hint });
  }
  const option = tenantOption(chosen);
  if (option !== undefined && !(orderConfig in chosen) && stored[orderConfig] !== 'false') {
    const hint = `with ${option}, jobs with one key still run one at a time, and wait for a delayed one; add orderByKey: false, or true if you want that`;
    logger.warn('queue.keys.ordered', { group, hint });
  }
}

/** Somebody who removes `maxActive: 1` from the code expects the limit to end. */
function unpassedOptions(group: string, chosen: Configs, inForce: Configs): string[] {
  const defaults = defaultConfigs(group, inForce);
  return [...queueOptions].flatMap(([config, option]) => {
    const value = inForce[config];
    if (value === undefined || config in chosen || value === (defaults[config] ?? String(option.value.default)))
      return [];
    // `rateLimit: false` leaves the window of the limit behind.
    const isIdleWindow = option.name.endsWith('.per') && (inForce[config.replace('window.ms', 'limit')] ?? '0') === '0';
    return isIdleWindow ? [] : queueOptionPair(config, value);
  });
}

/** With these options, keys are often tenants, whose jobs need no order. */
function tenantOption(chosen: Configs): string | undefined {
  if (Number(chosen[table.keyRateMax.config]) > 0) return 'keyRateLimit';
  return chosen[table.isFair.config] === 'true' ? 'fair' : undefined;
}
