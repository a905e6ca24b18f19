/** Plans config changes: of single values, or of all values of a resource. */

import {
  type BrokerId,
  ErrorCode,
  formatSetting,
  outcome,
  type ProtocolOutcome,
  parseSetting,
  type SettingDeclaration,
  success,
} from '@ottla/base';
import { balancerConfigProblem } from '../configs/balancer-configs.ts';
import { batchValidationProblem } from '../configs/batch-validation-config.ts';
import { configConflict, configValueProblem, declarationsFor } from '../configs/check-config.ts';
import { groupConfigConflict, groupNameProblem } from '../configs/check-group-config.ts';
import { storageConfigProblem } from '../configs/check-storage.ts';
import { isKeyIndexed, keyIndexConfigProblem, withKeptHistories } from '../configs/key-index-config.ts';
import { schemaConfigProblem } from '../configs/schema-configs.ts';
import { shareConfigProblem } from '../configs/share-configs.ts';
import { voterConfigProblem } from '../configs/voter-configs.ts';
import { levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import { configOf, type MetadataImage } from '../image.ts';
import { configuredGroupsMax, itemsPerCommandMax } from '../limits.ts';
import { eligibilityRecords } from '../partitions/elect.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import {
  type ConfigResource,
  ConfigResourceType,
  configKey,
  type ResourceConfig,
  resourceOfKey,
} from '../state/config-resource.ts';
import { topicNameProblem } from '../state/topic-name.ts';
import { weighConfig } from '../state/weights.ts';
import {
  type AlterConfigs,
  type AlterConfigsReply,
  type ConfigOperation,
  type IncrementalAlterConfigs,
  type NamedResource,
  repeatedResources,
  resourceKey,
} from './commands.ts';

type Values = Map<string, string>;
type NewValues =
  { readonly ok: true; readonly values: Values } | { readonly ok: false; readonly outcome: ProtocolOutcome };

export function planIncrementalAlterConfigs(
  image: MetadataImage,
  command: IncrementalAlterConfigs,
  context: PlanContext,
): Plan<AlterConfigsReply> {
  return planResources(image, command, {
    context,
    malformation: ({ changes }) => malformedChanges(changes),
    apply: (resource, { changes }) => applyChanges(resource.type, configOf(image, resource), changes),
  });
}

export function planAlterConfigs(
  image: MetadataImage,
  command: AlterConfigs,
  context: PlanContext,
): Plan<AlterConfigsReply> {
  return planResources(image, command, {
    context,
    malformation: ({ configs }) => nullValue(configs),
    apply: (resource, { configs }) => replaceAll(resource.type, configs),
  });
}

/** The values of a resource after a change of either kind; undefined if a value is invalid. */
export function configsAfter(
  type: ConfigResource['type'],
  before: ResourceConfig,
  change: { readonly changes: readonly ConfigOperation[] } | { readonly configs: ReadonlyMap<string, string | null> },
): ResourceConfig | undefined {
  const problem = 'changes' in change ? malformedChanges(change.changes) : nullValue(change.configs);
  if (problem !== undefined) return undefined;
  const newValues = 'changes' in change ? applyChanges(type, before, change.changes) : replaceAll(type, change.configs);
  return newValues.ok ? newValues.values : undefined;
}

interface ResourcesCommand<Item extends NamedResource> {
  readonly resources: readonly Item[];
  readonly validateOnly: boolean;
}

/** The two steps of a change to one resource. */
interface Work<Item extends NamedResource> {
  readonly context: PlanContext;
  /** An error of the request itself, which does not depend on the resource or its configs. */
  readonly malformation: (item: Item) => ProtocolOutcome | undefined;
  readonly apply: (resource: ConfigResource, item: Item) => NewValues;
}

/**
 * Computes and checks the new values of each resource, and returns records for those that pass. A resource that the request contains twice
 * is not changed. One with several errors gets the first in Kafka's order: a malformed request, an invalid name, an invalid value, a
 * missing topic.
 */
function planResources<Item extends NamedResource>(
  image: MetadataImage,
  command: ResourcesCommand<Item>,
  work: Work<Item>,
): Plan<AlterConfigsReply> {
  const records: MetadataRecord[] = [];
  const repeated = repeatedResources(command.resources);
  const groupProblem = groupChecker(image, work.context);
  const budget = new HeapBudget(image, work.context);
  const resources = command.resources.map((item, index) => {
    const { type, name } = item;
    const refusal = refusedUnread(item, index, repeated) ?? work.malformation(item);
    if (refusal !== undefined) return { type, name, outcome: refusal };
    const named = knownResource(item);
    if (!named.ok) return { type, name, outcome: named.outcome };
    const newValues = withIndexDefaults(work.apply(named.resource, item), configOf(image, named.resource));
    const conflict = newValues.ok
      ? (configConflict(named.resource.type, newValues.values) ??
        balancerConfigProblem(image, named.resource, newValues.values) ??
        voterConfigProblem(image, named.resource, newValues.values) ??
        batchValidationProblem(image, newValues.values) ??
        keyIndexConfigProblem(image, newValues.values) ??
        schemaConfigProblem(image, newValues.values) ??
        storageConfigProblem(image, named.resource, newValues.values, work.context.node) ??
        shareConfigProblem(image, newValues.values))
      : newValues.outcome;
    const isGroup = newValues.ok && type === ConfigResourceType.group;
    const problem =
      conflict ??
      (isGroup ? groupProblem(named.resource, newValues.values) : missingResourceProblem(image, named.resource));
    if (problem !== undefined) return { type, name, outcome: problem };
    const heapRefusal = newValues.ok
      ? budget.take('configs', growthBytes(image, named.resource, newValues.values))
      : undefined;
    if (heapRefusal !== undefined) return { type, name, outcome: heapRefusal };
    if (newValues.ok && !command.validateOnly) records.push(...changes(image, named.resource, newValues.values));
    return { type, name, outcome: success };
  });
  return { records: [...records, ...eligibilityRecords(image, records, work.context)], reply: { resources } };
}

/** If this change turns on a topic's index by key, its unset retention limits become -1, as for a topic that is created with the index. */
function withIndexDefaults(newValues: NewValues, before: ResourceConfig): NewValues {
  return newValues.ok && !isKeyIndexed(before)
    ? { ok: true, values: new Map(withKeptHistories(newValues.values)) }
    : newValues;
}

function growthBytes(image: MetadataImage, resource: ConfigResource, values: Values): number {
  const key = configKey(resource);
  return weighConfig(key, values) - weighConfig(key, configOf(image, resource));
}

/** Returns a check of the new values of a group. It counts the groups that get their first config in this command. */
function groupChecker(
  image: MetadataImage,
  { node }: PlanContext,
): (group: ConfigResource, values: Values) => ProtocolOutcome | undefined {
  let count: number | undefined;
  return (group, values) => {
    const problem = levelProblem(image, 'groupConfigs') ?? groupConfigConflict(values, node);
    if (problem !== undefined || values.size === 0 || configOf(image, group).size > 0) return problem;
    count ??= [...image.configs.keys()].filter((key) => resourceOfKey(key).type === ConfigResourceType.group).length;
    count += 1;
    if (count <= configuredGroupsMax) return undefined;
    const sentence = `At most ${configuredGroupsMax} groups can have configs; delete those of unused groups. "ottla queue delete --leftovers" finds those of deleted queues.`;
    return outcome(ErrorCode.POLICY_VIOLATION, sentence);
  };
}

type Named =
  { readonly ok: true; readonly resource: ConfigResource } | { readonly ok: false; readonly outcome: ProtocolOutcome };

/** The reason to refuse a resource before its configs are read, for example because the request contains it twice. */
function refusedUnread(
  resource: NamedResource,
  index: number,
  repeated: ReadonlySet<string>,
): ProtocolOutcome | undefined {
  if (index >= itemsPerCommandMax)
    return outcome(ErrorCode.POLICY_VIOLATION, `One request changes at most ${itemsPerCommandMax} resources.`);
  if (!repeated.has(resourceKey(resource))) return undefined;
  return outcome(ErrorCode.INVALID_REQUEST, 'The request names this resource more than once. Nothing was changed.');
}

function knownResource({ type, name }: NamedResource): Named {
  const refused = (code: ErrorCode, sentence: string): Named => ({ ok: false, outcome: outcome(code, sentence) });
  if (type === ConfigResourceType.topic) {
    if (name === '')
      return refused(ErrorCode.INVALID_REQUEST, 'Configs cannot be set for all topics at once; name a topic.');
    const problem = topicNameProblem(name);
    if (problem !== undefined) return refused(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
    return { ok: true, resource: { type: ConfigResourceType.topic, name } };
  }
  if (type === ConfigResourceType.group) {
    const problem = groupNameProblem(name);
    return problem === undefined ? { ok: true, resource: { type, name } } : { ok: false, outcome: problem };
  }
  if (type !== ConfigResourceType.broker)
    return refused(ErrorCode.INVALID_REQUEST, `Resources of type ${type} have no configs that can be changed here.`);
  const canonical = name === '' || (/^(0|[1-9]\d{0,9})$/.test(name) && Number(name) < 2 ** 31);
  if (!canonical)
    return refused(ErrorCode.INVALID_REQUEST, 'A broker is named by its id; an empty name means all brokers.');
  return { ok: true, resource: { type: ConfigResourceType.broker, name } };
}

/** The reason to refuse a resource that does not exist. */
function missingResourceProblem(image: MetadataImage, { type, name }: ConfigResource): ProtocolOutcome | undefined {
  if (type === ConfigResourceType.topic) {
    if (image.topicIds.has(name)) return undefined;
    return outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${name}.`);
  }
  if (name === '' || image.brokers.has(Number(name) as BrokerId)) return undefined;
  return outcome(ErrorCode.INVALID_REQUEST, `There is no broker ${name}.`);
}

function nullValue(configs: ReadonlyMap<string, string | null>): ProtocolOutcome | undefined {
  const empty = [...configs].find(([, value]) => value === null);
  return empty === undefined ? undefined : withoutValue(empty[0]);
}

/** Replaces all values, as Kafka's older request does. */
function replaceAll(type: ConfigResourceType, configs: ReadonlyMap<string, string | null>): NewValues {
  const values: Values = new Map();
  for (const [name, value] of configs) {
    const problem = configValueProblem(type, name, value);
    if (problem !== undefined) return { ok: false, outcome: problem };
    if (value !== null) values.set(name, value.trim());
  }
  return { ok: true, values };
}

function applyChanges(
  type: ConfigResourceType,
  before: ResourceConfig,
  operations: readonly ConfigOperation[],
): NewValues {
  const values: Values = new Map(before);
  for (const operation of operations) {
    const problem = applyOne(type, values, operation);
    if (problem !== undefined) return { ok: false, outcome: problem };
  }
  return { ok: true, values };
}

function malformedChanges(operations: readonly ConfigOperation[]): ProtocolOutcome | undefined {
  const seen = new Set<string>();
  for (const { name } of operations) {
    if (seen.has(name))
      return outcome(ErrorCode.INVALID_REQUEST, `The request changes ${name.slice(0, 100)} more than once.`);
    seen.add(name);
  }
  const empty = operations.find(({ operation, value }) => operation !== 'delete' && value === undefined);
  return empty === undefined ? undefined : withoutValue(empty.name);
}

function applyOne(type: ConfigResourceType, values: Values, change: ConfigOperation): ProtocolOutcome | undefined {
  const { name, operation, value } = change;
  // Tools delete every config that they know, including configs that are unknown here.
  if (operation === 'delete') {
    values.delete(name);
    return undefined;
  }
  const declaration = declarationsFor(type).get(name);
  if (operation === 'set' || declaration === undefined || value === undefined) {
    const problem = configValueProblem(type, name, value);
    if (problem === undefined && value !== undefined) values.set(name, value.trim());
    return problem;
  }
  if (declaration.kind !== 'list')
    return outcome(ErrorCode.INVALID_CONFIG, `${name} is not a list, so nothing can be appended or subtracted.`);
  const text = changedList(declaration, values.get(name), change);
  const problem = configValueProblem(type, name, text);
  if (problem === undefined) values.set(name, text);
  return problem;
}

function withoutValue(name: string): ProtocolOutcome {
  return outcome(ErrorCode.INVALID_REQUEST, `${name.slice(0, 100)} has no value; set one, or delete the config.`);
}

/** The list after `append` or `subtract`. It starts from the default if no value is set. */
function changedList(declaration: SettingDeclaration, present: string | undefined, change: ConfigOperation): string {
  const parsed = parseSetting(declaration, present ?? formatSetting(declaration.default));
  const before = parsed.ok && typeof parsed.value === 'object' ? parsed.value : [];
  const items = (change.value ?? '').split(',').map((item) => item.trim());
  const after =
    change.operation === 'append'
      ? [...new Set([...before, ...items])]
      : before.filter((item) => !items.includes(item));
  return after.join(',');
}

function changes(image: MetadataImage, resource: ConfigResource, values: Values): MetadataRecord[] {
  const before = configOf(image, resource);
  const records: MetadataRecord[] = [];
  for (const name of before.keys())
    if (!values.has(name)) records.push({ kind: 'configSet', resource, name, value: undefined });
  for (const [name, value] of values)
    if (before.get(name) !== value) records.push({ kind: 'configSet', resource, name, value });
  return records;
}
