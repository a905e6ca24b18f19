/** The types of resources that have configs, with Kafka's numbers. */
export const ConfigResourceType = { topic: 2, broker: 4, group: 32 } as const;
export type ConfigResourceType = (typeof ConfigResourceType)[keyof typeof ConfigResourceType];

/** A topic or a consumer group by its name, a broker by its id as text, or all brokers (type broker with an empty name). */
export interface ConfigResource {
  readonly type: ConfigResourceType;
  readonly name: string;
}

/** The values set on a resource, by config name, in order of the names. Never empty in an image. */
export type ResourceConfig = ReadonlyMap<string, string>;

/** The resource for configs of all brokers. */
export const allBrokers: ConfigResource = Object.freeze({ type: ConfigResourceType.broker, name: '' });

/** The key of a resource in the image. */
export function configKey(resource: ConfigResource): string {
  return `${resource.type}:${resource.name}`;
}

/** The inverse of `configKey`. */
export function resourceOfKey(key: string): ConfigResource {
  const colon = key.indexOf(':');
  return { type: Number(key.slice(0, colon)) as ConfigResourceType, name: key.slice(colon + 1) };
}
