/** A logger that stores its events for tests. */
import type { LogFields, Logger } from '@ottla/base';

export interface LoggedEvent {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly event: string;
  readonly fields: LogFields;
}

/** A logger with its stored events, including those of its children. */
export interface RecordingLogger extends Logger {
  readonly events: readonly LoggedEvent[];
}

/** Creates such a logger. */
export function createRecordingLogger(): RecordingLogger {
  const events: LoggedEvent[] = [];
  return { events, ...loggerInto(events, {}) };
}

function loggerInto(events: LoggedEvent[], common: LogFields): Logger {
  const at =
    (level: LoggedEvent['level']): Logger['info'] =>
    (event, fields) => {
      events.push({ level, event, fields: { ...common, ...fields } });
    };
  const child: Logger['child'] = (fields) => loggerInto(events, { ...common, ...fields });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}
