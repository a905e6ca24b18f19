import type { NamedListener } from '@ottla/base';
import type { AclOperation, AclResourceType } from '@ottla/metadata-core';

/** The user of a connection: `anonymous` until the client has authenticated. */
export interface Principal {
  readonly kind: 'anonymous' | 'user';
  readonly name: string;
}

/** The user of connections without authentication. */
export const anonymous: Principal = { kind: 'anonymous', name: 'ANONYMOUS' };

/** The client of a request, through any listener. */
export interface Caller {
  readonly principal: Principal;
  /** The name that the client gives itself, for logs. It is not verified. */
  readonly clientId: string | undefined;
  /** Remote address. */
  readonly host: string;
  readonly listener: 'kafka' | 'grpc' | 'internal';
  /** The listener that received the request. Undefined if it has no name. */
  readonly through?: NamedListener | undefined;
}

/** An operation, with Kafka's names. */
export type Operation = Exclude<keyof typeof AclOperation, 'all'>;

/** The object of an operation. */
export interface Resource {
  readonly kind: keyof typeof AclResourceType;
  readonly name: string;
}

/** The cluster as a resource. */
export const clusterResource: Resource = { kind: 'cluster', name: 'kafka-cluster' };
