/** Plans the objects that have configs: brokers, topics, groups and queues. */
import type { ConfigChange } from '@ottla/admin';
import { journalTopicOf } from '@ottla/base';
import { journalTopicConfigs } from '@ottla/queue';
import {
  type ConfigOwner,
  configText,
  deadLetterConfig,
  deadLetterTopicConfigs,
  isTemporary,
  keyIndexConfig,
  queueTopicConfigs,
  stepsConfig,
  takesDeadLettersConfig,
} from '../configs.ts';
import type {
  ClusterFile,
  ClusterState,
  TopicState,
  Values,
  WantedQueue,
  WantedResource,
  WantedTopic,
  WantedValues,
} from '../model.ts';
import { type Change, differences, formatted, omissionNote, type PlanItem, type Step, valuesOf } from './change.ts';
import { brokersInOrder, changedDefaults, safeOrder } from './retention-order.ts';

type Groups = Pick<ClusterState, 'groups' | 'queues'>;

export function* planResources(file: ClusterFile, state: ClusterState): Generator<PlanItem> {
  const topics = topicsOf(file, state);
  const afterBrokers: PlanItem[] = [];
  const defaults = changedDefaults(file, state);
  for (const topic of topics.values()) {
    const present = state.topics.get(topic.name);
    if (present === undefined) {
      afterBrokers.push(newTopic(topic));
      continue;
    }
    const order = safeOrder(topic, present.configs, defaults);
    if (order === 'neither')
      yield {
        line: topic.line,
        message: `topic ${topic.name} could lose records between its own change and that of the brokers' retention or cleanup policy; apply these in two runs, first the changes that keep more`,
      };
    if (order === 'topicFirst') yield* planTopic(topic, present);
    else afterBrokers.push(...planTopic(topic, present));
  }
  for (const broker of brokersInOrder(file)) yield* planConfigs('broker', broker, state.brokers.get(broker.name));
  yield* afterBrokers;
  for (const group of file.groups) yield* planConfigs('group', group, state.groups.get(group.name));
  for (const queue of file.queues) {
    yield* planQueue(queue, state);
    yield* checkDeadLetters(queue, topics, state);
    yield* checkMaxActive(queue, topics, state);
    yield* checkJournal(queue, state);
  }
}

interface NeededTopic extends WantedTopic {
  /** Applied only when the topic is created. */
  readonly initial: { readonly partitions?: number; readonly configs: Values };
}

/** The topics of the file, and those that its queues need. */
export function topicsOf(
  file: ClusterFile,
  state: Groups & Partial<Pick<ClusterState, 'topics'>>,
): ReadonlyMap<string, NeededTopic> {
  const topics = new Map<string, NeededTopic>(
    file.topics.map((topic) => [topic.name, { ...topic, initial: { configs: {} } }]),
  );
  const need = (name: string, line: number, initial: NeededTopic['initial']): void => {
    const known = topics.get(name);
    const configs = { ...known?.initial.configs, ...initial.configs };
    topics.set(name, { name, line, configs: {}, ...known, initial: { ...known?.initial, ...initial, configs } });
  };
  for (const queue of file.queues) {
    // As in `ottla/queue`: with one partition, any job can use any slot of `maxActive`.
    const size = maxActiveOf(queue) > 0 && { partitions: 1 };
    for (const topic of queue.topics) need(topic, queue.line, { ...size, configs: queueTopicConfigs });
    if (hasSteps(queue, state)) {
      const jobs = topics.get(queue.name);
      const partitions = jobs?.partitions ?? state.topics?.get(queue.name)?.partitions ?? jobs?.initial.partitions;
      need(journalTopicOf(queue.name), queue.line, {
        ...(partitions !== undefined && { partitions }),
        configs: journalTopicConfigs,
      });
    }
    const name = deadLetterTopicOf(queue, state);
    const namesRetention = Object.keys(topics.get(name)?.configs ?? {}).some((config) => config in endlessRetention);
    const configs = { ...deadLetterTopicConfigs, ...(!namesRetention && endlessRetention) };
    // Create the dead-letter topic only if the file lists it, or the queue newly uses it. Applying an export must not revive a deleted one.
    if (name !== '' && (topics.has(name) || getsDeadLetterTopic(queue, state)))
      need(name, queue.line, { partitions: 1, configs });
    for (const [kept, retention] of Object.entries(queue.topicConfigs)) {
      if (kept !== name && !queue.topics.includes(kept)) continue;
      const present = { group: state.groups.get(queue.name) ?? {}, topic: state.topics?.get(kept)?.configs ?? {} };
      const ofKeep = retention(present);
      if (Object.keys(ofKeep).length === 0) continue;
      if (!topics.has(kept)) need(kept, queue.line, { partitions: 1, configs });
      const topic = topics.get(kept) as NeededTopic;
      // A retention under "topics" takes precedence.
      if (!('retention.ms' in topic.configs)) topics.set(kept, { ...topic, configs: { ...ofKeep, ...topic.configs } });
    }
  }
  return topics;
}

/** The queue's dead-letter topic once the plan is applied; empty if it will have none. */
export function deadLetterTopicOf(queue: WantedQueue, state: Groups): string {
  return configsAfter(queue, state)[deadLetterConfig] ?? '';
}

/** Whether the queue has steps once the plan is applied. */
const hasSteps = (queue: WantedQueue, state: Groups): boolean => configsAfter(queue, state)[stepsConfig] === 'true';

function getsDeadLetterTopic(queue: WantedQueue, state: Groups): boolean {
  return isNew(queue, state) || deadLetterTopicOf(queue, state) !== state.groups.get(queue.name)?.[deadLetterConfig];
}

/**
 * The group's configs once the plan is applied. Only a new queue gets the defaults, which would change the order and retries of a running
 * one.
 */
function configsAfter(queue: WantedQueue, state: Groups): WantedValues {
  return { ...(isNew(queue, state) && queue.defaults), ...state.groups.get(queue.name), ...queue.configs };
}

const isNew = ({ name }: WantedQueue, { queues }: Groups): boolean => !queues.some(({ group }) => group === name);

function* planConfigs(
  kind: ConfigOwner,
  { name, line, configs }: WantedResource,
  present: Values = {},
): Generator<PlanItem> {
  const change = configChange(kind, name, present, configs);
  if (change.steps.length > 0) yield { action: 'update', kind, name, line, ...change };
  yield* omissionNote(`${kind} ${name}`, permanentConfigNames(present), configs);
}

const permanentConfigNames = (configs: Values): string[] => Object.keys(configs).filter((name) => !isTemporary(name));

function configChange(
  type: ConfigOwner,
  owner: string,
  present: Values,
  wanted: WantedValues,
): Pick<Change, 'fields' | 'steps'> {
  const found = differences(present, wanted);
  const changes = found.map(
    ({ name, to }): ConfigChange =>
      to === null ? { name, operation: 'delete' } : { name, operation: 'set', value: to },
  );
  const resource = { type, name: type === 'broker' && owner === 'all' ? '' : owner };
  return {
    fields: formatted(found, (name, value) => configText(type, name, value)),
    steps: found.length === 0 ? [] : [{ kind: 'alterConfigs', resource, changes }],
  };
}

function newTopic(topic: NeededTopic): Change {
  const { name, line, initial, partitions = initial.partitions, replicationFactor } = topic;
  const size = {
    ...(partitions !== undefined && { partitions }),
    ...(replicationFactor !== undefined && { replicationFactor }),
  };
  const entries = Object.entries({ ...initial.configs, ...topic.configs });
  const configs = Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null));
  const unwanted = Object.entries(topic.configs).filter(([, value]) => value === null);
  const automatic =
    configs[keyIndexConfig] === 'true' ? { ...automaticConfigs, ...endlessRetention } : automaticConfigs;
  const removal = configChange('topic', name, automatic, Object.fromEntries(unwanted));
  const fields = [...differences({}, valuesOf(size)), ...configChange('topic', name, {}, configs).fields];
  return {
    action: 'create',
    kind: 'topic',
    name,
    line,
    fields,
    steps: [{ kind: 'createTopic', topic: { name, ...size, configs } }, ...removal.steps],
  };
}

function* planTopic(topic: NeededTopic, present: TopicState): Generator<PlanItem> {
  const { name, line, configs, partitions = present.partitions, replicationFactor = present.replicationFactor } = topic;
  if (partitions < present.partitions)
    yield {
      line,
      message: `topic ${name} has ${present.partitions} partitions, and none can be removed; write that number, or omit it`,
    };
  if (replicationFactor !== present.replicationFactor)
    yield {
      line,
      message: `topic ${name} has replication factor ${present.replicationFactor}, and a change moves its data; run "ottla topic alter ${name} --replication-factor ${replicationFactor}" first`,
    };
  let { fields, steps } = configChange('topic', name, present.configs, configs);
  if (partitions > present.partitions) {
    fields = [{ name: 'partitions', from: String(present.partitions), to: String(partitions) }, ...fields];
    const growth: Step = { kind: 'addPartitions', topic: name, totalCount: partitions };
    // A topic with a key index can get no more partitions.
    const getsIndex = configs[keyIndexConfig] === 'true';
    steps = getsIndex ? [growth, ...steps] : [...steps, growth];
    yield {
      note: `with more partitions in ${name}, new records of a key may go to another partition than its old ones${getsIndex ? ', which the key index then does not find' : ''}`,
    };
  }
  if (steps.length > 0) yield { action: 'update', kind: 'topic', name, line, fields, steps };
  const keepsRecordsForever = [keyIndexConfig, takesDeadLettersConfig].some(
    (config) => present.configs[config] === 'true',
  );
  const initial = keepsRecordsForever ? { ...initialConfigs, ...endlessRetention } : initialConfigs;
  const chosen = permanentConfigNames(present.configs).filter(
    (config) => present.configs[config] !== (topic.initial.configs[config] ?? initial[config]),
  );
  yield* omissionNote(`topic ${name}`, chosen, configs);
}

/** A cluster of three or more brokers stores this with a topic that names no replication factor. */
const automaticConfigs: Values = { 'min.insync.replicas': '2' };
/** The retention of a new topic that sets none, if it has a key index (set by the cluster) or takes dead letters (set by the plan). */
const endlessRetention: Values = { 'retention.ms': '-1', 'retention.bytes': '-1' };
const initialConfigs: Values = { ...automaticConfigs, ...queueTopicConfigs, ...deadLetterTopicConfigs };

/** Workers set this config themselves if the group has none, so it is not reported as omitted from the file. */
const locksConfig = 'share.partition.max.record.locks';

function* planQueue(queue: WantedQueue, state: Groups): Generator<PlanItem> {
  const { name, line, configs, defaults } = queue;
  const present = state.groups.get(name) ?? {};
  const topics = state.queues.filter(({ group }) => group === name).map(({ topic }) => topic);
  const added = queue.topics.filter((topic) => !topics.includes(topic));
  // The configs come first, because they decide at which offset the group starts.
  const steps = [
    ...configChange('group', name, present, configsAfter(queue, state)).steps,
    ...added.map((topic): Step => ({ kind: 'createQueue', group: name, topic })),
  ];
  const fields = [
    ...added.map((to) => ({ name: 'topic', from: null, to })),
    ...configChange('group', name, present, configs).fields,
  ];
  if (steps.length > 0)
    yield { action: topics.length === 0 ? 'create' : 'update', kind: 'queue', name, line, fields, steps };
  for (const topic of topics)
    if (!queue.topics.includes(topic)) yield { note: `queue ${name} also reads topic ${topic}, which the file omits` };
  const chosen = permanentConfigNames(present).filter(
    (config) => config !== locksConfig && present[config] !== defaults[config],
  );
  yield* omissionNote(`queue ${name}`, chosen, configs);
}

const maxActiveOf = ({ configs }: WantedQueue): number => Number(configs['share.max.record.locks'] ?? 0);

function* checkMaxActive(
  queue: WantedQueue,
  topics: ReadonlyMap<string, NeededTopic>,
  state: ClusterState,
): Generator<PlanItem> {
  const maxActive = maxActiveOf(queue);
  for (const topic of queue.topics) {
    const partitions = topics.get(topic)?.partitions ?? state.topics.get(topic)?.partitions ?? 1;
    if (maxActive > 0 && maxActive < partitions)
      yield {
        line: queue.line,
        message: `queue ${queue.name} has maxActive ${maxActive}, but each of the ${partitions} partitions of ${topic} needs a share of it; raise it to at least ${partitions}`,
      };
  }
}

/** Workers delete records from the journal, so a queue must not adopt the topic of another application. */
function* checkJournal(queue: WantedQueue, state: ClusterState): Generator<PlanItem> {
  const { name, line } = queue;
  const journal = journalTopicOf(name);
  const present = state.topics.get(journal);
  if (present === undefined || !hasSteps(queue, state) || state.groups.get(name)?.[stepsConfig] === 'true') return;
  // An interrupted run may have created it.
  if (Object.entries(journalTopicConfigs).every(([config, value]) => present.configs[config] === value)) return;
  yield {
    line,
    message: `queue ${name} cannot have steps, because it needs topic ${journal}, which exists and is no journal; choose another name for the queue`,
  };
}

function* checkDeadLetters(
  queue: WantedQueue,
  topics: ReadonlyMap<string, NeededTopic>,
  state: ClusterState,
): Generator<PlanItem> {
  const name = deadLetterTopicOf(queue, state);
  const topic = topics.get(name);
  const configs = { ...(state.topics.get(name) ?? topic?.initial)?.configs, ...topic?.configs };
  if (name === '' || configs[takesDeadLettersConfig] === 'true') return;
  const message = `queue ${queue.name} cannot write dead letters; add ${name} under "topics", with the config ${takesDeadLettersConfig}: true`;
  yield getsDeadLetterTopic(queue, state) ? { line: queue.line, message } : { note: message };
}
