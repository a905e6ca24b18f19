/** The configs part of the admin client. */
import {
  errorOfItem,
  InvalidOptionError,
  listArgument,
  objectArgument,
  shown,
  textArgument,
  wordArgument,
} from '@ottla/client-core';
import {
  type adminService as AdminService,
  ConfigOperation,
  ConfigResourceType,
  type ConfigChange as WireChange,
  type ConfigResource as WireResource,
  ConfigSource as WireSource,
} from '@ottla/rpc';
import type { Call } from './call.ts';
import { isNotHere } from './not-here.ts';
import type { ConfigChange, ConfigDescription, ConfigResource, ConfigSource } from './types.ts';

type Methods = Pick<typeof AdminService, 'describeConfigs' | 'alterConfigs'>;

export class ConfigAdmin {
  readonly #call: Call;
  readonly #callOf: (brokerId: string) => Promise<Call>;
  readonly #methods: Methods;

  /** `callOf`: calls one broker. Only it knows its own configs. */
  constructor(call: Call, callOf: (brokerId: string) => Promise<Call>, methods: Methods) {
    this.#call = call;
    this.#callOf = callOf;
    this.#methods = methods;
  }

  async describe(resource: ConfigResource, names: readonly string[]): Promise<readonly ConfigDescription[]> {
    for (const name of listArgument('names', names)) textArgument('the name of a config', name);
    const request = { resources: [{ resource: wireResource(resource), names }] };
    const about = `describe the configs of ${nameOf(resource)}`;
    const call = resource.type === 'broker' && resource.name !== '' ? await this.#callOf(resource.name) : this.#call;
    const { results } = await call(this.#methods.describeConfigs, request, about);
    const [result] = results;
    if (result?.error !== undefined) throw errorOfItem(result.error, about);
    return (result?.configs ?? []).map((config) => ({
      name: config.name,
      value: config.value,
      source: sources.get(config.source) ?? 'unknown',
      readOnly: config.readOnly,
      sensitive: config.sensitive,
      documentation: config.documentation,
    }));
  }

  async alter(resource: ConfigResource, changes: readonly ConfigChange[], validateOnly = false): Promise<void> {
    const wireChanges = listArgument('changes', changes).map(wireChange);
    const request = { resources: [{ resource: wireResource(resource), changes: wireChanges }], validateOnly };
    const about = `alter the configs of ${nameOf(resource)}`;
    const { results } = await this.#call(this.#methods.alterConfigs, request, about, (answer) =>
      isNotHere(answer.results),
    );
    for (const { error } of results) if (error !== undefined) throw errorOfItem(error, about);
  }
}

const sources: ReadonlyMap<WireSource, ConfigSource> = new Map<WireSource, ConfigSource>([
  [WireSource.topic, 'topic'],
  [WireSource.group, 'group'],
  [WireSource.broker, 'broker'],
  [WireSource.cluster, 'cluster'],
  [WireSource.static, 'static'],
  [WireSource.default, 'default'],
]);

function wireResource(resource: ConfigResource): WireResource {
  const { type, name } = objectArgument('resource', resource, 'an object with type and name');
  if (typeof name !== 'string')
    throw new InvalidOptionError(`the name of a resource is ${shown(name)}; it must be text`);
  return { type: ConfigResourceType[wordArgument('the type of a resource', type, ['topic', 'broker', 'group'])], name };
}

function wireChange(change: ConfigChange): WireChange {
  const name = textArgument('the name of a config', objectArgument('a change', change, 'an object').name);
  const operation = wordArgument('operation', change.operation, ['set', 'append', 'subtract', 'delete']);
  const value = change.operation === 'delete' ? '' : configText(name, change.value);
  return { name, operation: ConfigOperation[operation], value };
}

/** The value of a config as text; numbers are converted. Throws an `InvalidOptionError` for other types. */
export function configText(name: string, value: unknown): string {
  if (typeof value === 'string') return value;
  throw new InvalidOptionError(`config ${name} is ${shown(value)}; it must be text, for example '1000'`);
}

function nameOf(resource: ConfigResource): string {
  return resource.name === '' ? `all ${resource.type}s` : `${resource.type} ${resource.name}`;
}
