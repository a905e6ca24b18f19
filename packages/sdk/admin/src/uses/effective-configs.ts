/** Reads the values that are in effect on topics before and after a change, whichever config of the topic or of the brokers sets them. */
import { forEachParallel, messageOf } from '@ottla/base';
import { kafkaErrorOf } from '@ottla/client-core';
import { type LayeredConfig, namesInAnyUnit, valuesInAnyUnit } from '../config-layers.ts';
import { describeWithOrigins } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { judgedTopicsMax } from '../limits.ts';
import { describeCluster } from '../nodes/quorum.ts';
import type { BacklogSource } from './backlogs.ts';
import { type Configuring, keepConfig, removingConfigs } from './effects.ts';
import type { JudgeConfigsOptions, TopicOperation } from './use-types.ts';

type Changes = Configuring['configs'];
type Values = Readonly<Record<string, string>>;

/** Completes a change of configs with its `current` and `inherited` values. */
export async function withCurrentConfigs(
  context: AdminContext,
  name: string,
  operation: TopicOperation,
): Promise<TopicOperation> {
  if (operation.kind !== 'configure' || operation.current !== undefined) return operation;
  const configs = await describeWithOrigins(context, { type: 'topic', name }, []);
  const inherited = configs
    .filter((config) => removingConfigs.includes(config.name))
    .map((config) => [config.name, config.origins.find(({ source }) => source !== 'topic')?.value] as const);
  return { inherited: Object.fromEntries(inherited), ...operation, current: currentValues(configs) };
}

function currentValues(configs: readonly LayeredConfig[]): Configuring['current'] {
  // On a dead-letter topic, the default of this config must not pass for a chosen `false`.
  const known = configs.filter(({ name, source }) => name !== keepConfig || source === 'topic');
  return Object.fromEntries(known.map(({ name, value }) => [name, value]));
}

export interface InheritedOperations {
  /** A topic has several operations if the brokers have different values. */
  readonly topics: ReadonlyMap<string, readonly Configuring[]>;
  readonly incompleteBecause: string | undefined;
}

/** What a change of one broker, or of all if `brokerId` is empty, does to the topics that inherit their retention or cleanup policy. */
export async function inheritedOperations(
  context: AdminContext,
  admin: Pick<BacklogSource, 'listTopics'>,
  { brokerId, configs }: { readonly brokerId: string; readonly configs: Changes },
  { withoutUnit, plannedTopics, plannedDefaults = {} }: JudgeConfigsOptions = {},
): Promise<InheritedOperations> {
  const defaults = await changedDefaults(
    context,
    brokerId,
    brokerId === '' ? { cluster: configs, broker: {} } : { cluster: plannedDefaults, broker: configs },
  );
  const names =
    defaults.length === 0 ? [] : (await admin.listTopics({ includeInternal: true })).map(({ name }) => name);
  const found = new Map<string, Configuring[]>(names.sort().map((name) => [name, []]));
  let incompleteBecause: string | undefined;
  await forEachParallel(names, judgedTopicsMax, async (name) => {
    const described = await describeWithOrigins(context, { type: 'topic', name }, []).catch((error: unknown) => {
      // The right to configure the cluster includes none on its topics.
      if (kafkaErrorOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION') incompleteBecause ??= messageOf(error);
      return [];
    });
    const inherits = (config: string): boolean => {
      const planned = plannedTopics?.get(name)?.[config];
      const source = described.find((one) => one.name === config)?.source;
      return source !== undefined && (planned === undefined ? source !== 'topic' : planned === null);
    };
    for (const { before, after } of defaults) {
      const changed = Object.entries(after).filter(([config, value]) => inherits(config) && value !== before[config]);
      const inheritedBefore = Object.entries(before).filter(([config]) => inherits(config));
      const current = { ...currentValues(described), ...Object.fromEntries(inheritedBefore) };
      if (changed.length > 0)
        found.get(name)?.push({ kind: 'configure', configs: Object.fromEntries(changed), current, withoutUnit });
    }
  });
  return { topics: new Map([...found].filter(([, operations]) => operations.length > 0)), incompleteBecause };
}

/** The defaults of `removingConfigs` on the affected brokers. Brokers with the same values count once. */
async function changedDefaults(
  context: AdminContext,
  brokerId: string,
  changes: Readonly<Record<'cluster' | 'broker', Changes>>,
): Promise<{ readonly before: Values; readonly after: Values }[]> {
  const names = removingConfigs.flatMap((config) => namesInAnyUnit(`log.${config}`)).map(({ name }) => name);
  const source = brokerId === '' ? 'cluster' : 'broker';
  if (!names.some((name) => changes[source][name] !== undefined)) return [];
  const running = (await describeCluster(context)).nodes.map(({ id }) => String(id));
  // A broker that is down is judged by the values that another one inherits.
  const isDown = brokerId !== '' && !running.includes(brokerId);
  const asked = isDown ? running.slice(0, 1) : running.filter((id) => brokerId === '' || id === brokerId);
  const described = await Promise.allSettled(
    asked.map((name) => describeWithOrigins(context, { type: 'broker', name }, names)),
  );
  const answered = described.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  if (answered.length === 0 && described[0]?.status === 'rejected') throw described[0].reason;
  const all = answered.map((configs) => {
    const before = configs.map(({ name, origins }) => ({
      name,
      origins: origins.filter((origin) => !isDown || origin.source !== 'broker'),
    }));
    const after = withChanges(withChanges(before, 'cluster', changes.cluster), 'broker', changes.broker);
    return { before: defaultsIn(before), after: defaultsIn(after) };
  });
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

type Layers = Parameters<typeof valuesInAnyUnit>[0];

function withChanges(configs: Layers, source: 'cluster' | 'broker', changes: Changes): Layers {
  return configs.map(({ name, origins }) => {
    const value = changes[name];
    if (value === undefined) return { name, origins };
    const others = origins.filter((origin) => origin.source !== source);
    return { name, origins: value === null ? others : [{ value, source }, ...others] };
  });
}

function defaultsIn(configs: Layers): Values {
  const winners = removingConfigs.map((config) => [config, valuesInAnyUnit(configs, `log.${config}`)[0]] as const);
  return Object.fromEntries(winners.flatMap(([config, winner]) => (winner ? [[config, winner.value]] : [])));
}
