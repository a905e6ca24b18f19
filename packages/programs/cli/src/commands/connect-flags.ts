/** The flags of the commands that run connectors: what a config may reach, and which plug-ins exist. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf } from '@ottla/base';
import type { ConnectOptions } from '@ottla/connect-worker';
import { type Command, Option } from 'commander';
import { homePath } from '../input/home-path.ts';
import { size, word } from '../input/typed-values.ts';
import { progressOutput } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { clientOptionsOf, repeated } from './client-options.ts';
import { type RegistryFlags, registryCommand } from './registry-flags.ts';

export interface ConnectFlags extends RegistryFlags {
  readonly group: string;
  readonly plugin: readonly string[];
  readonly allowDir: readonly string[];
  readonly secretsDir: readonly string[];
  readonly allowEnv: readonly string[];
  readonly default: readonly string[];
  readonly memoryBudget?: number;
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
}

type Plugins = NonNullable<ConnectOptions['plugins']>;

export function connectCommand(parent: Command, usage: string): Command {
  const ownDirectories =
    usage === 'worker' ? '' : ", in addition to the current directory and the connector file's directory";
  const variables = usage === 'worker' ? 'CONNECT_*' : 'all except OTTLA_*';
  return registryCommand(parent, usage)
    .addOption(groupOption())
    .option(
      '--plugin <module>',
      'an npm package or a file that provides connectors or transforms; may be repeated',
      repeated,
      [],
    )
    .option(
      '--allow-dir <directory>',
      `a directory that connectors may read and write${ownDirectories}; may be repeated`,
      repeated,
      [],
    )
    .option(
      '--secrets-dir <directory>',
      `a directory that \${file:PATH} may read from${ownDirectories}; may be repeated`,
      repeated,
      [],
    )
    .option(
      '--allow-env <name>',
      `an environment variable, or PREFIX*, that \${env:NAME} may read; may be repeated (default: ${variables})`,
      repeated,
      [],
    )
    .option(
      '--default <key=value>',
      'a default for connectors that do not set it themselves, such as value.converter=avro; may be repeated',
      repeated,
      [],
    )
    .addOption(
      new Option('--log-level <level>', 'debug, info, warn or error')
        .default('info')
        .argParser(word(['debug', 'info', 'warn', 'error'])),
    );
}

export function memoryBudgetOption(): Option {
  return new Option(
    '--memory-budget <size>',
    "total memory for the records of all tasks (default: a quarter of the heap, but at most an eighth of the container's memory)",
  )
    .env('OTTLA_CONNECT_MEMORY_BUDGET')
    .argParser(size(1024 * 1024));
}

export function groupOption(): Option {
  return new Option('--group <name>', 'the worker group; workers in the same group share connectors and offsets')
    .default('connect')
    .env('OTTLA_CONNECT_GROUP');
}

/** With `files`, the configs are the user's own, so they may reach more than those that a worker gets from the network. */
export async function connectOptionsOf(flags: ConnectFlags, files?: readonly string[]): Promise<ConnectOptions> {
  const { createConnectLogger } = await import('@ottla/connect-worker');
  const own = files === undefined ? [] : [...new Set([process.cwd(), ...files.map((file) => dirname(resolve(file)))])];
  const directories = (flag: string, given: readonly string[]): string[] =>
    given.map((text) => {
      const path = resolve(homePath(flag, text));
      if (!existsSync(path)) throw new UsageError(`${flag}: ${path} does not exist`);
      return path;
    });
  const patterns =
    flags.allowEnv.length > 0
      ? flags.allowEnv.flatMap((text) => text.split(','))
      : [files === undefined ? 'CONNECT_*' : '*'];
  // A wildcard never matches OTTLA_*, which holds this process's own login. Only an exact name allows such a variable.
  const isAllowed = (name: string): boolean =>
    patterns.some(
      (one) => one === name || (one.endsWith('*') && name.startsWith(one.slice(0, -1)) && !name.startsWith('OTTLA_')),
    );
  const defaults = flags.default.map((text): [string, string] => {
    const [, key, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
    if (key === undefined || value === undefined) throw new UsageError('--default must be key=value');
    return [key.trim(), value];
  });
  // On a terminal, a line of the log replaces the line of progress.
  const output = progressOutput();
  const destination = output.isTerminal ? { write: (line: string) => output.write(`\r\x1b[K${line}`) } : 'stderr';
  return {
    client: clientOptionsOf(flags),
    group: flags.group,
    memoryBudgetBytes: flags.memoryBudget,
    plugins: (await Promise.all(flags.plugin.map(loadPlugins))).flat(),
    directories: [...own, ...directories('--allow-dir', flags.allowDir)],
    secretDirectories: [...own, ...directories('--secrets-dir', flags.secretsDir)],
    variables: Object.fromEntries(Object.entries(process.env).filter(([name]) => isAllowed(name))),
    defaults: Object.fromEntries(defaults),
    registryUrl: flags.registryUrl ?? registryBeside(flags.bootstrapServer),
    logger: createConnectLogger({ level: flags.logLevel, pretty: flags.json !== true, destination }),
  };
}

export async function readConnectors(files: readonly string[]): Promise<Readonly<Record<string, string>>[]> {
  const { readConnectorFile } = await import('@ottla/connect-worker');
  return (await Promise.all(files.map((file) => readConnectorFile(homePath('the file', file))))).flat();
}

/** The registry's default address: port 9095 on each host. Undefined unless gRPC uses 9093, because 9095 may then be another cluster's. */
function registryBeside(servers: string): string | undefined {
  const hosts = servers.split(',').map((server) => server.trim().replace(/:9093$/, ''));
  return hosts.some((host) => /:\d+$/.test(host)) ? undefined : hosts.map((host) => `${host}:9095`).join();
}

async function loadPlugins(name: string): Promise<Plugins> {
  const module = (await import(locationOf(name)).catch((cause: unknown) => {
    throw new UsageError(`--plugin ${name} cannot be loaded: ${messageOf(cause)}`);
  })) as { readonly plugins?: unknown; readonly default?: { readonly plugins?: unknown } };
  const plugins = [module.plugins ?? module.default?.plugins ?? module.default].flat() as (
    | Partial<Plugins[number]>
    | undefined
  )[];
  if (
    plugins.every(
      (one) => typeof one?.kind === 'string' && typeof one.name === 'string' && typeof one.settings === 'object',
    )
  )
    return plugins as Plugins;
  throw new UsageError(
    `--plugin ${name} must export the result of defineSource, defineSink or the like as its default, or a list as "plugins"`,
  );
}

/** A file, a package of the current directory, or else a package beside Ottla. */
function locationOf(name: string): string {
  const isPath = /^[.~]/.test(name) || (/\.[cm]?[jt]s$/.test(name) && existsSync(name));
  const wanted = isPath ? resolve(homePath('--plugin', name)) : name;
  try {
    return pathToFileURL(createRequire(resolve('index.js')).resolve(wanted)).href;
  } catch {
    return wanted;
  }
}
