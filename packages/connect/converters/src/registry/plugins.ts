/** The converters that keep their schemas in a registry. Their code is loaded on first use. */
import {
  type ConfigOf,
  type ConfigProblem,
  type Converter,
  type ConverterContext,
  type ConverterPlugin,
  defineConverter,
} from '@ottla/connect';
import type { Format, RegistrySettings } from './converter.ts';

const strategies = { TopicName: 'topic', RecordName: 'record', TopicRecordName: 'topic-record' } as const;

const shared = {
  'schema.registry.url': {
    type: 'string',
    doc: "The addresses of the schema registry. Default: the worker's own registry.",
  },
  'basic.auth.user.info': {
    type: 'password',
    aliases: ['schema.registry.basic.auth.user.info'],
    doc: 'The credentials for `schema.registry.url`, as `user:password`.',
  },
  'auto.register.schemas': {
    type: 'boolean',
    default: true,
    doc: 'Whether new schemas are registered automatically. If false, the schema must already be registered under the subject.',
  },
  'use.latest.version': {
    type: 'boolean',
    default: false,
    doc: "Writes records with the subject's latest schema, which is looked up on first use. Records then need no schema of their own.",
  },
  'normalize.schemas': {
    type: 'boolean',
    default: false,
    doc: 'Normalizes schemas before registering them or looking them up.',
  },
  'subject.name.strategy': {
    type: 'string',
    default: 'TopicNameStrategy',
    aliases: ['key.subject.name.strategy', 'value.subject.name.strategy'],
    doc: "TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy, with or without Confluent's package name. With RecordNameStrategy, record names such as `a-b` and `a_b` map to the same subject, and the conflict is rejected. With Protobuf, it is detected only if one task sees both names.",
  },
} as const;

const strategyOf = (text: string): RegistrySettings['subjectStrategy'] | undefined =>
  Object.entries(strategies).find(([name]) => text.split('.').at(-1) === `${name}Strategy`)?.[1];

const common = {
  settings: shared,
  validate,
  check: async (config: object, context: ConverterContext) =>
    (await import('./converter.ts')).checkRegistry(settingsOf(config as ConfigOf<typeof shared>), context),
  ignored: [
    'schemas.enable',
    'schemas.cache.config',
    'schemas.cache.size',
    'converter.type',
    'scrub.invalid.names',
    'enhanced.*',
  ],
  fixed: {
    'basic.auth.credentials.source': ['USER_INFO', 'URL'],
    'connect.meta.data': ['true'],
    'ignore.default.for.nullables': ['true'],
    'optional.for.nullables': ['true'],
    'latest.compatibility.strict': ['false'],
  },
};

async function create(format: Format, config: ConfigOf<typeof shared>, context: ConverterContext): Promise<Converter> {
  return (await import('./converter.ts')).registryConverter(format, settingsOf(config), context);
}

function validate(config: ConfigOf<typeof shared>): ConfigProblem[] {
  const setting = 'subject.name.strategy';
  return strategyOf(config[setting]) ? [] : [{ setting, message: `${setting} must be ${shared[setting].doc}` }];
}

function settingsOf(config: ConfigOf<typeof shared>): RegistrySettings {
  return {
    url: config['schema.registry.url'],
    login: config['basic.auth.user.info'],
    autoRegister: config['auto.register.schemas'],
    usesLatest: config['use.latest.version'],
    normalize: config['normalize.schemas'],
    subjectStrategy: strategyOf(config['subject.name.strategy']) ?? 'topic',
  };
}

export const registryConverters: readonly ConverterPlugin[] = [
  defineConverter({
    ...common,
    name: 'avro',
    doc: 'Avro, with the schema in a registry. Characters that Avro does not allow in names become `_`.',
    classNames: ['io.confluent.connect.avro.AvroConverter'],
    create: (config, context) => create({ type: 'AVRO' }, config, context),
  }),
  defineConverter({
    ...common,
    name: 'protobuf',
    doc: 'Protobuf, with the schema in a registry. Fields keep the field numbers that are already registered under the subject.',
    classNames: ['io.confluent.connect.protobuf.ProtobufConverter'],
    create: (config, context) => create({ type: 'PROTOBUF' }, config, context),
  }),
  defineConverter({
    ...common,
    name: 'json-schema',
    doc: 'JSON, with its JSON Schema in a registry.',
    classNames: ['io.confluent.connect.json.JsonSchemaConverter'],
    settings: {
      ...shared,
      'decimal.format': {
        type: 'enum',
        allowed: ['base64', 'numeric'],
        default: 'base64',
        doc: 'How decimals are written.',
      },
      'nonfinite.format': {
        type: 'enum',
        allowed: ['refuse', 'string'],
        default: 'refuse',
        doc: 'JSON cannot represent `NaN` or infinite numbers. With `string`, they are written as text, and the schema allows this for every floating-point field.',
      },
      'object.additional.properties': {
        type: 'boolean',
        default: false,
        doc: 'Whether objects allow additional properties. Adding a field is a compatible change only if they do not.',
      },
    },
    validate: (config) => validate(config),
    check: async (config, context) => {
      const message = 'Writing a NaN or an infinite number will fail, unless nonfinite.format is string.';
      const warnsOfNonFinite = !context.isKey && config['nonfinite.format'] === 'refuse';
      return [
        ...(await common.check(config, context)),
        ...(warnsOfNonFinite ? [{ level: 'ok', message } as const] : []),
      ];
    },
    fixed: { ...common.fixed, 'replace.null.with.default': ['false'] },
    create: async (config, context) => {
      const options = {
        isNumeric: config['decimal.format'] === 'numeric',
        hasNonFinite: config['nonfinite.format'] === 'string',
        isOpen: config['object.additional.properties'],
      };
      return create({ type: 'JSON', ...options }, config, context);
    },
  }),
];
