/** Turns a connector's config into its parts: the connector, converters and transforms, each with its parsed settings. */
import { messageOf } from '@ottla/base';
import {
  type ConfigOf,
  type ConfigProblem,
  ConnectConfigError,
  createPluginContext,
  type Plugin,
  parseConfig,
  type RawConfig,
  type Settings,
  withoutPrefix,
} from '@ottla/connect';
import { connectorNameCharsMax, connectorTasksMax } from '../limits.ts';
import { type CommonConfig, common, isCommonKey } from './common-settings.ts';
import { mask, secretsIn } from './masking.ts';
import type { PluginOf, PluginTable } from './plugins.ts';
import { resolveSecrets, Scrubber, type SecretScope } from './secrets.ts';

export interface ConfigScope extends SecretScope {
  readonly plugins: PluginTable;
  readonly directories: readonly string[];
  readonly defaults: RawConfig;
}

export interface Part<Kind extends Plugin['kind']> {
  readonly plugin: PluginOf<Kind>;
  readonly config: ConfigOf<Settings>;
}

export interface Step extends Part<'transform'> {
  readonly predicate: Part<'predicate'> | undefined;
  readonly negate: boolean;
}

export interface Pipeline extends Part<'source' | 'sink'> {
  readonly name: string;
  readonly common: CommonConfig;
  readonly taskCount: number;
  readonly key: Part<'converter'>;
  readonly value: Part<'converter'>;
  readonly header: Part<'converter'> | undefined;
  readonly steps: readonly Step[];
  readonly topicGroups: readonly TopicGroup[];
  readonly scrubber: Scrubber;
}

/** Topics that a source creates with other settings than the default ones. */
interface TopicGroup {
  has(topic: string): boolean;
  readonly settings: RawConfig;
}

const topicCounts = ['partitions', 'replication.factor'];

/** Throws a `ConnectConfigError` with all problems. */
export function pipelineOf(raw: RawConfig, scope: ConfigScope): Pipeline {
  const { pipeline, problems } = planPipeline(raw, scope);
  if (pipeline !== undefined) return pipeline;
  throw new ConnectConfigError(problems.map(({ message }) => message).join('\n'));
}

/** Resolves the secrets and parses the config. Returns the pipeline, or else all problems, with the secrets removed from their messages. */
export function planPipeline(
  given: RawConfig,
  scope: ConfigScope,
): { readonly pipeline: Pipeline | undefined; readonly problems: readonly ConfigProblem[] } {
  const scrubber = new Scrubber();
  const { resolved, problems: unresolved } = resolveSecrets(withDefaults(given, scope.defaults), scope, scrubber);
  for (const key of Object.keys(resolved))
    for (const secret of secretsIn(resolved, key, scope.plugins)) scrubber.add(secret, mask);
  const parser = new PipelineParser(resolved, scope);
  let parts: ReturnType<PipelineParser['parse']>;
  try {
    parts = parser.parse();
  } catch (error) {
    parser.problems.push({ setting: 'connector.class', message: `A plug-in refuses the config: ${messageOf(error)}` });
  }
  const others = parser.problems.filter(({ setting }) => !unresolved.some((one) => one.setting === setting));
  const problems = [...unresolved, ...others.map((one) => ({ ...one, message: scrubber.text(one.message) }))];
  return { pipeline: parts === undefined || problems.length > 0 ? undefined : { ...parts, scrubber }, problems };
}

/** A connector that chooses a converter gets none of the default converter's settings. */
function withDefaults(raw: RawConfig, defaults: RawConfig): RawConfig {
  const applies = (key: string): boolean => !Object.hasOwn(raw, /^\w+\.converter/.exec(key)?.[0] ?? key);
  return { ...Object.fromEntries(Object.entries(defaults).filter(([key]) => applies(key))), ...raw };
}

class PipelineParser {
  readonly problems: ConfigProblem[] = [];
  readonly #raw: RawConfig;
  readonly #scope: ConfigScope;
  /** The prefixes of the keys that belong to converters, transforms and predicates. */
  readonly #prefixes: string[] = [];

  constructor(raw: RawConfig, scope: ConfigScope) {
    this.#raw = raw;
    this.#scope = scope;
  }

  parse(): Omit<Pipeline, 'scrubber'> | undefined {
    const kinds = ['source', 'sink'] as const;
    const kind = this.#scope.plugins.find(this.#raw['connector.class'] ?? '', kinds)?.plugin.kind ?? 'sink';
    const own = this.#entries((key) => !isCommonKey(key, kind));
    const connector = this.#part('connector.class', kinds, { raw: own, prefix: '' });
    if (connector === undefined) return undefined;
    const [key, value] = ['key', 'value'].map((part) => this.#converter(part, 'json'));
    const header = /^$|SimpleHeaderConverter$/.test(this.#raw['header.converter'] ?? '')
      ? undefined
      : this.#converter('header');
    const predicates = new Map(this.#names('predicates').map((name) => [name, this.#listed('predicate', name, [])]));
    const steps = this.#names('transforms').flatMap((name) => this.#step(name, predicates) ?? []);
    const topicGroups = this.#names('topic.creation.groups').flatMap((name) =>
      name === 'default' ? [] : this.#topicGroup(name),
    );
    const rest = this.#entries(
      (one) => isCommonKey(one, kind) && !this.#prefixes.some((prefix) => one.startsWith(prefix)),
    );
    const { config, problems } = parseConfig(common, rest);
    this.problems.push(...problems.map(explainUnlisted));
    if (problems.length === 0) this.problems.push(...commonProblems(config, kind));
    if (key === undefined || value === undefined || this.problems.length > 0) return undefined;
    const tasksMax = config['tasks.max'];
    const wanted = connector.plugin.taskCount?.(connector.config, tasksMax) ?? (kind === 'sink' ? tasksMax : 1);
    const taskCount = Math.max(1, Math.min(wanted, tasksMax));
    return { ...connector, name: config.name, common: config, taskCount, key, value, header, steps, topicGroups };
  }

  #converter(part: string, fallback?: string): Part<'converter'> | undefined {
    const prefix = `${part}.converter.`;
    this.#prefixes.push(prefix);
    return this.#part(`${part}.converter`, ['converter'], { raw: withoutPrefix(this.#raw, prefix), prefix, fallback });
  }

  #topicGroup(name: string): TopicGroup {
    const prefix = `topic.creation.${name}.`;
    this.#prefixes.push(prefix);
    const { include = '', exclude = '', ...settings } = withoutPrefix(this.#raw, prefix);
    const [included, excluded] = Object.entries({ include, exclude }).map(([key, list]) => {
      const pattern = patternOf(`^(?:${list.trim().replace(/\s*,\s*/g, '|')})$`);
      if (pattern === undefined) this.#problem(prefix + key, 'is no list of regular expressions.');
      return pattern;
    });
    if (include === '') this.#problem(`${prefix}include`, 'is required.');
    for (const key of topicCounts)
      if (!isCount(settings[key])) this.#problem(prefix + key, 'must be a positive number, or -1.');
    return { has: (topic) => included?.test(topic) === true && excluded?.test(topic) !== true, settings };
  }

  #step(name: string, predicates: ReadonlyMap<string, Part<'predicate'> | undefined>): Step | undefined {
    const part = this.#listed('transform', name, ['predicate', 'negate']);
    const { predicate = '', negate = 'false' } = withoutPrefix(this.#raw, `transforms.${name}.`);
    if (predicate !== '' && !predicates.has(predicate))
      this.#problem(`transforms.${name}.predicate`, `is ${predicate}, but the list "predicates" lacks that name.`);
    if (!/^(true|false)$/i.test(negate)) this.#problem(`transforms.${name}.negate`, 'must be true or false.');
    return part && { ...part, predicate: predicates.get(predicate), negate: negate.toLowerCase() === 'true' };
  }

  #listed<Kind extends 'transform' | 'predicate'>(kind: Kind, name: string, ours: string[]): Part<Kind> | undefined {
    const prefix = `${kind}s.${name}.`;
    this.#prefixes.push(prefix);
    const entries = Object.entries(withoutPrefix(this.#raw, prefix)).filter(
      ([key]) => !['type', ...ours].includes(key),
    );
    return this.#part(`${prefix}type`, [kind], { raw: Object.fromEntries(entries), prefix });
  }

  #part<Kind extends Plugin['kind']>(
    setting: string,
    kinds: readonly Kind[],
    { raw, prefix, fallback = '' }: { raw: RawConfig; prefix: string; fallback?: string | undefined },
  ): Part<Kind> | undefined {
    const { plugins, directories } = this.#scope;
    const name = (this.#raw[setting] ?? '') || fallback;
    const found = plugins.find(name, kinds);
    if (found === undefined) {
      const advice = plugins.advice(name, kinds);
      this.#problem(
        setting,
        name === ''
          ? `is required. ${advice.slice(advice.indexOf('There'))}`
          : `is ${name}, which Ottla does not have. ${advice}`,
      );
      return undefined;
    }
    const context = createPluginContext({ directories });
    const { config, problems } = parseConfig(found.plugin, { ...found.preset, ...raw }, { ...context, prefix });
    this.problems.push(...problems);
    return { plugin: found.plugin, config };
  }

  #names(list: string): string[] {
    return (this.#raw[list] ?? '').split(',').flatMap((name) => name.trim() || []);
  }

  #entries(keeps: (key: string) => boolean): RawConfig {
    return Object.fromEntries(Object.entries(this.#raw).filter(([key]) => keeps(key)));
  }

  #problem(setting: string, predicate: string): void {
    this.problems.push({ setting, message: `${setting} ${predicate}` });
  }
}

function explainUnlisted(problem: ConfigProblem): ConfigProblem {
  const [, list, name] = /^(transforms|predicates)\.([^.]+)\./.exec(problem.setting) ?? [];
  if (list === undefined) return problem;
  return { ...problem, message: `${problem.setting} has no effect, because the list "${list}" lacks ${name ?? ''}.` };
}

function commonProblems(config: CommonConfig, kind: 'source' | 'sink'): ConfigProblem[] {
  const { name, topics, 'topics.regex': regex = '', 'errors.deadletterqueue.topic.name': letters = '' } = config;
  const pattern = patternOf(regex);
  const rules: [isBroken: boolean, setting: string, predicate: string][] = [
    [
      name.length > connectorNameCharsMax || /[\p{Cc}\p{Cs}]|^\s|\s$|^\.\.?$/u.test(name),
      'name',
      `must have at most ${connectorNameCharsMax} characters, no control characters, and no spaces at its ends.`,
    ],
    [config['tasks.max'] > connectorTasksMax, 'tasks.max', `must be at most ${connectorTasksMax}.`],
    [
      kind === 'sink' && (topics.length === 0) === (regex === ''),
      'topics',
      'or topics.regex is required for a sink, but not both.',
    ],
    [topics.some((topic) => !isTopicName(topic)), 'topics', 'must be names of topics, separated by commas.'],
    [pattern === undefined, 'topics.regex', 'is no valid regular expression.'],
    [letters !== '' && !isTopicName(letters), 'errors.deadletterqueue.topic.name', 'is no valid name of a topic.'],
    [topics.includes(letters), 'errors.deadletterqueue.topic.name', 'must not be a topic that the sink reads.'],
    [
      letters !== '' && config['errors.tolerance'] === 'none',
      'errors.tolerance',
      'must be "all" for a dead-letter topic.',
    ],
    ...topicCounts.map((key): [boolean, string, string] => [
      !isCount(config['topic.creation.default'][key]),
      `topic.creation.default.${key}`,
      'must be a positive number, or -1.',
    ]),
  ];
  return rules
    .filter(([isBroken]) => isBroken)
    .map(([, setting, text]) => ({ setting, message: `${setting} ${text}` }));
}

function isCount(text = '1'): boolean {
  return /^(-1|[1-9]\d{0,5})$/.test(text);
}

/** The settings with which a source creates this topic. */
export function topicSettingsOf({ common: config, topicGroups }: Pipeline, topic: string): RawConfig {
  const [usual, group] = [config['topic.creation.default'], topicGroups.find((one) => one.has(topic))];
  if (group === undefined) return usual;
  return {
    ...Object.fromEntries(Object.entries(usual).filter(([key]) => topicCounts.includes(key))),
    ...group.settings,
  };
}

export function isTopicName(name: string): boolean {
  return /^[\w.-]{1,249}$/.test(name);
}

function patternOf(source: string): RegExp | undefined {
  try {
    return new RegExp(source);
  } catch {
    return undefined;
  }
}
