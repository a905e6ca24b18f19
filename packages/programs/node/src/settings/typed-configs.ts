/**
 * Converts configs of topics, brokers and groups from user input. A cluster stores the text of a config and returns it to
 * Kafka's tools, which accept only plain numbers and exact names. So `7d` becomes `604800000`, and `DELETE` becomes
 * `delete`.
 */
import { formatSetting, parseSetting, parseTypedSetting } from '@ottla/base';
import {
  brokerConfigsByName,
  type ConfigResourceType,
  groupConfigsByName,
  topicConfigsByName,
} from '@ottla/metadata-core';

/**
 * Returns the text to send. Unknown or invalid input is not changed, so that the server refuses it by its own rules.
 */
export function typedConfig(type: keyof typeof ConfigResourceType, name: string, text: string): string {
  const declaration = declarationsOf(type).get(name);
  if (declaration === undefined) return text;
  const parsed = parseTypedSetting(declaration, text);
  return parsed.ok ? formatSetting(parsed.value) : text;
}

/**
 * Returns the fault in the text of a duration or size, with the accepted formats. The server's
 * own message mentions only plain numbers. Undefined for all other faults, which the server describes.
 */
export function typedConfigProblem(
  type: keyof typeof ConfigResourceType,
  name: string,
  text: string,
): string | undefined {
  const declaration = declarationsOf(type).get(name);
  if (declaration === undefined) return undefined;
  const [plain, typed] = [parseSetting(declaration, text), parseTypedSetting(declaration, text)];
  if (plain.ok || typed.ok || typed.problem.sentence === plain.problem.sentence) return undefined;
  return typed.problem.sentence;
}

export function declarationsOf(type: keyof typeof ConfigResourceType): typeof topicConfigsByName {
  return { topic: topicConfigsByName, broker: brokerConfigsByName, group: groupConfigsByName }[type];
}
