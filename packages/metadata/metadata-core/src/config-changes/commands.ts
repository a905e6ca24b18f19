import type { ProtocolOutcome } from '@ottla/base';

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

/**
 * Changes single values and keeps the others (KIP-339). Each resource is independent. Its changes are applied together
 * or not at all.
 */
export interface IncrementalAlterConfigs {
  readonly kind: 'incrementalAlterConfigs';
  readonly resources: readonly (NamedResource & { readonly changes: readonly ConfigOperation[] })[];
  readonly validateOnly: boolean;
}

export interface ConfigOperation {
  readonly name: string;
  /** `append` and `subtract` are for lists. */
  readonly operation: 'set' | 'delete' | 'append' | 'subtract';
  /** Undefined only with `delete`. */
  readonly value: string | undefined;
}

/** Replaces all values that are set on a resource (Kafka's older request). */
export interface AlterConfigs {
  readonly kind: 'alterConfigs';
  readonly resources: readonly (NamedResource & { readonly configs: ReadonlyMap<string, string | null> })[];
  readonly validateOnly: boolean;
}

/** The reply to both commands, in the order of the command. */
export interface AlterConfigsReply {
  readonly resources: readonly (NamedResource & { readonly outcome: ProtocolOutcome })[];
}
