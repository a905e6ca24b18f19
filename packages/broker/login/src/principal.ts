import type { NamedListener, ProtocolOutcome } from '@ottla/base';
import type { AclOperation, AclResourceType } from '@ottla/metadata-core';

export type SaslMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER';

/** The user of a connection or call. */
export interface Principal {
  readonly kind: 'anonymous' | 'user';
  readonly name: string;
  /** A certificate's subject as version 0.3 spelled it, if that differs. ACLs, super users, quotas and sessions match either name. */
  readonly formerName?: string | undefined;
  /** The groups in the user's token, with the prefix of its issuer. Undefined if no claim is configured for them. */
  readonly groups?: readonly string[] | undefined;
  /** How the user has logged in. Basic counts as PLAIN, and Bearer as OAUTHBEARER. */
  readonly mechanism?: SaslMechanism | 'certificate' | undefined;
  /** The id of a user with a password. A later user of the same name has another one. */
  readonly userId?: string | undefined;
  /** When the user's token expires, in milliseconds since the epoch. */
  readonly expiresAtMs?: number | undefined;
}

/** The user of connections without authentication. */
export const anonymous: Principal = { kind: 'anonymous', name: 'ANONYMOUS' };

/** The client of a request, through any listener. */
export interface Caller {
  readonly principal: Principal;
  /** The name that the client gives itself, for logs. It is not verified. */
  readonly clientId: string | undefined;
  /** The remote address, without the port. */
  readonly host: string;
  readonly listener: 'kafka' | 'grpc' | 'http' | 'internal';
  /** The listener that received the request. Undefined if it has no name. */
  readonly through?: NamedListener | undefined;
  /** Set for gRPC streams, which can outlast a right. */
  readonly openCall?: OpenCall | undefined;
}

/** Returns the refusal if the caller has lost a right. */
export type RightCheck = () => ProtocolOutcome | undefined;

/** A call that ends when one of its checks fails. `OpenCalls.recheck` runs them. */
export interface OpenCall {
  /** Sets the check with this key. */
  keepWhile(key: string, check: RightCheck): void;
  has(key: string): boolean;
}

/** An operation, with Kafka's names. */
export type Operation = Exclude<keyof typeof AclOperation, 'all'>;

export interface Resource {
  readonly kind: keyof typeof AclResourceType;
  readonly name: string;
}

export const clusterResource: Resource = { kind: 'cluster', name: 'kafka-cluster' };
