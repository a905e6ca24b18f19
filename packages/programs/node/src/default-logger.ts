/** The logger of `startNode` without the `logger` option. Applications get only what is broken, on standard error. */
import { createConsoleLogger, isError, type LogFields, type Logger, silentLogger } from '@ottla/base';
import { nodeClock } from '@ottla/platform-node';

/** Work that has failed and is retried, such as a compaction, is only a warning. A start that waits would look like a hang. */
const printedWarnings = /^(?!audit\.).*[._]failed$|^directory\.waiting$/;

export function createDefaultLogger(): Logger {
  const printer = createConsoleLogger({ nowMs: () => nodeClock.monotonicMs(), print: (line) => console.warn(line) });
  const withFields = (common: LogFields): Logger => {
    const print = (event: string, fields: LogFields = {}): void => {
      const { error } = fields;
      printer.error(event, {
        ...common,
        ...fields,
        ...(isError(error) && { error: error.message, stack: error.stack }),
      });
    };
    return {
      ...silentLogger,
      warn: (event, fields) => (printedWarnings.test(event) ? print(event, fields) : undefined),
      error: print,
      child: (fields) => withFields({ ...common, ...fields }),
    };
  };
  return withFields({});
}
