/** Options and output functions that all client commands share. */

import { Admin } from '@ottla/admin';
import { findRunningNode } from '@ottla/client-core';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { printJson, printLines, printTable } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type SecurityFlags, securityOptionsOf, withSecurityFlags } from './security-flags.ts';

export { counted } from '@ottla/base';

/** Flags of every client command. */
export interface ClientFlags extends SecurityFlags {
  readonly bootstrapServer: string;
  /** Set by `--data-dir`. */
  readonly clusterIdentity?: string | undefined;
  readonly json?: boolean;
}

const defaultServer = '127.0.0.1:9093';

/** Adds the flags of every client command. */
export function clientCommand(command: Command): Command {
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

/** The options that every client of a command needs. */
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

/** Prints rows as a table, or the objects behind them as JSON. */
export function print<Item>(
  flags: ClientFlags,
  items: readonly Item[],
  columns: Readonly<Record<string, (item: Item) => string | number | boolean>>,
): void {
  if (flags.json === true) {
    printJson(items);
    return;
  }
  const rows = items.map((item) => Object.values(columns).map((column) => column(item)));
  printTable(Object.keys(columns), rows);
}

/** Prints the result: one line or several, or an object with `--json`. */
export function printOutcome(flags: ClientFlags, text: string | readonly string[], result: object): void {
  if (flags.json === true) printJson(result);
  else printLines(...[text].flat());
}

/** Collects the values of an option that may be repeated. */
export function repeated(text: string, before: readonly string[]): readonly string[] {
  return [...before, text];
}
