/** Writes a cluster as a file. Applied to this cluster it changes nothing; applied to an empty one it gives the same objects. */
import type { Acl, Admin, Quota } from '@ottla/admin';
import { printable, printableJson } from '@ottla/base';
import { groupConfigsOf } from '@ottla/queue';
import type { SchemaRegistry, SubjectVersion } from '@ottla/schemas';
import { Document, isScalar, visit } from 'yaml';
import { type Clients, collect, retrying } from './cluster/clients.ts';
import { ignoringStatus, readRegistryConfig } from './cluster/read-registry.ts';
import { namesOf, readConfigs, readTopics } from './cluster/read-state.ts';
import {
  type ConfigOwner,
  configText,
  deadLetterTopicConfigs,
  isTemporary,
  limitText,
  queueTopicConfigs,
  stepsConfig,
} from './configs.ts';
import { type QueueState, type Section, sections, type Values } from './model.ts';
import { aclKey, aclOwner, isInScope, quotaKey, quotaOwner, scheduleName } from './names.ts';
import { scheduleFields } from './schedule-fields.ts';

interface ExportOptions {
  /** Only the objects whose names begin with one of these, and no configs of brokers or of the registry. */
  readonly prefixes?: readonly string[] | undefined;
  /** Default: all. */
  readonly sections?: readonly Section[] | undefined;
}

/** Whether the object with this name is exported. The empty name stands for the cluster itself. */
type Filter = (name: string) => boolean;

/** Resolves with the content of the file. Objects are sorted, so two exports can be compared line by line. */
export async function exportCluster(
  clients: Clients,
  options: ExportOptions = {},
): Promise<Partial<Record<Section, object>>> {
  const { admin, registry } = clients;
  const includes: Filter = (name) => isInScope(options.prefixes ?? ['*'], name);
  // The node catches up with the metadata leader before it lists schedules.
  const schedules = await retrying(clients, () => admin.schedules.list());
  const queues = await retrying(clients, () => admin.queues.list());
  const readers: Record<Section, () => object | Promise<object>> = {
    brokers: () => (includes('') ? exportBrokers(admin) : {}),
    topics: () => exportTopics(admin, queues, includes),
    groups: () => exportGroups(admin, queues, includes),
    queues: () =>
      exportQueues(
        admin,
        queues.filter(({ group }) => includes(group)),
      ),
    schedules: () =>
      sorted(schedules, scheduleName)
        .filter(({ topic }) => includes(topic))
        .map((one) => ({ topic: one.topic, name: one.name, ...scheduleFields(one) })),
    registry: async () => (includes('') ? readRegistryConfig(await registry()) : {}),
    schemas: async () => exportSchemas(await registry(), includes),
    quotas: async () =>
      sorted(await admin.listQuotas(), quotaKey)
        .filter((quota) => includes(quotaOwner(quota)))
        .map(quotaEntry),
    acls: async () => aclEntries((await admin.acls.list()).filter((acl) => includes(aclOwner(acl)))),
  };
  const content: Partial<Record<Section, object>> = {};
  for (const section of sections.filter((name) => options.sections?.includes(name) ?? true)) {
    const entries = await retrying(clients, async () => readers[section]());
    if (Object.keys(entries).length > 0) content[section] = entries;
  }
  return content;
}

/** Control characters are escaped, so the text is safe for a terminal and still means the same. */
export function yamlOf(content: object): string {
  const document = new Document(content, { aliasDuplicateObjects: false });
  visit(document, {
    Seq: (_, node) => {
      node.flow = node.items.every(isScalar);
    },
    Scalar: (_, node) => {
      const text = String(node.value).replaceAll('\n', '');
      if (printable(text) !== text || /^(?![!-~])|^<<$/.test(text)) node.type = 'QUOTE_DOUBLE';
    },
  });
  const text = document.toString({ lineWidth: 0, flowCollectionPadding: false, doubleQuotedAsJSON: true });
  return text.split('\n').map(printableJson).join('\n');
}

async function exportBrokers(admin: Admin): Promise<object> {
  const { nodes } = await admin.describeCluster();
  return exportConfigs(admin, 'broker', ['all', ...nodes.map(({ id }) => String(id))]);
}

async function exportGroups(admin: Admin, queues: readonly QueueState[], includes: Filter): Promise<object> {
  const { groups, incompleteBecause } = await admin.listGroups();
  if (incompleteBecause !== undefined) throw new Error(`the export would lack groups: ${incompleteBecause}; try again`);
  const names = groups
    .map(({ groupId }) => groupId)
    .filter((name) => name !== '' && includes(name) && !queues.some(({ group }) => group === name));
  return exportConfigs(admin, 'group', names);
}

async function exportConfigs(admin: Admin, owner: ConfigOwner, names: readonly string[]): Promise<object> {
  const entries = [...(await readConfigs(admin, owner, names))].map(
    ([name, configs]) => [name, configsEntry(owner, configs)] as const,
  );
  return Object.fromEntries(entries.filter(([, entry]) => 'configs' in entry));
}

async function exportTopics(admin: Admin, queues: readonly QueueState[], includes: Filter): Promise<object> {
  const topics = await readTopics(
    admin,
    namesOf(await admin.listTopics())
      .filter(includes)
      .sort(),
  );
  return mapValues(topics, ({ partitions, replicationFactor, hasDefaultFactor, configs }, name) => {
    const defaults = {
      ...(queues.some(({ topic }) => topic === name) && queueTopicConfigs),
      ...(queues.some(({ deadLetterTopic }) => deadLetterTopic === name) && deadLetterTopicConfigs),
    };
    // The factor 1 of a developer's node must not give the topic a single replica in production.
    const size = hasDefaultFactor === true ? { partitions } : { partitions, replicationFactor };
    return { ...size, ...configsEntry('topic', configs, defaults) };
  });
}

async function exportQueues(admin: Admin, queues: readonly QueueState[]): Promise<object> {
  const groups = await readConfigs(
    admin,
    'group',
    queues.map(({ group }) => group),
  );
  return mapValues(groups, (configs, name) => {
    const topics = queues.filter(({ group }) => group === name).map(({ topic }) => topic);
    return {
      topic: topics.length === 1 ? topics[0] : topics,
      ...configsEntry(
        'group',
        configs,
        groupConfigsOf(name, configs[stepsConfig] === 'true' ? { steps: true } : {}).defaults,
      ),
    };
  });
}

/** `defaults` are those that `apply` gives to a new object. Each that this object lacks is written as null. */
function configsEntry(owner: ConfigOwner, configs: Values, defaults: Values = {}): object {
  const names = Object.keys({ ...defaults, ...configs }).filter((name) => !isTemporary(name));
  if (names.length === 0) return {};
  const values = new Map(names.sort().map((name) => [name, configs[name]]));
  return {
    configs: mapValues(values, (value, name) =>
      value === undefined ? null : scalarOf(configText(owner, name, value)),
    ),
  };
}

/** The latest version of each subject, and the earlier ones that these reference. */
async function exportSchemas(registry: SchemaRegistry, includes: Filter): Promise<object> {
  const names = (await registry.subjects()).filter(includes).sort();
  const subjects = await collect(names, async (name) => [await registry.version(name)]);
  const pending = [...subjects.values()].flat().flatMap(({ references = [] }) => references);
  for (const { subject, version } of pending) {
    const versions = subjects.get(subject);
    if (versions === undefined || versions.some((one) => one.version === version)) continue;
    const found = await registry.version(subject, version).catch(ignoringStatus(404));
    if (found !== undefined) versions.push(found);
    pending.push(...(found?.references ?? []));
  }
  const referenced = new Set(pending.map(({ subject }) => subject));
  const entryOf = ({ subject, version, type, schema, references = [], metadata }: SubjectVersion): object => ({
    ...(referenced.has(subject) && { version }),
    type,
    schema,
    ...(references.length > 0 && { references }),
    ...(metadata !== undefined && { metadata }),
  });
  const configs = await collect(names, (name) => readRegistryConfig(registry, name));
  return mapValues(subjects, (found, name) => {
    const versions = found.sort((left, right) => left.version - right.version).map(entryOf);
    return { ...configs.get(name), ...(versions.length === 1 ? versions[0] : { versions }) };
  });
}

function quotaEntry({ user, clientId, limits }: Quota): object {
  return {
    ...(user === null ? { userDefault: true } : { user }),
    ...(clientId === null ? { clientDefault: true } : { client: clientId }),
    ...mapValues(new Map(sorted([...limits], ([name]) => name)), (value, name) =>
      scalarOf(limitText(name, String(value))),
    ),
  };
}

/** ACLs that differ only in their operation share an entry. */
function aclEntries(acls: readonly Acl[]): object[] {
  const entries = new Map<string, { readonly operations: readonly string[] }>();
  for (const acl of sorted(acls, aclKey)) {
    const key = aclKey({ ...acl, operation: 'all' });
    const entry = {
      principal: acl.principal,
      [acl.resourceType]: acl.resourceType === 'cluster' ? true : acl.resourceName,
      ...(acl.pattern === 'prefixed' && { prefix: true }),
      ...(acl.permission === 'deny' && { deny: true }),
      ...(acl.host !== '*' && { host: acl.host }),
      operations: [...(entries.get(key)?.operations ?? []), acl.operation],
    };
    entries.set(key, entry);
  }
  return [...entries.values()];
}

/** Saves the quotes around numbers and flags. */
function scalarOf(text: string): string | number | boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  return Number.isFinite(Number(text)) && String(Number(text)) === text ? Number(text) : text;
}

function sorted<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  return [...items].sort((left, right) => (keyOf(left) < keyOf(right) ? -1 : 1));
}

function mapValues<Value>(
  map: ReadonlyMap<string, Value>,
  convert: (value: Value, name: string) => unknown,
): Record<string, unknown> {
  return Object.fromEntries([...map].map(([name, value]) => [name, convert(value, name)]));
}
