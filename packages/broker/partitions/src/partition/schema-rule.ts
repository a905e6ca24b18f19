import type { TopicConfig } from '@ottla/metadata-core';

/** The validation that a topic demands. */
export interface SchemaRule {
  readonly topic: string;
  readonly key: TopicConfig['keySchemaValidation'];
  readonly value: TopicConfig['valueSchemaValidation'];
  readonly strategy: TopicConfig['schemaSubjectStrategy'];
}

/** Undefined for a topic without validation. */
export function schemaRuleOf(topic: string, config: TopicConfig): SchemaRule | undefined {
  const { keySchemaValidation: key, valueSchemaValidation: value, schemaSubjectStrategy: strategy } = config;
  return key === 'off' && value === 'off' ? undefined : { topic, key, value, strategy };
}
