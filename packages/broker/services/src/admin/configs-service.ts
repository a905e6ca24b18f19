import { type BrokerId, ErrorCode, type ProtocolOutcome, success } from '@ottla/base';
import { type Caller, clusterResource, type Operation, type Resource } from '@ottla/login';
import {
  allBrokers,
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
  hasCapability,
  type NamedResource,
  resourceOfKey,
  topicByName,
  topicConfigDeclarations,
  topicNameProblem,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { audited } from './audited.ts';
import { type MirroredConfigsContext, withMirrorRefusals } from './mirrored-configs.ts';
import {
  type ConfigDescription,
  type StaticConfigsContext,
  staticConfigRefusal,
  staticConfigs,
} from './static-configs.ts';

export type ConfigsContext = MirroredConfigsContext &
  StaticConfigsContext &
  ServiceContext<'nodeId' | 'admission' | 'defaults'>;

/** The configs of one resource, or the error. */
export interface DescribedResource extends NamedResource {
  readonly outcome: ProtocolOutcome;
  /** Sorted by name. */
  readonly configs: readonly ConfigDescription[];
}

/** A cache of descriptions, by the configs that are set on a topic. Topics with the same configs share one description. */
export type KnownDescriptions = Map<string, readonly ConfigDescription[]>;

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
      if (!found.ok) return { type, name, outcome: found.outcome, configs: [] };
      if (names === undefined || names.length === 0) return { type, name, outcome: success, configs: found.reply };
      const wanted = new Set(names);
      return { type, name, outcome: success, configs: found.reply.filter((config) => wanted.has(config.name)) };
    });
  }

  /** The configs that are set on the topic itself, for its description. A caller without the right gets none, and no refusal is audited. */
  setOnTopic(caller: Caller, name: string): ConfigDescription[] {
    if (!this.#context.admission.permits(caller, 'describeConfigs', { kind: 'topic', name })) return [];
    const [topic] = this.describe(caller, [{ type: ConfigResourceType.topic, name, names: undefined }]);
    return (topic?.configs ?? []).filter(({ source }) => source === ConfigSource.dynamicTopic);
  }

  /**
   * The effective configs of a topic that is created with `configs`. Undefined if the caller is not authorized to read
   * them.
   */
  ofNewTopic(
    caller: Caller,
    topic: string,
    configs: ReadonlyMap<string, string | null>,
  ): ConfigDescription[] | undefined {
    if (!this.#context.admission.permits(caller, 'describeConfigs', { kind: 'topic', name: topic })) return undefined;
    const own = new Map([...configs].flatMap(([name, value]) => (value === null ? [] : [[name, value.trim()]])));
    return this.#effectiveTopicConfigs(own);
  }

  /** All resources with configs: the brokers, the topics, then the groups that have any. */
  resources(caller: Caller): Submitted<readonly NamedResource[]> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'describeConfigs', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    const { brokers, topics, configs } = metadata.image();
    const reply = [
      ...[...brokers.values()].map(({ id }) => ({ type: ConfigResourceType.broker, name: String(id) })),
      ...[...topics.values()].map(({ name }) => ({ type: ConfigResourceType.topic, name })),
      ...[...configs.keys()].map(resourceOfKey).filter(({ type }) => type === ConfigResourceType.group),
    ];
    return { ok: true, reply };
  }

  /** Changes single configs. */
  async alter(
    caller: Caller,
    request: {
      readonly resources: readonly (NamedResource & { readonly changes: readonly ConfigOperation[] })[];
      readonly validateOnly: boolean;
    },
  ): Promise<readonly AlteredResource[]> {
    const denials = request.resources.map((resource) => {
      // Deletions are not checked against static configs: tools delete every config that they know, which is harmless for those.
      const written = resource.changes.filter(({ operation }) => operation !== 'delete').map(({ name }) => name);
      return this.#changeRefusal(caller, resource, written);
    });
    const refusals = await withMirrorRefusals(this.#context, request.resources, denials);
    const allowed = request.resources.filter((_, slot) => refusals[slot] === undefined);
    const { validateOnly } = request;
    const result = await submit(this.#context.metadata, {
      kind: 'incrementalAlterConfigs',
      resources: allowed,
      validateOnly,
    });
    const altered = merged(request.resources, refusals, result);
    const names = request.resources.map(({ changes }) => changes.map(({ name }) => name));
    if (!validateOnly) this.#audit(caller, 'config.alter', altered, names);
    return altered;
  }

  /** Replaces all configs that are set on the resources. */
  async replace(
    caller: Caller,
    request: {
      readonly resources: readonly (NamedResource & { readonly configs: ReadonlyMap<string, string | null> })[];
      readonly validateOnly: boolean;
    },
  ): Promise<readonly AlteredResource[]> {
    const denials = request.resources.map((resource) =>
      this.#changeRefusal(caller, resource, [...resource.configs.keys()]),
    );
    const refusals = await withMirrorRefusals(this.#context, request.resources, denials);
    const allowed = request.resources.filter((_, slot) => refusals[slot] === undefined);
    const { validateOnly } = request;
    const result = await submit(this.#context.metadata, { kind: 'alterConfigs', resources: allowed, validateOnly });
    const altered = merged(request.resources, refusals, result);
    const names = request.resources.map(({ configs }) => [...configs.keys()]);
    if (!validateOnly) this.#audit(caller, 'config.replace', altered, names);
    return altered;
  }

  /** Logs the names of the configs and not their values, which may be secret. */
  #audit(caller: Caller, action: string, altered: readonly AlteredResource[], names: readonly string[][]): void {
    for (const [slot, resource] of altered.entries()) {
      const fields = {
        resourceType: resourceOf(resource).kind,
        resourceName: resource.name,
        configs: names[slot]?.join(),
      };
      audited(this.#context, caller, { action, outcome: resource.outcome, fields });
    }
  }

  #find(
    caller: Caller,
    { type, name }: NamedResource,
    known: KnownDescriptions,
  ): Submitted<readonly ConfigDescription[]> {
    const refusal = this.#refusal(caller, 'describeConfigs', { type, name });
    if (refusal !== undefined) return failure(refusal);
    if (type === ConfigResourceType.group) {
      const problem = groupNameProblem(name);
      return problem === undefined ? { ok: true, reply: this.#groupConfigs(name) } : failure(problem);
    }
    if (type === ConfigResourceType.topic) return this.#topicConfigs(name, known);
    if (type === ConfigResourceType.broker) return this.#brokerConfigs(caller, name);
    return failure(
      ErrorCode.INVALID_REQUEST,
      `Resources of type ${type} have no configs; name a topic (2), a broker (4) or a group (32).`,
    );
  }

  #topicConfigs(name: string, known: KnownDescriptions): Submitted<readonly ConfigDescription[]> {
    const image = this.#context.metadata.image();
    const problem = topicNameProblem(name);
    if (problem !== undefined) return failure(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
    if (topicByName(image, name) === undefined) return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const own = configOf(image, { type: ConfigResourceType.topic, name });
    const key = JSON.stringify([...own]);
    const description = known.getOrInsertComputed(key, () => this.#effectiveTopicConfigs(own));
    return { ok: true, reply: description };
  }

  /** A topic's effective configs. Those above the cluster's feature level are omitted, as AlterConfigs clients write back all they read. */
  #effectiveTopicConfigs(own: ReadonlyMap<string, string>): ConfigDescription[] {
    const image = this.#context.metadata.image();
    const accepted = new Map(effectiveConfigOf(image, own, this.#context.defaults));
    if (!hasCapability(image, 'retentionPauses')) accepted.delete(topicConfigDeclarations.retentionPaused.name);
    if (!hasCapability(image, 'trustedProducers')) accepted.delete(topicConfigDeclarations.batchValidation.name);
    return sorted([...accepted.values()].map(describeEffective));
  }

  #groupConfigs(name: string): readonly ConfigDescription[] {
    const { metadata, defaults } = this.#context;
    const own = configOf(metadata.image(), { type: ConfigResourceType.group, name });
    return sorted(
      [...groupConfigsByName.values()].map((one) => describeEffective(effectiveGroupConfig(own, defaults, one))),
    );
  }

  #brokerConfigs(caller: Caller, name: string): Submitted<readonly ConfigDescription[]> {
    const image = this.#context.metadata.image();
    if (name === '') return { ok: true, reply: sorted(this.#defaultsOfAllBrokers()) };
    if (name !== String(this.#context.nodeId))
      return failure(
        ErrorCode.INVALID_REQUEST,
        `Node ${this.#context.nodeId} does not have the configs of broker "${name.slice(0, 20)}"; send the request to that broker.`,
      );
    const dynamic = [...effectiveBrokerConfig(image, this.#context.defaults).values()].map(describeEffective);
    return { ok: true, reply: sorted([...dynamic, ...staticConfigs(this.#context, caller)]) };
  }

  /** Only the configs that are set for all brokers, as in Kafka. */
  #defaultsOfAllBrokers(): ConfigDescription[] {
    const { metadata, defaults } = this.#context;
    const set = configOf(metadata.image(), allBrokers);
    // No broker has this id, so the value of the responding broker cannot hide the common one.
    const anyBroker = { ...defaults, brokerId: -1 as BrokerId, texts: new Map<string, string>() };
    return [...effectiveBrokerConfig(metadata.image(), anyBroker).values()]
      .filter((config) => set.has(config.declaration.name))
      .map(describeEffective);
  }

  /** The error for a change that the caller may not make, or that only a restart can make. */
  #changeRefusal(caller: Caller, resource: NamedResource, written: readonly string[]): ProtocolOutcome | undefined {
    const refusal = this.#refusal(caller, 'alterConfigs', resource);
    if (refusal !== undefined || resource.type !== ConfigResourceType.broker) return refusal;
    return staticConfigRefusal(this.#context, written);
  }

  #refusal(caller: Caller, operation: Operation, resource: NamedResource): ProtocolOutcome | undefined {
    return this.#context.admission.refusal(caller, operation, resourceOf(resource));
  }
}

/** The resource whose ACLs protect these configs. */
function resourceOf({ type, name }: NamedResource): Resource {
  if (type === ConfigResourceType.group) return { kind: 'group', name };
  return type === ConfigResourceType.topic ? { kind: 'topic', name } : clusterResource;
}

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
  refusals: readonly (ProtocolOutcome | undefined)[],
  result: Submitted<{ readonly resources: readonly AlteredResource[] }>,
): AlteredResource[] {
  const inOrder = result.ok ? result.reply.resources.values() : undefined;
  const next = (): ProtocolOutcome => (result.ok ? (inOrder?.next().value?.outcome ?? success) : result.outcome);
  return requested.map(({ type, name }, slot) => ({ type, name, outcome: refusals[slot] ?? next() }));
}
