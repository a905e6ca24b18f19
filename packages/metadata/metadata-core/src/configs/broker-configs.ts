/**
 * The broker configs in the metadata: defaults for topic configs, and rules for the creation of topics. The settings of
 * a node itself, such as ports and directories, are not included.
 */
import type { BooleanSetting, NumberSetting, SettingDeclaration } from '@ottla/base';
import { balancerConfigs } from './balancer-configs.ts';
import { batchValidationDefault } from './batch-validation-config.ts';
import { cordonedLogDirs } from './cordon-config.ts';
import { storageConfigs } from './storage-configs.ts';
import { throttledRates } from './throttle-configs.ts';
import { topicConfigDeclarations } from './topic-configs.ts';
import { voterConfigs } from './voter-configs.ts';

/**
 * A broker config that is the default of a topic config. One unit of its value is `factor` units of the topic config.
 */
export interface ConfigSynonym {
  readonly name: string;
  readonly factor: number;
}

const hourMs = 3_600_000;

/** The broker configs for each topic config, the one with the highest precedence first. */
export const topicConfigSynonyms: ReadonlyMap<string, readonly ConfigSynonym[]> = new Map<
  string,
  readonly ConfigSynonym[]
>([
  ['batch.validation', plain(batchValidationDefault)],
  ['cleanup.policy', plain('log.cleanup.policy')],
  ['compression.type', plain('compression.type')],
  ['delete.retention.ms', plain('log.cleaner.delete.retention.ms')],
  ['file.delete.delay.ms', plain('log.segment.delete.delay.ms')],
  ['flush.messages', plain('log.flush.interval.messages')],
  ['flush.ms', plain('log.flush.interval.ms')],
  ['flush.policy', plain('log.flush.policy')],
  ['index.interval.bytes', plain('log.index.interval.bytes')],
  ['local.retention.bytes', plain('log.local.retention.bytes')],
  ['local.retention.ms', plain('log.local.retention.ms')],
  ['max.compaction.lag.ms', plain('log.cleaner.max.compaction.lag.ms')],
  ['max.message.bytes', plain('message.max.bytes')],
  ['message.timestamp.type', plain('log.message.timestamp.type')],
  ['message.timestamp.before.max.ms', plain('log.message.timestamp.before.max.ms')],
  ['message.timestamp.after.max.ms', plain('log.message.timestamp.after.max.ms')],
  ['min.cleanable.dirty.ratio', plain('log.cleaner.min.cleanable.ratio')],
  ['min.compaction.lag.ms', plain('log.cleaner.min.compaction.lag.ms')],
  ['min.insync.replicas', plain('min.insync.replicas')],
  ['preallocate', plain('log.preallocate')],
  ['retention.bytes', plain('log.retention.bytes')],
  ['retention.ms', timed('log.retention', true)],
  ['segment.bytes', plain('log.segment.bytes')],
  ['segment.index.bytes', plain('log.index.size.max.bytes')],
  ['segment.jitter.ms', timed('log.roll.jitter', false)],
  ['segment.ms', timed('log.roll', false)],
  ['unclean.leader.election.enable', plain('unclean.leader.election.enable')],
]);

export interface ClusterConfigDeclarations {
  readonly numPartitions: NumberSetting;
  readonly defaultReplicationFactor: NumberSetting;
  readonly autoCreateTopicsEnable: BooleanSetting;
  readonly deleteTopicEnable: BooleanSetting;
  readonly autoLeaderRebalanceEnable: BooleanSetting;
  readonly leaderImbalanceCheckIntervalSeconds: NumberSetting;
  readonly leaderImbalancePercentage: NumberSetting;
  readonly uncleanRecoveryTimeoutMs: NumberSetting;
}

/** The configs for the creation and deletion of topics, and for the election of leaders. */
export const clusterConfigDeclarations: ClusterConfigDeclarations = {
  numPartitions: {
    kind: 'int',
    name: 'num.partitions',
    documentation: 'The number of partitions for a new topic, if the request does not specify one.',
    default: 1,
    min: 1,
    max: 10_000,
    boundReason: 'a topic has at least one partition and at most 10000',
    applies: 'dynamic',
  },
  defaultReplicationFactor: {
    kind: 'int',
    name: 'default.replication.factor',
    documentation:
      'The replication factor for a new topic, if the request does not specify one. If you leave this unset, and at least three hosts have registered brokers, the topic gets three replicas and min.insync.replicas=2. It is rejected while cordons leave fewer hosts. A topic that is created on fewer hosts gets both when the third one joins.',
    default: 1,
    min: 1,
    max: 100,
    applies: 'dynamic',
  },
  autoCreateTopicsEnable: {
    kind: 'boolean',
    name: 'auto.create.topics.enable',
    documentation: 'Whether a topic is created when a client requests one that does not exist.',
    default: true,
    applies: 'dynamic',
  },
  deleteTopicEnable: {
    kind: 'boolean',
    name: 'delete.topic.enable',
    documentation: 'Whether topics can be deleted.',
    default: true,
    applies: 'dynamic',
  },
  autoLeaderRebalanceEnable: {
    kind: 'boolean',
    name: 'auto.leader.rebalance.enable',
    documentation:
      'Whether the cluster periodically moves the leadership of partitions back to their preferred leaders.',
    default: true,
    applies: 'dynamic',
  },
  leaderImbalanceCheckIntervalSeconds: {
    kind: 'long',
    name: 'leader.imbalance.check.interval.seconds',
    documentation:
      'How often the cluster checks whether to move leadership back to the preferred leaders. A new value takes effect after the next check.',
    default: 300,
    min: 1,
    max: 86_400,
    boundReason: 'leaders are balanced at least once a day',
    applies: 'dynamic',
  },
  leaderImbalancePercentage: {
    kind: 'int',
    name: 'leader.imbalance.per.broker.percentage',
    documentation:
      'The leader imbalance that is tolerated for each broker. Leadership moves back when other brokers lead more than this percentage of the partitions that have this broker as their preferred leader.',
    default: 10,
    min: 0,
    max: 100,
    applies: 'dynamic',
  },
  uncleanRecoveryTimeoutMs: {
    kind: 'long',
    name: 'unclean.recovery.timeout.ms',
    documentation:
      'How long a partition waits for offline replicas to return if its last in-sync replica may have lost records. After that, the most complete replica that is online becomes the leader, which may lose acknowledged records. By default there is no limit. If the brokers have different values, the highest one applies.',
    default: Number.MAX_SAFE_INTEGER,
    min: 0,
    applies: 'dynamic',
  },
};

/** The broker configs that can also be set in the settings of a node. */
export const brokerConfigsOfNodes: readonly SettingDeclaration[] = [
  ...synonymDeclarations(),
  ...(Object.values(clusterConfigDeclarations) as SettingDeclaration[]),
  ...Object.values(throttledRates),
  ...(Object.values(balancerConfigs) as SettingDeclaration[]),
  ...Object.values(voterConfigs),
  ...Object.values(storageConfigs),
];

/** All broker configs by name. */
export const brokerConfigsByName: ReadonlyMap<string, SettingDeclaration> = new Map(
  [...brokerConfigsOfNodes, cordonedLogDirs].map((declaration) => [declaration.name, declaration]),
);

function plain(name: string): readonly ConfigSynonym[] {
  return [{ name, factor: 1 }];
}

function timed(prefix: string, withMinutes: boolean): readonly ConfigSynonym[] {
  const minutes = withMinutes ? [{ name: `${prefix}.minutes`, factor: 60_000 }] : [];
  return [{ name: `${prefix}.ms`, factor: 1 }, ...minutes, { name: `${prefix}.hours`, factor: hourMs }];
}

/**
 * A synonym has the declaration of its topic config, in its own unit. Synonyms of configs without an effect cannot be
 * set.
 */
function synonymDeclarations(): SettingDeclaration[] {
  const declarations: SettingDeclaration[] = [];
  for (const topic of Object.values(topicConfigDeclarations) as SettingDeclaration[]) {
    const topicName = topic.name;
    const synonyms = topicConfigSynonyms.get(topicName) ?? [];
    for (const { name, factor } of synonyms) {
      const documentation = `The default value of ${topicName} for topics that do not set it. ${topic.documentation}`;
      if (factor === 1) declarations.push({ ...topic, name, documentation });
      else if (topic.kind === 'long') declarations.push(inUnit(topic, name, { factor, documentation }));
    }
  }
  return declarations;
}

function inUnit(
  topic: NumberSetting,
  name: string,
  unit: { readonly factor: number; readonly documentation: string },
): NumberSetting {
  const { factor, documentation } = unit;
  const min = Math.sign(topic.min ?? 0) * Math.ceil(Math.abs(topic.min ?? 0) / factor);
  return { kind: 'int', name, documentation, default: topic.default / factor, min, applies: 'dynamic' };
}
