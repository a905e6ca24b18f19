/** The converters that keep their schemas in a registry. Their code is loaded on first use. */
import {
  type ConfigOf,
  type ConfigProblem,
  type ConverterContext,
  type ConverterPlugin,
  defineConverter,
} from '@ottla/connect';
import type { RegistrySettings } from './converter.ts';

const strategies = { TopicName: 'topic', RecordName: 'record', TopicRecordName: 'topic-record' } as const;

const shared = {
  'schema.registry.url': { type: 'string', doc: "The addresses of the registry. Default: the worker's own." },
  'basic.auth.user.info': {
    type: 'password',
    aliases: ['schema.registry.basic.auth.user.info'],
    doc: 'The login at `schema.registry.url`, as `user:password`.',
  },
  'auto.register.schemas': { type: 'boolean', default: true, doc: 'False: the subject must have the schema already.' },
  'use.latest.version': {
    type: 'boolean',
    default: false,
    doc: 'Writes with the schema that is the latest of the subject at first use. Records then need no schema of their own.',
  },
  'normalize.schemas': { type: 'boolean', default: false, doc: 'Registers and looks up the normalized form.' },
  'subject.name.strategy': {
    type: 'string',
    default: 'TopicNameStrategy',
    aliases: ['key.subject.name.strategy', 'value.subject.name.strategy'],
    doc: "TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy, with or without Confluent's package. With RecordNameStrategy, records such as `a-b` and `a_b` have one subject, which is refused. Protobuf notices that only while one task meets both.",
  },
} as const;

const strategyOf = (text: string): RegistrySettings['subjectStrategy'] | undefined =>
  Object.entries(strategies).find(([name]) => text.split('.').at(-1) === `${name}Strategy`)?.[1];

const common = {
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
    settings: shared,
    validate,
    create: async (config, context) =>
      (await import('./converter.ts')).registryConverter({ type: 'AVRO' }, settingsOf(config), context),
  }),
  defineConverter({
    ...common,
    name: 'protobuf',
    doc: 'Protobuf, with the schema in a registry. The fields of a value keep the numbers that its subject has for them.',
    classNames: ['io.confluent.connect.protobuf.ProtobufConverter'],
    settings: shared,
    validate,
    create: async (config, context) =>
      (await import('./converter.ts')).registryConverter({ type: 'PROTOBUF' }, settingsOf(config), context),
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
        doc: 'JSON has no `NaN` and no infinite numbers. With `string`, they are written as text, and the schema allows that for each floating-point field.',
      },
      'object.additional.properties': {
        type: 'boolean',
        default: false,
        doc: 'Whether objects are open. A new field is a compatible change only of a closed object.',
      },
    },
    validate: (config) => validate(config),
    check: async (config, context) => {
      const message = 'Writing a NaN or an infinite number will fail, unless nonfinite.format is string.';
      const foretells = !context.isKey && config['nonfinite.format'] === 'refuse';
      return [...(await common.check(config, context)), ...(foretells ? [{ level: 'ok', message } as const] : [])];
    },
    fixed: { ...common.fixed, 'replace.null.with.default': ['false'] },
    create: async (config, context) => {
      const options = {
        isNumeric: config['decimal.format'] === 'numeric',
        hasNonFinite: config['nonfinite.format'] === 'string',
        isOpen: config['object.additional.properties'],
      };
      return (await import('./converter.ts')).registryConverter(
        { type: 'JSON', ...options },
        settingsOf(config),
        context,
      );
    },
  }),
];
