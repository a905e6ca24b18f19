/** Calls functions of the application from background tasks, where an error would end the process. */
import type { LogFields, Logger } from '@ottla/base';

/** Calls `callback` now. `failed` gets its error, also that of an async function. */
export function callSafely(callback: () => unknown, failed: (thrown: unknown) => void): void {
  try {
    onRejection(callback(), failed);
  } catch (thrown) {
    failed(thrown);
  }
}

/** For the result of a callback that nobody awaits. */
export function onRejection(result: unknown, failed: (thrown: unknown) => void): void {
  if (result !== undefined) Promise.resolve(result).catch(failed);
}

/** An event for which the application's logger fails goes to `fallback`, as after the end of the logger's stream. */
export function safeLogger(logger: Logger, fallback: Logger): Logger {
  const at =
    (level: 'debug' | 'info' | 'warn' | 'error') =>
    (event: string, fields?: LogFields): void =>
      callSafely(
        () => logger[level](event, fields),
        () => fallback[level](event, fields),
      );
  const child = (fields: LogFields): Logger => safeLogger(logger.child(fields), fallback);
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}
