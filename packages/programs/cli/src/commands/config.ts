/** `ottla config describe, set, unset`: settings of topics, nodes and consumer groups. */
import type { ConfigChange, ConfigResource } from '@ottla/admin';
import type { Command } from 'commander';
import { configsFrom } from '../input/typed-configs.ts';
import { printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';
import { configuring, consultConfigs, printUsePlan, type UseFlags, withUseFlags } from './topic-uses.ts';

export function addConfigCommands(program: Command): void {
  const config = program
    .command('config')
    .description('view and change the settings of topics, nodes and consumer groups');
  const kinds = '<type> is topic, broker or group. <name> is a topic, a group, a node id, or "all" for every node';
  clientCommand(config, 'describe <type> <name>')
    .description(`show the settings in effect. ${kinds}`)
    .option('--all', 'include settings that have their default value')
    .action(describe);
  withUseFlags(clientCommand(config, 'set <type> <name> [name=value...]'))
    .description(`change settings. ${kinds}`)
    .action(set);
  withUseFlags(clientCommand(config, 'unset <type> <name> <setting...>'))
    .description(`reset settings to their defaults. ${kinds}`)
    .action(unset);
}

async function describe(type: string, name: string, flags: ClientFlags & { readonly all?: boolean }): Promise<void> {
  const resource = resourceOf(type, name);
  const found = await withAdmin(flags, (admin) => admin.describeConfigs(resource));
  const shown = flags.all === true || flags.json === true ? found : found.filter(({ source }) => source !== 'default');
  if (shown.length === 0) {
    const advice =
      flags.all === true
        ? 'nothing is set for all brokers; give the id of a node to see what is in effect there'
        : `${type} ${name} has only defaults; ${name === 'all' ? 'give the id of a node and --all' : 'add --all'} to see them`;
    printLines(advice);
    return;
  }
  print(flags, shown, {
    setting: (config) => config.name,
    value: ({ value, sensitive }) => (sensitive ? '(hidden)' : (value ?? '')),
    'set by': ({ source, overriddenBy }) =>
      overriddenBy === undefined ? source : `${source}, overridden by ${overriddenBy}`,
    changeable: ({ readOnly }) => (readOnly ? 'at start' : 'any time'),
  });
}

async function set(type: string, name: string, texts: readonly string[], flags: UseFlags): Promise<void> {
  if (texts.length === 0)
    throw new UsageError(
      name.includes('=')
        ? `the type is missing: ottla config set topic ${type} ${name}`
        : `a setting is missing: ottla config set ${type} ${name} name=value`,
    );
  const { type: kind } = resourceOf(type, name);
  const configs = await configsFrom(`config set ${type} ${name}`, kind, texts, flags);
  const changes = configs.map(([config, value]): ConfigChange => ({ name: config, operation: 'set', value }));
  await alter(type, name, { flags, changes, texts });
}

async function unset(type: string, name: string, settings: readonly string[], flags: UseFlags): Promise<void> {
  const { type: kind } = resourceOf(type, name);
  const { configNameProblem } = await import('@ottla/node');
  for (const setting of settings) {
    const [config = ''] = setting.split('=');
    if (config !== setting)
      throw new UsageError(`config unset needs only the name: ottla config unset ${type} ${name} ${config}`);
    const problem = configNameProblem(kind, setting);
    if (problem !== undefined) throw new UsageError(problem);
  }
  await alter(type, name, { flags, changes: settings.map((setting) => ({ name: setting, operation: 'delete' })) });
}

interface Alteration {
  readonly flags: UseFlags;
  readonly changes: readonly ConfigChange[];
  /** The settings as the user has typed them. */
  readonly texts?: readonly string[];
}

async function alter(type: string, name: string, { flags, changes, texts }: Alteration): Promise<void> {
  const resource = resourceOf(type, name);
  const result = await withAdmin(flags, async (admin) => {
    await admin.alterConfigs(resource, changes, { validateOnly: true });
    const affected = await consultConfigs(admin, resource, configuring(changes, texts), flags);
    if (flags.plan !== true) await admin.alterConfigs(resource, changes);
    return affected;
  });
  const names = changes.map((one) => one.name);
  if (flags.plan === true) printUsePlan(flags, result);
  else printOutcome(flags, `changed ${names.join(', ')} of ${type} ${name}`, { type, name, changed: names, ...result });
}

function resourceOf(type: string, name: string): ConfigResource {
  if (type === 'topic' || type === 'group') return { type, name };
  if (type === 'broker') return { type, name: name === 'all' ? '' : name };
  throw new UsageError(`"${type}" has no settings; write topic, broker or group`);
}
