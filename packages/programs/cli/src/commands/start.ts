/** `ottla start`: runs a node until it gets a signal. It loads no client packages, so that the node starts fast. */

import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fileSystemError, formatSetting, messageOf, type SettingDeclaration, type SettingSource } from '@ottla/base';
import {
  allSettings,
  environmentSource,
  environmentWarnings,
  expectsPeers,
  fileSource,
  flagOf,
  hasBucket,
  hasDefaultMemory,
  isSecurityFile,
  type NodeSettings,
  nodeSettings,
  resolveImageSettings,
  resolveNodeSettings,
  runBrokers,
  runSupervised,
  settingsFileBytesMax,
} from '@ottla/node';
import { type Command, Option } from 'commander';
import { adaptHeapGrowth } from '../heap-growth.ts';
import { homePath } from '../input/home-path.ts';
import { nameAndRest } from '../input/pattern.ts';
import { refuseBareRetention, warnOfShortTimes } from '../input/short-times.ts';
import { notice } from '../output/print.ts';
import { boundYoungGeneration } from '../young-generation.ts';

interface StartFlags {
  readonly config?: string;
  readonly set?: readonly string[];
  readonly json?: boolean;
  /** The version of the supervisor that has started this process. */
  readonly supervised?: string;
  readonly [camelCaseName: string]: unknown;
}

/** The settings with their own flags. All others are set with `--set`. */
const flagSettings: readonly SettingDeclaration[] = [
  ...(Object.values(nodeSettings) as SettingDeclaration[]),
  ...allSettings.filter(({ name }) =>
    ['advertised.host', 'broker.rack', 'remote.storage.url', 'backup.enable'].includes(name),
  ),
];

/** The headings of the help, in their order. A flag is below the first one that matches the name of its setting. */
const flagGroups: readonly (readonly [heading: string, names: RegExp])[] = [
  ['Options:', /^(data\.dir|host|advertised\.host|join|brokers|log\.level)$/],
  ['Ports:', /\.port\b|^peer\./],
  ['Cluster:', /^(node|cluster|metadata|bootstrap|broker|data)\.|^roles$/],
  ['Backup and tiered storage:', /^(backup|remote)\./],
  ['Web console and REST API:', /^http\./],
  ['Named listeners:', /listener/],
];
const otherFlags = 'Other options:';

export function addStartCommand(program: Command): void {
  const command = program
    .command('start')
    .description('run a node in this terminal; stop with Ctrl-C')
    .option('--config <file>', "a settings file, in YAML or in Kafka's server.properties format (env: OTTLA_CONFIG)")
    .option(
      '--set <name=value>',
      'set any setting by name; may be repeated',
      (text: string, before: readonly string[] | undefined) => [...(before ?? []), text],
    )
    .option('--json', 'print the listeners as one line of JSON on standard output')
    .addOption(new Option('--supervised <version>').hideHelp());
  for (const heading of [...flagGroups.map(([title]) => title), otherFlags])
    for (const setting of flagSettings.filter(({ name }) => headingOf(name) === heading))
      command.addOption(optionOf(setting).helpGroup(heading));
  command.action(async (flags: StartFlags) => {
    process.exitCode = await (flags.supervised === undefined
      ? start(flags)
      : runSupervised(flags.supervised, tuneHeap));
  });
}

function headingOf(setting: string): string {
  return flagGroups.find(([, names]) => names.test(setting))?.[0] ?? otherFlags;
}

function optionOf(setting: SettingDeclaration): Option {
  return new Option(
    `${flagOf(setting.name === 'broker.rack' ? 'rack' : setting.name)} <value>`,
    `${setting.documentation} (default: ${formatSetting(setting.default) || 'empty'})`,
  );
}

async function start(flags: StartFlags): Promise<number> {
  const problems: string[] = [];
  const sources = await sourcesFrom(flags, problems);
  // Elsewhere, variables such as KAFKA_LISTENERS belong to a Kafka on the same machine.
  const image = process.env['OTTLA_IN_IMAGE'] === 'true' ? resolveImageSettings(sources, problems, notice) : undefined;
  for (const warning of environmentWarnings(process.env)) notice(warning);
  const settings = image?.settings ?? resolveNodeSettings(sources, problems);
  tuneHeap(settings);
  const output = { json: flags.json === true, program: process.argv[1] ?? '', onReady: image?.onReady };
  return runBrokers(settings, output).catch((error: unknown) => {
    image?.onFailure(error);
    throw error;
  });
}

function tuneHeap(settings: NodeSettings): void {
  boundYoungGeneration();
  adaptHeapGrowth((expectsPeers(settings) || hasBucket(settings)) && hasDefaultMemory(settings));
}

async function sourcesFrom(flags: StartFlags, problems: string[]): Promise<SettingSource[]> {
  const environment = environmentSource(process.env, allSettings);
  const typed = flagSource(flags, problems);
  const sources: SettingSource[] = [typed, environment.source];
  const path = flags.config ?? process.env['OTTLA_CONFIG'];
  if (path !== undefined) {
    const file = await readSettingsFile(resolve(homePath('--config', path)));
    if ('sentence' in file) problems.push(file.sentence);
    else sources.push(file);
  }
  // Less than a minute, or as few bytes, empties any topic. Variables and files only get a warning, because they must not hold up a restart.
  refuseBareRetention([...typed.texts], 60_000);
  warnOfShortTimes(sources.flatMap(({ texts }) => [...texts]));
  return sources.map((source) => withHomePath(source, problems));
}

/** The source with `~/` replaced in its paths. An empty one is checked with the other settings. */
function withHomePath(source: SettingSource, problems: string[]): SettingSource {
  const texts = new Map(source.texts);
  for (const [name, text] of source.texts) {
    if ((name !== nodeSettings.dataDir.name && !isSecurityFile(name)) || text.trim() === '') continue;
    try {
      texts.set(name, homePath(name, text));
    } catch (error) {
      problems.push(messageOf(error));
    }
  }
  return { ...source, texts };
}

function flagSource(flags: StartFlags, problems: string[]): SettingSource {
  const texts = new Map<string, string>();
  for (const setting of flagSettings) {
    const given = flags[setting.name === 'broker.rack' ? 'rack' : camelCase(setting.name)];
    if (typeof given === 'string') texts.set(setting.name, given);
  }
  for (const text of flags.set ?? []) {
    try {
      const [name, value] = nameAndRest('--set', text);
      texts.set(name.trim(), value);
    } catch (error) {
      problems.push(messageOf(error));
    }
  }
  return { name: 'command line', texts };
}

function camelCase(name: string): string {
  return name.replace(/\.(.)/g, (_, letter: string) => letter.toUpperCase());
}

async function readSettingsFile(path: string): ReturnType<typeof fileSource> {
  try {
    if ((await stat(path)).size <= settingsFileBytesMax) return await fileSource(path, await readFile(path));
    return {
      sentence: `The settings file ${path} is larger than ${settingsFileBytesMax} bytes; is it the right file?`,
    };
  } catch (error) {
    return { sentence: fileSystemError('read the settings file', path, error).message };
  }
}
