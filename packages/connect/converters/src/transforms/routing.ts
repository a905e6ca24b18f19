/** Kafka's transforms that choose the topic or drop a record, and its predicates. */
import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  definePredicate,
  defineTransform,
  type PredicatePlugin,
  type Schema,
  type TransformPlugin,
} from '@ottla/connect';
import type { RE2JS } from 're2js';
import { bySchema, isStruct, remember } from '../data.ts';
import { formatterOf, patternProblems } from './date-format.ts';
import { commonPackage, fieldsOf, kafkaPackage, withFields } from './part.ts';

export const regexRouter: TransformPlugin = defineTransform({
  name: 'regex-router',
  classNames: [`${kafkaPackage}.RegexRouter`],
  doc: 'Renames the topic if its whole name matches a pattern.',
  settings: {
    regex: {
      type: 'string',
      required: true,
      doc: 'A regular expression. Lookaround and backreferences are not supported.',
    },
    replacement: { type: 'string', required: true, doc: 'The new topic name. `$1` is the first capture group.' },
  },
  create: async ({ regex, replacement }) => {
    const topicOf = await replacing('regex', regex, replacement);
    return (record) => ({ ...record, topic: topicOf(record.topic) });
  },
});

export const tableRouter: TransformPlugin = defineTransform({
  name: 'table-router',
  classNames: ['io.debezium.transforms.ByLogicalTableRouter'],
  doc: 'Sends the events of several tables, such as shards, to one topic. It adds a field to each key that identifies the original table.',
  settings: {
    'topic.regex': {
      type: 'string',
      required: true,
      doc: 'A regular expression that must match the whole name of each topic to reroute.',
    },
    'topic.replacement': {
      type: 'string',
      required: true,
      doc: 'The name of the shared topic. `$1` is the first capture group.',
    },
    'key.enforce.uniqueness': {
      type: 'boolean',
      default: true,
      doc: 'Whether to add a field that identifies the table to each key. Set it to false if no key occurs in more than one table.',
    },
    'key.field.name': {
      type: 'string',
      default: '__dbz__physicalTableIdentifier',
      doc: 'The name of the added key field.',
    },
    'key.field.regex': { type: 'string', default: '.*', doc: 'A regular expression for the original topic name.' },
    'key.field.replacement': {
      type: 'string',
      default: '$0',
      doc: 'The value of the added key field. It can use the groups of `key.field.regex`.',
    },
  },
  ignored: ['logical.table.cache.size'],
  fixed: { 'schema.name.adjustment.mode': ['none'] },
  create: async (config) => {
    const topicOf = await replacing('topic.regex', config['topic.regex'], config['topic.replacement']);
    const tableOf = await replacing('key.field.regex', config['key.field.regex'], config['key.field.replacement']);
    const name = config['key.field.name'];
    const added = config['key.enforce.uniqueness'] ? [{ name, schema: { type: 'string' } } as const] : [];
    // The schemas get the name of the new topic, so that all tables fit one subject of a registry.
    const renamed = (schema: Schema, from: string, to: string): Schema => {
      if (schema.type !== 'struct' || schema.name?.startsWith(`${from}.`) !== true) return schema;
      const fields = schema.fields.map((field) => ({ ...field, schema: renamed(field.schema, from, to) }));
      return { ...schema, name: to + schema.name.slice(from.length), fields };
    };
    const schemasOf = byTopic((from) => ({
      key: bySchema((schema: Schema) =>
        withFields(renamed(schema, from, topicOf(from)), [...fieldsOf(schema), ...added]),
      ),
      value: bySchema((schema: Schema) => renamed(schema, from, topicOf(from))),
    }));
    return (record) => {
      const { topic: from, key, keySchema, valueSchema } = record;
      if (topicOf(from) === from) return record;
      const routed = {
        ...record,
        topic: topicOf(from),
        valueSchema: valueSchema && schemasOf(from).value(valueSchema),
      };
      if (!isStruct(key)) return routed;
      const own = added.length === 0 ? key : { ...key, [name]: tableOf(from) };
      return { ...routed, key: own, keySchema: keySchema && schemasOf(from).key(keySchema) };
    };
  },
});

export const timestampRouter: TransformPlugin = defineTransform({
  name: 'timestamp-router',
  classNames: [`${kafkaPackage}.TimestampRouter`],
  doc: "Adds the record's timestamp, in UTC, to its topic name.",
  settings: {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: these are Kafka's placeholders
    'topic.format': {
      type: 'string',
      default: '${topic}-${timestamp}',
      doc: 'The new topic name. It can contain `${topic}` and `${timestamp}`.',
    },
    'timestamp.format': {
      type: 'string',
      default: 'yyyyMMdd',
      doc: "The timestamp pattern, in the syntax of Java's SimpleDateFormat.",
    },
  },
  validate: (config) => patternProblems('timestamp.format', config['timestamp.format']),
  create: ({ 'topic.format': template, 'timestamp.format': pattern }) => {
    const print = formatterOf(pattern);
    return (record) => {
      const { topic, timestamp } = record;
      if (timestamp === undefined) throw new DataError('the record has no timestamp');
      const filled = (_text: string, name: string): string => (name === 'topic' ? topic : print(timestamp));
      return { ...record, topic: template.replace(/\$\{(topic|timestamp)\}/g, filled) };
    };
  },
});

const cases = ['LOWER_HYPHEN', 'LOWER_UNDERSCORE', 'LOWER_CAMEL', 'UPPER_CAMEL', 'UPPER_UNDERSCORE'] as const;

export const changeTopicCase: TransformPlugin = defineTransform({
  name: 'change-topic-case',
  classNames: [`${commonPackage}.ChangeTopicCase`],
  doc: 'Changes the case style of the topic name, for example from `order-items` to `OrderItems`.',
  settings: {
    from: { type: 'enum', allowed: cases, required: true, doc: 'The current case style.' },
    to: { type: 'enum', allowed: cases, required: true, doc: 'The new case style.' },
  },
  create: ({ from, to }) => {
    const separatorOf = (form: string): string => (form.endsWith('CAMEL') ? '' : form.endsWith('HYPHEN') ? '-' : '_');
    const wordOf = (word: string, index: number): string => {
      if (to === 'UPPER_UNDERSCORE') return word.toUpperCase();
      const isCapital = to === 'UPPER_CAMEL' || (to === 'LOWER_CAMEL' && index > 0);
      return isCapital ? word.charAt(0).toUpperCase() + word.slice(1).toLowerCase() : word.toLowerCase();
    };
    const topicOf = byTopic((topic) =>
      from === to
        ? topic
        : topic
            .split(separatorOf(from) || /(?=[A-Z])/)
            .map(wordOf)
            .join(separatorOf(to)),
    );
    return (record) => ({ ...record, topic: topicOf(record.topic) });
  },
});

export const filter: TransformPlugin = defineTransform({
  name: 'filter',
  classNames: [`${kafkaPackage}.Filter`],
  doc: 'Drops the records that match its `predicate`, or all records if it has no predicate.',
  settings: {},
  create: () => () => null,
});

export const predicates: readonly PredicatePlugin[] = [
  definePredicate({
    name: 'topic-name-matches',
    classNames: [`${kafkaPackage}.predicates.TopicNameMatches`],
    doc: 'True if the whole name of the topic matches a pattern.',
    settings: {
      pattern: {
        type: 'string',
        required: true,
        doc: 'A regular expression. Lookaround and backreferences are not supported.',
      },
    },
    create: async (config) => {
      const pattern = await compiled('pattern', config.pattern);
      const matches = byTopic((topic) => pattern.matcher(topic).matches());
      return ({ topic }) => matches(topic);
    },
  }),
  definePredicate({
    name: 'has-header-key',
    classNames: [`${kafkaPackage}.predicates.HasHeaderKey`],
    doc: 'True if the record has a header with the given name.',
    settings: { name: { type: 'string', required: true, doc: 'The name of the header.' } },
    create: (config) => (record) => record.headers?.some(({ name }) => name === config.name) === true,
  }),
  definePredicate({
    name: 'record-is-tombstone',
    classNames: [`${kafkaPackage}.predicates.RecordIsTombstone`],
    doc: 'True if the value is null.',
    settings: {},
    create: () => (record) => (record.value ?? null) === null,
  }),
];

/** A function that replaces a text if all of it matches, and otherwise returns it. */
export async function replacing(
  setting: string,
  regex: string,
  replacement: string,
): Promise<(text: string) => string> {
  const pattern = await compiled(setting, regex);
  const references = /\\(.)|\$(\d)|\$\{(\w+)\}/g;
  for (const [text, , number, name] of replacement.matchAll(references))
    if (Number(number ?? 0) > pattern.groupCount() || (name !== undefined && !(name in pattern.namedGroups())))
      throw new ConnectConfigError(
        `${setting.replace('regex', 'replacement')} has ${text}, but ${setting} has no such group.`,
      );
  return byTopic((topic) => {
    const matcher = pattern.matcher(topic);
    if (!matcher.matches() || !matcher.reset().find()) return topic;
    const middle = replacement.replace(
      references,
      (_text, literal?: string, number?: string, name?: string) =>
        literal ?? matcher.group(name ?? Number(number)) ?? '',
    );
    return topic.slice(0, matcher.start()) + middle + topic.slice(matcher.end());
  });
}

/** RE2 takes linear time, so a pattern cannot stop the other tasks of a worker. */
export async function compiled(setting: string, source: string): Promise<RE2JS> {
  const { RE2JS: engine } = await import('re2js');
  try {
    return engine.compile(source);
  } catch (cause) {
    throw new ConnectConfigError(
      `${setting} is invalid: ${messageOf(cause)}. Lookaround and backreferences are not supported; a predicate with negate excludes topics.`,
      { cause },
    );
  }
}

function byTopic<Result>(compute: (topic: string) => Result): (topic: string) => Result {
  const results = new Map<string, Result>();
  return (topic) => results.get(topic) ?? remember(results, topic, compute(topic));
}
