/** The SCRAM mechanisms, with Kafka's numbers. */
export const ScramMechanism = { sha256: 1, sha512: 2 } as const;
export type ScramMechanism = (typeof ScramMechanism)[keyof typeof ScramMechanism];

/** The length of the keys of each mechanism, in bytes. */
export const scramKeyBytes: Readonly<Record<ScramMechanism, number>> = { 1: 32, 2: 64 };

/**
 * The data with which a server verifies a password (RFC 5802). The password cannot be read from it. The metadata never
 * contains the password or the salted password.
 */
export interface ScramCredential {
  readonly user: string;
  readonly mechanism: ScramMechanism;
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  /** Random, and the same from the creation of the user to its deletion. Absent in records of earlier versions. */
  readonly userId?: string;
  /** The user's credentials for both mechanisms were derived from one password. This one is deleted when the other one changes. */
  readonly isPaired?: true;
}

/** The key of a credential in the image. Only credentials with the same user and mechanism have the same key. */
export function credentialKey({ user, mechanism }: Pick<ScramCredential, 'user' | 'mechanism'>): string {
  return `${mechanism}:${user}`;
}

/** The user that a node can create at its start. */
export const firstUser = 'admin';
