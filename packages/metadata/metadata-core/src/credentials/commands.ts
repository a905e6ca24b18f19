import type { ProtocolOutcome } from '@ottla/base';

/** Sets and deletes credentials. Each user is independent. The changes of a user are applied together or not at all. */
export interface AlterCredentials {
  readonly kind: 'alterCredentials';
  readonly changes: readonly CredentialChange[];
  /** What each user must be before the changes. `first`: the cluster has never had the user `admin`. */
  readonly condition?: 'new' | 'existing' | 'first' | undefined;
}

/** A change of one credential. The mechanism is Kafka's number, and may be unknown to this version. */
export type CredentialChange =
  | { readonly kind: 'delete'; readonly user: string; readonly mechanism: number }
  | {
      readonly kind: 'set';
      readonly user: string;
      readonly mechanism: number;
      readonly salt: Uint8Array;
      readonly iterations: number;
      readonly storedKey: Uint8Array;
      readonly serverKey: Uint8Array;
      readonly isPaired?: true;
    };

/** The result for each user, in the order in which the command first contains them. */
export interface AlterCredentialsReply {
  readonly users: readonly { readonly user: string; readonly outcome: ProtocolOutcome }[];
}
