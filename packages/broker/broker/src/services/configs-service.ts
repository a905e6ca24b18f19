import {
  type BrokerId,
  ErrorCode,
  formatSetting,
  outcome,
  type ProtocolOutcome,
  type ResolvedSettings,
  type SettingDeclaration,
  success,
} from '@ottla/base';
import {
  allBrokers,
  brokerConfigsByName,
  type ConfigOperation,
  ConfigResourceType,
  ConfigSource,
  configOf,
  type EffectiveConfig,
  effectiveBrokerConfig,
  effectiveConfigOf,
  effectiveGroupConfig,
  groupConfigsByName,
  groupNameProblem,
  type MetadataAccess,
  type NamedResource,
  type NodeDefaults,
  resourceOfKey,
  topicByName,
  topicNameProblem,
} from '@ottla/metadata-core';
import type { Admission } from '../admission/admission.ts';
import { type Caller, clusterResource, type Operation } from '../admission/principal.ts';
import { submit } from './submit.ts';

/** The collaborators of the service. */
export interface ConfigsContext {
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly admission: Admission;
  readonly defaults: NodeDefaults;
  readonly settings: ResolvedSettings;
}

/** An effective config. */
export interface ConfigDescription {
  readonly name: string;
  /** Undefined for secrets. */
  readonly value: string | undefined;
  readonly source: ConfigSource;
  readonly readOnly: boolean;
  readonly sensitive: boolean;
  readonly declaration: SettingDeclaration;
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | undefined;
    readonly source: ConfigSource;
  }[];
}

/** The configs of one resource, or the error. */
export interface DescribedResource extends NamedResource {
  readonly outcome: ProtocolOutcome;
  /** Sorted by name. */
  readonly configs: readonly ConfigDescription[];
}

/** Descriptions by the configs that are set on a topic. Topics with the same ones share the description. */
export type KnownDescriptions = Map<string, readonly ConfigDescription[]>;

/** The result of changes to one resource. */
export interface AlteredResource extends NamedResource {
  readonly outcome: ProtocolOutcome;
}

/** Describes and changes the configs of topics, brokers and consumer groups. */
export class ConfigsService {
  readonly #context: ConfigsContext;

  constructor(context: ConfigsContext) {
    this.#context = context;
  }

  /**
   * If `names` is undefined or empty, all configs are returned. The results have the order of the request. A request
   * that is described in parts passes the same `known` each time.
   */
  describe(
    caller: Caller,
    requested: readonly (NamedResource & { readonly names: readonly string[] | undefined })[],
    known: KnownDescriptions = new Map(),
  ): DescribedResource[] {
    return requested.map(({ type, name, names }) => {
      const found = this.#find(caller, { type, name }, known);
      if ('code' in found) return { type, name, outcome: found, configs: [] };
      if (names === undefined || names.length === 0) return { type, name, outcome: success, configs: found };
      const wanted = new Set(names);
      return { type, name, outcome: success, configs: found.filter((config) => wanted.has(config.name)) };
    });
  }

  /**
   * The effective configs of a topic that is created with `configs`. Empty if the caller is not authorized to read
   * them.
   */
  ofNewTopic(caller: Caller, topic: string, configs: ReadonlyMap<string, string | null>): ConfigDescription[] {
    if (!this.#may(caller, 'describeConfigs', { type: ConfigResourceType.topic, name: topic })) return [];
    const own = new Map([...configs].flatMap(([name, value]) => (value === null ? [] : [[name, value.trim()]])));
    const { metadata, defaults } = this.#context;
    const effective = effectiveConfigOf(metadata.image(), own, defaults);
    return sorted([...effective.values()].map(describeEffective));
  }

  /**
   * All resources with configs: the brokers, the topics, then the groups that have any. Returns only an outcome if the caller is not authorized.
   */
  resources(caller: Caller): readonly NamedResource[] | ProtocolOutcome {
    const { admission, metadata } = this.#context;
    if (!admission.authorize(caller, 'describeConfigs', clusterResource))
      return outcome(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    const { brokers, topics, configs } = metadata.image();
    return [
      ...[...brokers.values()].map(({ id }) => ({ type: ConfigResourceType.broker, name: String(id) })),
      ...[...topics.values()].map(({ name }) => ({ type: ConfigResourceType.topic, name })),
      ...[...configs.keys()].map(resourceOfKey).filter(({ type }) => type === ConfigResourceType.group),
    ];
  }

  /** Changes single configs. */
  async alter(
    caller: Caller,
    request: {
      readonly resources: readonly (NamedResource & { readonly changes: readonly ConfigOperation[] })[];
      readonly validateOnly: boolean;
    },
  ): Promise<readonly AlteredResource[]> {
    const allowed = request.resources.filter((resource) => this.#may(caller, 'alterConfigs', resource));
    const { validateOnly } = request;
    const result = await submit(this.#context.metadata, {
      kind: 'incrementalAlterConfigs',
      resources: allowed,
      validateOnly,
    });
    return merged(request.resources, allowed, result.ok ? result.reply.resources : result.outcome);
  }

  /** Replaces all configs that are set on the resources. */
  async replace(
    caller: Caller,
    request: {
      readonly resources: readonly (NamedResource & { readonly configs: ReadonlyMap<string, string | null> })[];
      readonly validateOnly: boolean;
    },
  ): Promise<readonly AlteredResource[]> {
    const allowed = request.resources.filter((resource) => this.#may(caller, 'alterConfigs', resource));
    const { validateOnly } = request;
    const result = await submit(this.#context.metadata, { kind: 'alterConfigs', resources: allowed, validateOnly });
    return merged(request.resources, allowed, result.ok ? result.reply.resources : result.outcome);
  }

  #find(
    caller: Caller,
    { type, name }: NamedResource,
    known: KnownDescriptions,
  ): readonly ConfigDescription[] | ProtocolOutcome {
    if (!this.#may(caller, 'describeConfigs', { type, name }))
      return outcome(denials.get(type) ?? ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    if (type === ConfigResourceType.group) return groupNameProblem(name) ?? this.#groupConfigs(name);
    if (type === ConfigResourceType.topic) return this.#topicConfigs(name, known);
    if (type === ConfigResourceType.broker) {
      const configs = this.#brokerConfigs(name);
      return 'code' in configs ? configs : sorted(configs);
    }
    return outcome(
      ErrorCode.INVALID_REQUEST,
      `Resources of type ${type} have no configs; name a topic (2), a broker (4) or a group (32).`,
    );
  }

  #topicConfigs(name: string, known: KnownDescriptions): readonly ConfigDescription[] | ProtocolOutcome {
    const image = this.#context.metadata.image();
    const problem = topicNameProblem(name);
    if (problem !== undefined) return outcome(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
    if (topicByName(image, name) === undefined) return outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const own = configOf(image, { type: ConfigResourceType.topic, name });
    const key = JSON.stringify([...own]);
    const description =
      known.get(key) ??
      sorted([...effectiveConfigOf(image, own, this.#context.defaults).values()].map(describeEffective));
    known.set(key, description);
    return description;
  }

  #groupConfigs(name: string): readonly ConfigDescription[] {
    const { metadata, defaults } = this.#context;
    const own = configOf(metadata.image(), { type: ConfigResourceType.group, name });
    return sorted(
      [...groupConfigsByName.values()].map((one) => describeEffective(effectiveGroupConfig(own, defaults, one))),
    );
  }

  #brokerConfigs(name: string): ConfigDescription[] | ProtocolOutcome {
    const image = this.#context.metadata.image();
    if (name === '') return this.#defaultsOfAllBrokers();
    if (name !== String(this.#context.nodeId))
      return outcome(
        ErrorCode.INVALID_REQUEST,
        `Node ${this.#context.nodeId} does not have the configs of broker "${name.slice(0, 20)}"; send the request to that broker.`,
      );
    const dynamic = [...effectiveBrokerConfig(image, this.#context.defaults).values()].map(describeEffective);
    return [...dynamic, ...this.#nodeSettings()];
  }

  /** Only the configs that are set for all brokers, as in Kafka. */
  #defaultsOfAllBrokers(): ConfigDescription[] {
    const { metadata, defaults } = this.#context;
    const set = configOf(metadata.image(), allBrokers);
    return [...effectiveBrokerConfig(metadata.image(), { ...defaults, texts: new Map() }).values()]
      .filter((config) => set.has(config.declaration.name))
      .map(describeEffective);
  }

  /** Settings that are read only at start. */
  #nodeSettings(): ConfigDescription[] {
    return [...this.#context.settings.values.values()]
      .filter(({ declaration }) => !brokerConfigsByName.has(declaration.name))
      .map(({ declaration, value, source }) => {
        const { name, sensitive = false } = declaration;
        const text = sensitive ? undefined : formatSetting(value);
        const fallback = sensitive ? undefined : formatSetting(declaration.default);
        const given = source === undefined ? [] : [{ name, value: text, source: ConfigSource.staticBroker }];
        return {
          name,
          value: text,
          source: source === undefined ? ConfigSource.default : ConfigSource.staticBroker,
          readOnly: true,
          sensitive,
          declaration,
          synonyms: [...given, { name, value: fallback, source: ConfigSource.default }],
        };
      });
  }

  #may(caller: Caller, operation: Operation, resource: NamedResource): boolean {
    const { admission } = this.#context;
    if (resource.type === ConfigResourceType.group)
      return admission.authorize(caller, operation, { kind: 'group', name: resource.name });
    if (resource.type !== ConfigResourceType.topic) return admission.authorize(caller, operation, clusterResource);
    return admission.authorize(caller, operation, { kind: 'topic', name: resource.name });
  }
}

/** The errors for callers who may not read the configs of a resource. Other types belong to the cluster. */
const denials: ReadonlyMap<number, ErrorCode> = new Map<number, ErrorCode>([
  [ConfigResourceType.topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
  [ConfigResourceType.group, ErrorCode.GROUP_AUTHORIZATION_FAILED],
]);

function sorted(configs: ConfigDescription[]): ConfigDescription[] {
  return configs.sort((a, b) => (a.name < b.name ? -1 : 1));
}

function describeEffective(config: EffectiveConfig): ConfigDescription {
  const { declaration, text, source, origins } = config;
  const sensitive = declaration.sensitive === true;
  const synonyms = origins.map((origin) => ({
    name: origin.name,
    value: sensitive ? undefined : origin.text,
    source: origin.source,
  }));
  return {
    name: declaration.name,
    value: sensitive ? undefined : text,
    source,
    readOnly: declaration.applies === 'restart',
    sensitive,
    declaration,
    synonyms,
  };
}

/** Puts the replies in the order of the request, with errors for resources that the caller may not change. */
function merged(
  requested: readonly NamedResource[],
  allowed: readonly NamedResource[],
  replies: readonly AlteredResource[] | ProtocolOutcome,
): AlteredResource[] {
  const outcomes = new Map(
    allowed.map((resource, index) => [resource, 'code' in replies ? replies : (replies[index]?.outcome ?? success)]),
  );
  const denied = outcome(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  return requested.map((resource) => ({
    type: resource.type,
    name: resource.name,
    outcome: outcomes.get(resource) ?? denied,
  }));
}
