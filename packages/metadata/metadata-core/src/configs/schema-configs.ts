/** The topic configs for the validation of records against the schema registry. */
import type { EnumSetting, ProtocolOutcome } from '@ottla/base';
import type { ClusterState } from '../features/cluster.ts';
import { levelProblem } from '../features/levels.ts';

type Validation = EnumSetting<'off' | 'id' | 'full'>;

export const schemaConfigs: {
  readonly keySchemaValidation: Validation;
  readonly valueSchemaValidation: Validation;
  readonly schemaSubjectStrategy: EnumSetting<'topic' | 'topic-record' | 'record'>;
} = {
  keySchemaValidation: validation('key'),
  valueSchemaValidation: validation('value'),
  schemaSubjectStrategy: {
    kind: 'enum',
    name: 'schema.subject.strategy',
    documentation:
      'Which subject a schema must be registered under to pass validation. "topic" accepts TOPIC-key for keys and TOPIC-value for values, where TOPIC is the topic name. "topic-record" accepts TOPIC- followed by the name of a record type. "record" accepts any subject.',
    default: 'topic',
    allowed: ['topic', 'topic-record', 'record'],
    applies: 'dynamic',
  },
};

function validation(part: string): Validation {
  return {
    kind: 'enum',
    name: `${part}.schema.validation`,
    documentation: `How the broker validates each non-null ${part}. With "id", the ${part} must carry the id of a registered schema. With "full", it must also match that schema.`,
    default: 'off',
    allowed: ['off', 'id', 'full'],
    applies: 'dynamic',
  };
}

/** The reason to refuse these configs while a node of an older version could accept invalid records, or undefined. */
export function schemaConfigProblem(
  image: { readonly cluster: ClusterState },
  values: ReadonlyMap<string, string | null>,
): ProtocolOutcome | undefined {
  return Object.values(schemaConfigs).some(({ name }) => values.has(name)) ? levelProblem(image, 'schemas') : undefined;
}
