/**
 * The entity of a quota: a user, a client id, or both. An undefined part matches every client. Null is the default for
 * clients without a quota of their own.
 */
export interface QuotaEntity {
  readonly user: QuotaPart;
  readonly clientId: QuotaPart;
}

export type QuotaPart = string | null | undefined;

/** The quotas that are set for an entity, in the order of their names. Never empty in an image. */
export interface ClientQuota {
  readonly entity: QuotaEntity;
  readonly limits: ReadonlyMap<string, number>;
}

/** The key of an entity in the image. Equal entities have equal keys. */
export function quotaKey({ user, clientId }: QuotaEntity): string {
  return JSON.stringify([user === undefined ? 0 : user, clientId === undefined ? 0 : clientId]);
}
