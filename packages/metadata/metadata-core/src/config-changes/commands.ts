/**
 * The commands that change configs, with the checks of their shapes. Suppose a topic has `retention.ms` and `cleanup.policy`, and a command
 * sets only `retention.ms`. `IncrementalAlterConfigs` keeps the cleanup policy, and `AlterConfigs` resets it to its default.
 */
import type { ProtocolOutcome } from '@ottla/base';
import { flag, integer, list, map, object, oneOf, orNull, orUndefined, type TypeOf, text, variant } from '../checks.ts';

/** A resource of a request. Its type is Kafka's number, and may be unknown to this version. */
export interface NamedResource {
  readonly type: number;
  readonly name: string;
}

/** The key of a resource in a request. Equal resources have equal keys. */
export function resourceKey({ type, name }: NamedResource): string {
  return `${type}:${name}`;
}

/** The keys of resources that a request contains more than once. These resources are not changed. */
export function repeatedResources(resources: readonly NamedResource[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const key of resources.map(resourceKey)) {
    if (seen.has(key)) repeated.add(key);
    seen.add(key);
  }
  return repeated;
}

export const ConfigOperation = object({
  name: text(),
  /** `append` and `subtract` are for lists. */
  operation: oneOf('set', 'delete', 'append', 'subtract'),
  /** Undefined only with `delete`. */
  value: orUndefined(text()),
});
export type ConfigOperation = TypeOf<typeof ConfigOperation>;

/**
 * Changes single values and keeps the others (KIP-339). Each resource is independent. Its changes are applied together
 * or not at all.
 */
export const IncrementalAlterConfigs = variant('incrementalAlterConfigs', {
  resources: list(object({ type: integer(), name: text(), changes: list(ConfigOperation) })),
  validateOnly: flag(),
});
export type IncrementalAlterConfigs = TypeOf<typeof IncrementalAlterConfigs>;

/** Replaces all values that are set on a resource (Kafka's older request). The protocol allows a null value, but it is rejected. */
export const AlterConfigs = variant('alterConfigs', {
  resources: list(object({ type: integer(), name: text(), configs: map(orNull(text())) })),
  validateOnly: flag(),
});
export type AlterConfigs = TypeOf<typeof AlterConfigs>;

/** The reply to both commands, in the order of the command. */
export interface AlterConfigsReply {
  readonly resources: readonly (NamedResource & { readonly outcome: ProtocolOutcome })[];
}
