/** `ottla connect verify`, `snapshot` and `rebuild`: find where a copy differs from its database, and mend it. */
import { counted } from '@ottla/base';
import { type Command, Option } from 'commander';
import { duration } from '../input/typed-values.ts';
import { notice, printJson, printLines, progressOutput } from '../output/print.ts';
import { type Progress, startProgress } from '../output/progress.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, clientOptionsOf } from './client-options.ts';
import { type ConnectFlags, connectCommand, connectOptionsOf, groupOption, readConnectors } from './connect-flags.ts';

type UntilSignal = (task: (signal: AbortSignal) => Promise<void>) => Promise<void>;

/** After this many polls without a response, `snapshot` explains why it may wait. */
const silentPolls = 20;

export function addConnectRepairCommands(connect: Command, untilSignal: UntilSignal): void {
  connectCommand(connect, 'verify <file...>')
    .description(
      "compare a source's tables with their topics, or a sink's topics with its tables, and print the keys that differ",
    )
    .addOption(
      new Option(
        '--wait <duration>',
        'how long to wait for a connector that is behind and makes no progress (default: 10s)',
      ).argParser(duration(0, 1)),
    )
    .action((files: readonly string[], flags: VerifyFlags) => untilSignal((signal) => verify(files, flags, signal)));
  clientCommand(connect, 'snapshot <name> <table>')
    .description(
      'make a running source connector copy one table again, and delete the keys that are no longer in the table',
    )
    .option(
      '--force',
      'delete the keys that are no longer in the table, even if they are a large share of the copied data',
    )
    .addOption(groupOption())
    .action((name: string, table: string, flags: SnapshotFlags) =>
      untilSignal((signal) => snapshot(name, table, flags, signal)),
    );
  clientCommand(connect, 'rebuild <sink> <topic>')
    .description(
      'empty one table of an sql-sink, and refill it from a new copy of the source table, with the current column types',
    )
    .option('--execute', 'rebuild the table; without this flag, the command only shows what would happen')
    .option('--source <name>', 'the source connector that copies the table (default: the one that writes to the topic)')
    .addOption(
      new Option(
        '--from-beginning',
        'refill the table from the records already in the topic, instead of making a new copy',
      ).conflicts('source'),
    )
    .option(
      '--force',
      'let the copy delete any number of keys that are no longer in the source table, and continue even if the sink is failing',
    )
    .addOption(groupOption())
    .action((sink: string, topic: string, flags: RebuildFlags) =>
      untilSignal((signal) => rebuild(sink, topic, flags, signal)),
    );
}

type VerifyFlags = ConnectFlags & { readonly wait?: number };
type SnapshotFlags = ClientFlags & { readonly group: string; readonly force?: boolean };
type RebuildFlags = SnapshotFlags & {
  readonly execute?: boolean;
  readonly source?: string;
  readonly fromBeginning?: boolean;
};

async function verify(files: readonly string[], flags: VerifyFlags, signal: AbortSignal): Promise<void> {
  const configs = await readConnectors(files);
  const { verifyConnector } = await import('@ottla/connect-worker');
  // The lines of a snapshot's log would look as if something was written.
  const options = await connectOptionsOf(
    { ...flags, logLevel: flags.logLevel === 'info' ? 'warn' : flags.logLevel },
    files,
  );
  const results = [];
  for (const config of configs) {
    const name = config['name'] ?? '';
    const progress = progressOutput().isTerminal ? startProgress(name) : undefined;
    const progressed = (count: number): void => progress?.add(count, 0);
    const verdict = await verifyConnector(config, { ...options, signal, waitMs: flags.wait, progressed }).finally(() =>
      progress?.finish(),
    );
    results.push({ name, ...verdict });
    if (verdict.count + verdict.uncompared > 0) process.exitCode = 1;
    if (flags.json === true) continue;
    const { rows, records, count, uncompared, differences, notes } = verdict;
    printLines(
      `${name}: ${counted(count, 'difference')} in ${counted(rows, 'row')} and ${counted(records, 'record')}${uncompared > 0 ? `; ${uncompared} not compared` : ''}`,
      ...differences.map(
        (one) =>
          `  ${one.name}  ${one.key}  ${one.kind}${one.columns.length > 0 ? ` in ${one.columns.join(', ')}` : ''}`,
      ),
      ...(count > differences.length ? [`  and ${count - differences.length} more`] : []),
      ...notes.map((note) => `  note: ${note}`),
    );
  }
  if (flags.json === true) printJson(results);
}

async function snapshot(name: string, table: string, flags: SnapshotFlags, signal: AbortSignal): Promise<void> {
  const { requestSnapshot } = await import('@ottla/connect-worker');
  const { progressed, finish } = copyProgress(name, table);
  const options = { client: clientOptionsOf(flags), group: flags.group, force: flags.force, signal, progressed };
  const response = await requestSnapshot(name, table, options).finally(finish);
  if (response?.state === 'refused') throw new UsageError(response.message ?? `${name} has refused the request`);
  const { state = 'requested', copied = 0, deleted = 0, message = null } = response ?? {};
  if (state !== 'done') process.exitCode = 130;
  if (flags.json === true) {
    printJson({ name, table, state, copied, deleted, message });
    return;
  }
  if (state !== 'done') {
    notice(`stopped waiting; ${name} still has the request`);
    return;
  }
  printLines(`${table}: copied ${counted(copied, 'row')}, deleted ${counted(deleted, 'vanished key')}`);
  if (message !== null) notice(message);
}

async function rebuild(sink: string, topic: string, flags: RebuildFlags, signal: AbortSignal): Promise<void> {
  const { requestRebuild } = await import('@ottla/connect-worker');
  const { group, force, execute, source, fromBeginning } = flags;
  const { progressed, finish } = copyProgress(source ?? 'the source', topic);
  const requested = (): void => {
    finish();
    notice(`waiting for ${sink}, which must be an sql-sink; start it if it is not running`);
  };
  const options = {
    client: clientOptionsOf(flags),
    group,
    force,
    execute,
    source,
    fromBeginning,
    signal,
    progressed,
    requested,
    emptied: () => notice(`the table is incomplete; waiting until ${sink} has filled it, which must keep running`),
  };
  const result = await requestRebuild(sink, topic, options).finally(finish);
  const rows = result.source === null ? 'the records of the topic' : `a new copy by ${result.source}`;
  const summaries = {
    planned: `${sink} would move the rows of the table of ${topic} to another table, change the types of columns that do not fit, and fill it from ${rows}. The table is incomplete until then. To do that, add --execute.`,
    copying: `Stopped waiting for ${rows}. The table of ${sink} stays as it is.`,
    requested: `Stopped waiting. ${sink} still has the request.`,
    filling: `Stopped waiting. The table is incomplete until ${sink} has filled it from ${rows}.`,
    done: `${sink} has filled the table from ${rows}.`,
  };
  if (result.state !== 'planned' && result.state !== 'done') process.exitCode = 130;
  if (flags.json === true) printJson({ sink, topic, ...result });
  else printLines(...result.notes, summaries[result.state]);
}

interface CopyProgress {
  /** Gets undefined while the source has not begun. */
  readonly progressed: (now: { readonly copied: number } | undefined) => void;
  readonly finish: () => void;
}

function copyProgress(source: string, table: string): CopyProgress {
  let progress: Progress | undefined;
  let polls = 0;
  let shown = 0;
  return {
    progressed: (now) => {
      if (now === undefined && ++polls === silentPolls)
        notice(
          `${source} has not begun: it is not running, is behind the log of its database, waits for a transaction that has written the table, or still copies another table. The request stays stored if you stop waiting.`,
        );
      if (progressOutput().isTerminal) progress ??= startProgress(table);
      progress?.add((now?.copied ?? shown) - shown, 0);
      shown = now?.copied ?? shown;
    },
    finish: () => {
      progress?.finish();
      progress = undefined;
    },
  };
}
