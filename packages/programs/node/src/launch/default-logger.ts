/** The logger of `startNode` without the `logger` option. Applications get only what is broken, on standard error. */
import { createConsoleLogger, isError, type LogFields, type Logger, silentLogger } from '@ottla/base';
import { nodeClock } from '@ottla/platform-node';

/**
 * The warnings that need nothing from the application's developer. All others are printed, so a new warning about lost data or about
 * stopped work needs no entry anywhere. An entry that ends with a dot covers all events of that subject.
 */
const quietWarnings: readonly string[] = [
  // A client has caused these, and gets its own error.
  'audit.',
  'grpc.refused',
  'kafka.connection.',
  'tls.refused',
  // Other nodes come and go, and the cluster deals with that.
  'broker.session.lost',
  'broker.silent',
  'metadata.leader_lost',
  'partition.handed_over',
  'peer.unreachable',
  'raft.peer_down',
  'replication.disconnected',
  // These follow each kill or pause of the application.
  'log.torn_tail_cut',
  'schedule.runs.missed',
  // The application has chosen its ports itself.
  'security.open',
];

function isPrinted(warning: string): boolean {
  return !quietWarnings.some((quiet) => (quiet.endsWith('.') ? warning.startsWith(quiet) : warning === quiet));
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
