/**
 * Converts configs of topics, brokers and groups from user input. A cluster stores the text of a config and returns it to
 * Kafka's tools, which accept only plain numbers and exact names. So `7d` becomes `604800000`, and `DELETE` becomes
 * `delete`.
 */
import { formatSetting, parseSetting, parseTypedSetting } from '@ottla/base';
import {
  brokerConfigsByName,
  ConfigResourceType,
  groupConfigsByName,
  topicConfigsByName,
  unknownConfigAdvice,
} from '@ottla/metadata-core';
import { settingNames } from './resolve.ts';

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

/** Undefined if there is such a config, otherwise a sentence with a similar name. */
export function configNameProblem(type: keyof typeof ConfigResourceType, name: string): string | undefined {
  if (declarationsOf(type).has(name)) return undefined;
  if (type === 'broker' && settingNames.has(name))
    return `${name} is read only when a node starts; set it with --set or in the settings file, and restart the node`;
  const advice = unknownConfigAdvice(ConfigResourceType[type], name);
  return `there is no ${type} config "${name.slice(0, 100)}". ${advice}`;
}

function declarationsOf(type: keyof typeof ConfigResourceType): typeof topicConfigsByName {
  return { topic: topicConfigsByName, broker: brokerConfigsByName, group: groupConfigsByName }[type];
}
