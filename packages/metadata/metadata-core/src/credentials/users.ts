/** Questions about users. A user exists while it has a credential. */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import { credentialKey, firstUser, ScramMechanism } from '../state/credential.ts';

export function hasUser(image: MetadataImage, user: string): boolean {
  return Object.values(ScramMechanism).some((mechanism) => image.credentials.has(credentialKey({ user, mechanism })));
}

/** Undefined if there is no such user. */
export function userIdOf(image: MetadataImage, user: string): string | undefined {
  const of = (mechanism: ScramMechanism): string | undefined =>
    image.credentials.get(credentialKey({ user, mechanism }))?.userId;
  return of(ScramMechanism.sha256) ?? of(ScramMechanism.sha512);
}

/** Whether the cluster has never had the user `admin`. */
export function needsFirstUser(image: MetadataImage): boolean {
  return image.cluster.wasFirstUserDeleted !== true && !hasUser(image, firstUser);
}

export function unknownUser(user: string): ProtocolOutcome {
  return outcome(ErrorCode.RESOURCE_NOT_FOUND, `There is no user ${user.slice(0, 100)}; "ottla user list" shows all.`);
}
