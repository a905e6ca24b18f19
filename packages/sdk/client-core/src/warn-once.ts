import type { LogFields, Logger } from '@ottla/base';
import { onceWarningsMax } from './limits.ts';

const logged = new WeakMap<Logger, Set<string>>();

/** Logs a warning once for each logger, event and subject. A mistake in a loop of sends would otherwise log a line for each record. */
export function warnOnce(logger: Logger, event: string, subject: string, fields: () => LogFields): void {
  const keys = logged.get(logger) ?? new Set<string>();
  const key = `${event} ${subject}`;
  if (keys.has(key)) return;
  if (keys.size >= onceWarningsMax) keys.clear();
  logged.set(logger, keys.add(key));
  logger.warn(event, fields());
}
