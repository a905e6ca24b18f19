/** The settings that the worker reads from each connector's config. */
import type { ConfigOf, Configurable } from '@ottla/connect';

const settings = {
  name: { type: 'string', required: true, doc: 'The name of the connector. Its positions are stored under it.' },
  'connector.class': { type: 'string', required: true, doc: 'The connector, by its name or by its Java class.' },
  'tasks.max': { type: 'int', default: 1, min: 1, doc: 'The most tasks that share the work.' },
  'key.converter': {
    type: 'string',
    default: 'json',
    doc: 'The format of keys. Its settings begin with `key.converter.`.',
  },
  'value.converter': {
    type: 'string',
    default: 'json',
    doc: 'The format of values. Its settings begin with `value.converter.`.',
  },
  'header.converter': {
    type: 'string',
    doc: 'The format of headers. Without it, text and bytes stay as they are, and other values become JSON.',
  },
  transforms: {
    type: 'list',
    doc: 'Names of transforms, in order. Each has `transforms.NAME.type`, its settings, and optionally `predicate` and `negate`.',
  },
  predicates: { type: 'list', doc: 'Names of predicates. Each has `predicates.NAME.type` and its settings.' },
  'errors.tolerance': {
    type: 'enum',
    allowed: ['none', 'all'],
    default: 'none',
    doc: '`all` skips bad records. With `none`, a bad record fails the task.',
  },
  'errors.deadletterqueue.topic.name': {
    type: 'string',
    doc: 'The topic for skipped records. It is created if it is missing.',
  },
  'errors.deadletterqueue.topic.replication.factor': {
    type: 'int',
    default: -1,
    min: -1,
    doc: 'Its replicas; -1 is the default of the cluster.',
  },
  'errors.deadletterqueue.context.headers.enable': {
    type: 'boolean',
    default: true,
    doc: 'Adds the origin and the error to a dead letter, in headers `__connect.errors.*`.',
  },
  'errors.retry.timeout': {
    type: 'duration',
    default: 300_000,
    min: -1,
    doc: 'How long a call is repeated after a temporary error; -1 is for ever. Then the task restarts.',
  },
  'errors.retry.delay.max.ms': {
    type: 'duration',
    default: 30_000,
    min: 1,
    doc: 'The longest pause before a repeated call or a restart.',
  },
  'producer.override.compression.type': {
    type: 'enum',
    allowed: ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
    default: 'none',
    doc: 'The compression of written records.',
  },
  'producer.override.max.request.size': {
    type: 'size',
    default: 1_048_576,
    min: 16_384,
    max: 33_554_432,
    doc: 'The largest record that is written. The topic must allow it too.',
  },
  'topic.creation.default': {
    type: 'map',
    doc: 'For the topics that a source creates: `partitions`, `replication.factor`, and topic configs such as `cleanup.policy`.',
  },
  'topic.creation.groups': {
    type: 'list',
    doc: 'Names of groups of topics with other settings. Each has the regular expressions `topic.creation.NAME.include` and optionally `exclude`, and keys like those of `default`. The first group that matches counts. It takes only `partitions` and `replication.factor` from `default`.',
  },
  topics: { type: 'list', doc: 'The topics that a sink reads.' },
  'topics.regex': { type: 'string', doc: 'Instead of `topics`: a pattern for their whole names.' },
  'tasks.assignment': {
    type: 'enum',
    allowed: ['partitions', 'topics'],
    default: 'partitions',
    doc: 'What the tasks of a sink share. With `topics`, one task has all partitions of a topic, so a key keeps its order when partitions are added.',
  },
  'consumer.override.group.id': {
    type: 'string',
    doc: 'The consumer group of a sink. Default: the group of the workers, a dash, and the name.',
  },
  'consumer.override.auto.offset.reset': {
    type: 'enum',
    allowed: ['earliest', 'latest', 'none'],
    default: 'earliest',
    doc: 'Where a sink without offsets begins.',
  },
  'consumer.override.isolation.level': {
    type: 'enum',
    allowed: ['read_committed', 'read_uncommitted'],
    default: 'read_committed',
    doc: 'Whether a sink skips records of open and aborted transactions.',
  },
  'consumer.override.max.poll.records': {
    type: 'int',
    min: 1,
    max: 1_000_000,
    doc: 'The most records in a batch of a sink. Default: the connector chooses.',
  },
  'offset.flush.interval.ms': {
    type: 'duration',
    default: 1_000,
    min: 10,
    doc: 'How often a sink commits its offsets.',
  },
} as const;

export type CommonConfig = ConfigOf<typeof settings>;

export const common: Configurable<typeof settings> = {
  settings,
  ignored: [
    'errors.log.enable',
    'errors.log.include.messages',
    'exactly.once.support',
    'transaction.boundary.interval.ms',
    'config.action.reload',
    'tasks.max.enforce',
    'producer.override.linger.ms',
    'producer.override.batch.size',
  ],
  fixed: { 'transaction.boundary': ['poll', 'interval'], 'topic.creation.enable': ['true'] },
  unsupported: {
    'topic.creation.*': 'Use topic.creation.default.*, or add its group to topic.creation.groups.',
    'offsets.storage.topic': 'Each source has its own topic of positions.',
    'offset.storage': 'It belongs to the embedded engine of Debezium. Each source has its own topic of positions.',
    'offset.storage.file.filename': 'It belongs to a standalone worker. Each source has its own topic of positions.',
    'bootstrap.servers': 'It belongs to the worker: give --bootstrap-server with the gRPC address of a node.',
  },
};

const prefixes =
  /^((key|value|header)\.converter|transforms|predicates|errors\.(tolerance|log|retry|deadletterqueue)|topic\.creation|(producer|consumer|admin)\.override|transaction\.boundary)(\.|$)/;
const sinkKeys = /^(topics(\.regex)?$|tasks\.assignment$|consumer\.override\.|offset\.flush\.)/;

/** Whether the worker reads this key. A source may have its own `topics`. */
export function isCommonKey(key: string, kind: 'source' | 'sink'): boolean {
  if (sinkKeys.test(key)) return kind === 'sink';
  const names = [settings, common.unsupported ?? {}].flatMap((part) => Object.keys(part));
  return prefixes.test(key) || names.includes(key) || common.ignored?.includes(key) === true;
}
