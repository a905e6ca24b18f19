/** Options and output functions that all client commands share. */

import { Admin } from '@ottla/admin';
import { findRunningNode } from '@ottla/client-core';
import { type Command, type CommandOptions, InvalidArgumentError, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { notice, printJson, printLines, printTable } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type SecurityFlags, securityOptionsOf, withSecurityFlags } from './security-flags.ts';

export interface OutputFlags {
  readonly json?: boolean;
}

export interface ClientFlags extends SecurityFlags, OutputFlags {
  readonly bootstrapServer: string;
  /** Set by `--data-dir`. */
  readonly clusterIdentity?: string | undefined;
}

const defaultServer = '127.0.0.1:9093';

/** Adds a command that has the flags of every client command. */
export function clientCommand(parent: Command, usage: string, options?: CommandOptions): Command {
  return withClientFlags(parent.command(usage, options));
}

export function withClientFlags(command: Command): Command {
  return withSecurityFlags(command)
    .addOption(
      new Option('--bootstrap-server <host:port>', 'gRPC address of a node, or a comma-separated list')
        .default(defaultServer)
        .env('OTTLA_BOOTSTRAP_SERVER')
        .argParser(serversFrom),
    )
    .option('--data-dir <directory>', 'use the node that is running in this directory', pathOption('--data-dir'))
    .option('--json', 'print the output as JSON')
    .hook('preAction', () => applyDataDirectory(command));
}

/** `OTTLA_DATA_DIR` is not read, because it is a setting of nodes, which the image always sets. */
function applyDataDirectory(command: Command): void {
  const { dataDir } = command.opts<{ readonly dataDir?: string }>();
  if (dataDir === undefined) return;
  if (command.getOptionValueSource('bootstrapServer') === 'cli')
    throw new UsageError('give either --data-dir or --bootstrap-server');
  const { grpcBootstrap, httpUrl, clusterIdentity } = findRunningNode(dataDir);
  command.setOptionValueWithSource('bootstrapServer', grpcBootstrap, 'implied');
  command.setOptionValueWithSource('clusterIdentity', clusterIdentity, 'implied');
  if (command.getOptionValueSource('registryUrl') !== 'cli')
    command.setOptionValueWithSource('registryUrl', httpUrl, 'implied');
}

/** A number without a host would be parsed as a host name. */
function serversFrom(text: string): string {
  const port = text.split(',').find((server) => /^\s*\d+\s*$/.test(server));
  if (port === undefined) return text;
  throw new InvalidArgumentError(`"${port.trim()}" is no host; write host:port, for example 127.0.0.1:${port.trim()}`);
}

/** Adds `--stale`, for commands that also work while the cluster has no metadata leader. */
export function staleOption(command: Command): Command {
  return command.option(
    '--stale',
    "read the connected node's own copy of the metadata, which works even without a metadata leader; " +
      'the time left in each session is then unknown',
  );
}

export function clientOptionsOf(flags: ClientFlags): CommandClientOptions {
  const { bootstrapServer: bootstrapServers, clusterIdentity } = flags;
  return { bootstrapServers, clusterIdentity, clientId: 'ottla-cli', ...securityOptionsOf(flags) };
}

type CommandClientOptions = ReturnType<typeof securityOptionsOf> & {
  readonly bootstrapServers: string;
  readonly clusterIdentity: string | undefined;
  readonly clientId: string;
};

/** Runs `task` with an admin client and closes it. */
export async function withAdmin<Result>(flags: ClientFlags, task: (admin: Admin) => Promise<Result>): Promise<Result> {
  const admin = new Admin(clientOptionsOf(flags));
  try {
    return await task(admin);
  } finally {
    await admin.close();
  }
}

/** Producers and consumers would wait for a cluster that is not running. This request fails immediately. */
export async function requireRunningCluster(flags: ClientFlags): Promise<void> {
  await withAdmin(flags, (admin) => admin.describeCluster());
}

/** The cell of each item, by the heading of its column. */
export type Columns<Item> = Readonly<Record<string, (item: Item) => string | number | boolean>>;

/** Prints rows as a table, or the objects behind them as JSON. */
export function print<Item>(flags: OutputFlags, items: readonly Item[], columns: Columns<Item>): void {
  if (flags.json === true) {
    printJson(items);
    return;
  }
  const rows = items.map((item) => Object.values(columns).map((column) => column(item)));
  printTable(Object.keys(columns), rows);
}

/** Like `print`, but prints `whenEmpty` instead of a table without rows. */
export function printList<Item>(
  flags: OutputFlags,
  items: readonly Item[],
  whenEmpty: string,
  columns: Columns<Item>,
): void {
  if (items.length === 0 && flags.json !== true) printLines(whenEmpty);
  else print(flags, items, columns);
}

/** Writes advice for people to standard error, unless `--json` is given. */
export function advise({ json }: OutputFlags, sentence: string): void {
  if (json !== true) notice(sentence);
}

/** Prints the result: one line or several, or an object with `--json`. */
export function printOutcome(flags: OutputFlags, text: string | readonly string[], result: object): void {
  if (flags.json === true) printJson(result);
  else printLines(...[text].flat());
}

/** Collects the values of an option that may be repeated. */
export function repeated(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}
