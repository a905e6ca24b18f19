import type { ScramCredential, ScramMechanism } from '../state/credential.ts';

/** Sets a credential, or replaces it. */
export interface CredentialSet {
  readonly kind: 'credentialSet';
  readonly credential: ScramCredential;
}

export interface CredentialDeleted {
  readonly kind: 'credentialDeleted';
  readonly user: string;
  readonly mechanism: ScramMechanism;
}
