/** The logger of `startNode` without the `logger` option. Applications get only what is broken, on standard error. */
import { createConsoleLogger, isError, type LogFields, type Logger, silentLogger } from '@ottla/base';
import { nodeClock } from '@ottla/platform-node';
import { reportsLoss } from './node/recent-losses.ts';

/** Lost data and a full node are only warnings, since the node keeps running. A start that waits would look like a hang. */
const printedWarnings: ReadonlySet<string> = new Set([
  'directory.waiting',
  'disk.reserve.used',
  'log.missing',
  'queue.memory.full',
  'queue.records.dropped',
  'queue.records.lost',
]);

/** Work that has failed and is retried, such as a compaction, is a warning too. */
function isPrinted(warning: string): boolean {
  return /^(?!audit\.).*[._]failed$/.test(warning) || printedWarnings.has(warning) || reportsLoss(warning);
}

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
      warn: (event, fields) => (isPrinted(event) ? print(event, fields) : undefined),
      error: print,
      child: (fields) => withFields({ ...common, ...fields }),
    };
  };
  return withFields({});
}
