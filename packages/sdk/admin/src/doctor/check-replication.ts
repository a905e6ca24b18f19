/** Topics that one lost node would destroy, and settings that the cluster cannot fulfil. Pure. */
import { counted, nodesText, plainJoinCommand, topicsText } from '@ottla/base';
import type { BrokerHealth, OngoingReassignment, TopicDescription } from '../types.ts';
import { type Finding, fine, warning } from './finding.ts';

/** The effective configs of each broker that has responded, by its id. */
export type BrokerConfigs = ReadonlyMap<number, ReadonlyMap<string, string>>;

/** With this many hosts, new topics get three replicas by default. */
export const replicatingHostsMin = 3;

/** The settings that give a topic its replicas when it is created. -1 leaves the choice to the cluster. */
const factorSettings: readonly { readonly name: string; readonly topic?: string; readonly effect: string }[] = [
  { name: 'default.replication.factor', effect: 'no topic can be created with the defaults' },
  { name: 'offsets.topic.replication.factor', topic: '__consumer_offsets', effect: 'no consumer group can start' },
  {
    name: 'transaction.state.log.replication.factor',
    topic: '__transaction_state',
    effect: 'no transaction can begin',
  },
];

/** The most replicas that a new partition can get, and the word for what limits them. */
interface Capacity {
  readonly usable: number;
  readonly unit: 'broker' | 'host';
  readonly cordoned: number;
}

/** `registered` includes the brokers that are out of service, because new topics are also placed on them. */
export function checkReplication(
  registered: readonly Pick<BrokerHealth, 'id' | 'hostId'>[],
  topics: readonly TopicDescription[],
  configs: BrokerConfigs,
  moves: readonly OngoingReassignment[] = [],
): readonly Finding[] {
  const uncordoned = registered.filter(({ id }) => (configs.get(id)?.get('cordoned.log.dirs') ?? '') === '');
  const usable = new Set(uncordoned.map(({ id, hostId }) => hostId ?? id)).size;
  const brokers: Capacity = {
    usable,
    unit: usable < uncordoned.length ? 'host' : 'broker',
    cordoned: registered.length - uncordoned.length,
  };
  const growing = growingTopics(brokers, topics, moves);
  const settled = topics.filter(({ name }) => !growing.has(name));
  const replicas = [...checkGrowth(growing, configs), ...checkSingleReplicas(brokers, settled)];
  const settings = [
    ...checkFactors(brokers, topics, configs),
    ...checkCordons(brokers, new Set(registered.map(({ id, hostId }) => hostId ?? id)).size, configs),
    ...checkMinInsync(brokers, settled, configs),
    ...checkSingleCopies(topics, configs),
    ...checkBatchSizes(topics, configs),
    ...checkLocalRetention(topics, configs),
    ...checkKeyHistories(topics, configs),
  ];
  return [
    ...(replicas.length > 0 ? replicas : [fine('replicas', undefined, 'no topic has only one')]),
    ...(settings.length > 0
      ? settings
      : [fine('settings', undefined, configs.size > 0 ? 'fit the cluster' : 'unknown')]),
  ];
}

/** For each topic that is getting more replicas, the number of its partitions that are being copied or wait for their turn. */
function growingTopics(
  { usable }: Capacity,
  topics: readonly TopicDescription[],
  moves: readonly OngoingReassignment[],
): ReadonlyMap<string, number> {
  const moving = new Map(moves.map((move) => [`${move.partition}:${move.topic}`, move]));
  const counts = topics.map(({ name, partitions, replicationSource }) => {
    const isDue = replicationSource === 'default' && usable >= replicatingHostsMin;
    const incomplete = partitions.filter(({ partition, replicaIds }) => {
      const move = moving.get(`${partition}:${name}`);
      if (move === undefined) return isDue && replicaIds.length === 1;
      const added = move.addingReplicaIds.length;
      return added > move.removingReplicaIds.length || (isDue && move.replicaIds.length - added === 1);
    });
    return [name, incomplete.length] as const;
  });
  return new Map(counts.filter(([, count]) => count > 0));
}

function checkGrowth(growing: ReadonlyMap<string, number>, configs: BrokerConfigs): readonly Finding[] {
  if (growing.size === 0) return [];
  const partitions = [...growing.values()].reduce((sum, count) => sum + count, 0);
  const found = `copies are incomplete for ${counted(partitions, 'partition')} of ${topicsText([...growing.keys()])}`;
  const isPaused = [...configs.values()].some((own) => own.get('balancer.paused') === 'true');
  const advice = isPaused
    ? 'the balancer is paused, so run "ottla cluster balancer resume"'
    : '"ottla cluster moves" shows the copies, which need three hosts in service with enough disk space';
  const remedy = `until they are complete, one lost node can lose records; ${advice}`;
  return [warning('replicas', found, remedy)];
}

function checkSingleReplicas({ usable, unit }: Capacity, topics: readonly TopicDescription[]): readonly Finding[] {
  const check = 'replicas';
  const single = topics.filter((topic) => replicasOf(topic) === 1);
  const foundFor = (some: readonly TopicDescription[]): string =>
    `only one for ${topicsText(some.map(({ name }) => name))}`;
  if (single.length === 0) return [];
  if (usable < replicatingHostsMin) {
    const found = `${foundFor(single)}, with ${counted(usable, unit)}`;
    const remedy = `two nodes with one replica are less available than one node, because each has partitions that the other lacks; add a third with "${plainJoinCommand}" on a new machine`;
    return [usable === 2 ? warning(check, found, remedy) : fine(check, undefined, found)];
  }
  const warnOf = (some: readonly TopicDescription[], advice: string): Finding[] =>
    some.length === 0 ? [] : [warning(check, foundFor(some), `one lost node loses their records; ${advice}`)];
  const isOlder = (topic: TopicDescription): boolean => !topic.internal && topic.replicationSource === undefined;
  const chosen = single.filter((topic) => !isOlder(topic));
  return [
    ...warnOf(single.filter(isOlder), 'run "ottla topic replicate" once for all of them'),
    ...warnOf(
      chosen,
      `for each topic run "ottla topic alter ${chosen.length === 1 ? chosen[0]?.name : 'TOPIC'} --replication-factor 3 --config min.insync.replicas=2"`,
    ),
  ];
}

function checkFactors(
  { usable, unit, cordoned }: Capacity,
  topics: readonly TopicDescription[],
  configs: BrokerConfigs,
): readonly Finding[] {
  const uncordon = cordoned > 0 ? ', unset cordoned.log.dirs of a broker' : '';
  return factorSettings
    .filter(({ topic }) => !topics.some(({ name }) => name === topic))
    .flatMap(({ name, effect }) =>
      valuesOf(name, configs)
        .filter(({ value }) => value > usable || value === 0)
        .map(({ value, where }) => {
          const found = `${where}, with ${counted(usable, unit)} for replicas: ${effect}`;
          const remedy = value === 0 ? `unset ${name}` : `add ${unit}s${uncordon}, or lower or unset ${name}`;
          return { level: 'problem', check: 'settings', node: undefined, found, remedy } as const;
        }),
    );
}

/** Without `default.replication.factor`, three hosts mean three replicas, also if one is cordoned. A 1 that was set looks like the default. */
function checkCordons({ usable, unit }: Capacity, hosts: number, configs: BrokerConfigs): readonly Finding[] {
  const name = 'default.replication.factor';
  if (hosts < replicatingHostsMin || usable >= replicatingHostsMin) return [];
  if (!valuesOf(name, configs).some(({ value }) => value === 1)) return [];
  const found = `cordons leave ${counted(usable, unit)} for replicas: without ${name}, no topic can be created with the defaults`;
  const remedy = `add ${unit}s, remove the cordoned ones from the cluster, or unset cordoned.log.dirs of a broker`;
  return [warning('settings', found, remedy)];
}

/** A partition commits with all its replicas if it has fewer than the config demands. */
function checkMinInsync(
  { usable, unit }: Capacity,
  topics: readonly TopicDescription[],
  configs: BrokerConfigs,
): Finding[] {
  const name = 'min.insync.replicas';
  const effect = 'acks=all is acknowledged with fewer copies than that';
  const values = valuesOf(name, configs);
  const short = topics.filter((topic) => effectiveOf(topic, name, values) > replicasOf(topic));
  const findings = values
    .filter(({ value }) => value > Math.max(1, usable))
    .map(({ where }) =>
      warning('settings', `${where}, with ${counted(usable, unit)}: ${effect}`, `add ${unit}s, or lower ${name}`),
    );
  if (short.length === 0) return findings;
  const found = `${name} is above the replicas of ${topicsText(short.map((topic) => topic.name))}: ${effect}`;
  const remedy = `run "ottla topic alter TOPIC" with a higher --replication-factor, or with a lower --config ${name}`;
  return [...findings, warning('settings', found, remedy)];
}

/** Warns of replicated topics that inherit `min.insync.replicas=1`. Skips topics with their own value, and internal ones. */
function checkSingleCopies(topics: readonly TopicDescription[], configs: BrokerConfigs): readonly Finding[] {
  const name = 'min.insync.replicas';
  if (!valuesOf(name, configs).some(({ value }) => value === 1)) return [];
  const weak = topics
    .filter((topic) => !topic.internal && replicasOf(topic) >= replicatingHostsMin && !topic.configs.has(name))
    .map((topic) => topic.name);
  if (weak.length === 0) return [];
  const found = `${name}=1 for ${topicsText(weak)}: while the other replicas are away, acks=all is acknowledged with one copy`;
  const remedy = `run "ottla topic alter ${weak.length === 1 ? weak.join() : 'TOPIC'} --config ${name}=2", or set 1 to accept that`;
  return [warning('settings', found, remedy)];
}

/** A batch must fit into one request. */
function checkBatchSizes(topics: readonly TopicDescription[], configs: BrokerConfigs): readonly Finding[] {
  const [request] = valuesOf('socket.request.max.bytes', configs).sort((one, other) => one.value - other.value);
  if (request === undefined) return [];
  const large = topics.filter((topic) => effectiveOf(topic, 'max.message.bytes', []) > request.value);
  const causes = [
    ...valuesOf('message.max.bytes', configs).flatMap(({ value, where }) => (value > request.value ? [where] : [])),
    ...(large.length > 0 ? [`max.message.bytes of ${topicsText(large.map(({ name }) => name))}`] : []),
  ];
  return causes.map((cause) =>
    warning(
      'settings',
      `${cause} is above ${request.where}: Kafka clients cannot send such batches`,
      'raise socket.request.max.bytes, or lower the limit for batches',
    ),
  );
}

/** Warns of two valid configurations in which `local.retention.*` does not free the space that the user expects. */
function checkLocalRetention(topics: readonly TopicDescription[], configs: BrokerConfigs): readonly Finding[] {
  const fileSizes = valuesOf('log.segment.bytes', configs);
  const own = ({ configs: values }: TopicDescription, unit: string): number =>
    Number(values.get(`local.retention.${unit}`) ?? -2);
  const isTiered = (topic: TopicDescription): boolean =>
    topic.configs.get('remote.storage.enable')?.toLowerCase() === 'true';
  const warnOf = (wrong: readonly TopicDescription[], found: string, remedy: string): Finding[] =>
    wrong.length === 0 ? [] : [warning('settings', `${topicsText(wrong.map(({ name }) => name))}: ${found}`, remedy)];
  return [
    ...warnOf(
      topics.filter((one) => !isTiered(one) && Math.max(own(one, 'ms'), own(one, 'bytes')) >= 0),
      'local.retention.* has no effect without tiering',
      'set remote.storage.enable=true, or unset local.retention.ms and local.retention.bytes',
    ),
    ...warnOf(
      topics.filter(
        (one) =>
          isTiered(one) && own(one, 'bytes') > 0 && own(one, 'bytes') < effectiveOf(one, 'segment.bytes', fileSizes),
      ),
      'segment.bytes is above local.retention.bytes, and nodes delete only whole files',
      'set segment.bytes to a fraction of local.retention.bytes',
    ),
  ];
}

/** Warns if a retention inherited from the brokers deletes records of a topic with a key index. A topic's own retention is intended. */
function checkKeyHistories(topics: readonly TopicDescription[], configs: BrokerConfigs): readonly Finding[] {
  const isCutBy = (own: ReadonlyMap<string, string>, broker: ReadonlyMap<string, string>): boolean => {
    const time = ['ms', 'minutes', 'hours'].map((unit) => broker.get(`log.retention.${unit}`)).find(Boolean);
    const byTime = !own.has('retention.ms') && Number(time ?? 0) >= 0;
    const bySize = !own.has('retention.bytes') && Number(broker.get('log.retention.bytes') ?? -1) >= 0;
    return (
      (own.get('cleanup.policy') ?? broker.get('log.cleanup.policy') ?? 'delete').includes('delete') &&
      (byTime || bySize)
    );
  };
  const names = topics
    .filter((topic) => topic.configs.get('key.index.enable')?.toLowerCase() === 'true')
    .filter((topic) => [...configs.values()].some((broker) => isCutBy(topic.configs, broker)))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  const found = `${topicsText(names)}: the default retention deletes the first records of each key's history`;
  const remedy = `run "ottla config set topic ${names.length === 1 ? names.join() : 'TOPIC'} retention.ms=-1 retention.bytes=-1", or set the limits that you intend`;
  return [warning('settings', found, remedy)];
}

/** A value of a setting, and a text with the brokers that have it. */
interface SettingValue {
  readonly value: number;
  readonly where: string;
}

function valuesOf(name: string, configs: BrokerConfigs): SettingValue[] {
  const texts = new Set([...configs.values()].flatMap((own) => own.get(name) ?? []));
  return [...texts].map((text) => {
    const ids = [...configs].filter(([, own]) => own.get(name) === text).map(([id]) => id);
    return { value: Number(text), where: `${name}=${text} on ${nodesText(ids)}` };
  });
}

export function minInsyncOf(topic: TopicDescription, configs: BrokerConfigs): number {
  return effectiveOf(topic, 'min.insync.replicas', valuesOf('min.insync.replicas', configs));
}

/** The topic's own value, or the highest one of the brokers. */
function effectiveOf({ configs }: TopicDescription, name: string, ofBrokers: readonly SettingValue[]): number {
  return Number(configs.get(name) ?? Math.max(0, ...ofBrokers.map(({ value }) => value)));
}

/** The replicas of the partition with the fewest. */
function replicasOf({ partitions }: TopicDescription): number {
  return Math.min(...partitions.map(({ replicaIds }) => replicaIds.length));
}
