/** Makes and checks the credentials of users (RFC 5802). A password and its salted form are never stored. */
import { type HashAlgorithm, type Hashing, type Platform, waitAtMost } from '@ottla/base';
import {
  credentialKey,
  firstUser,
  hasUser,
  type MetadataAccess,
  type ScramCredential,
  ScramMechanism,
  userIdOf,
} from '@ottla/metadata-core';
import { HashQueue } from './hash-queue.ts';
import { newestUsersMsMax, passwordIterations } from './limits.ts';
import type { Principal, SaslMechanism } from './principal.ts';

export const scramMechanisms: readonly ScramMechanism[] = [ScramMechanism.sha256, ScramMechanism.sha512];

const saltBytes = 32;

interface PasswordsParts extends Pick<Platform, 'timers' | 'randomness'> {
  readonly hashing: Hashing;
  readonly metadata: Pick<MetadataAccess, 'image' | 'caughtUp'>;
}

export class Passwords {
  readonly #parts: PasswordsParts;
  readonly #hashes = new HashQueue();
  #catchingUp: Promise<unknown> = Promise.resolve();
  #nextCatchUp: Promise<unknown> | undefined;

  constructor(parts: PasswordsParts) {
    this.#parts = parts;
  }

  stored(user: string, mechanism: ScramMechanism): ScramCredential | undefined {
    return this.#parts.metadata.image().credentials.get(credentialKey({ user, mechanism }));
  }

  exists(user: string): boolean {
    return hasUser(this.#parts.metadata.image(), user);
  }

  /** The principal of a user who has just proved the current password. */
  principalOf(user: string, mechanism: SaslMechanism): Principal {
    return { kind: 'user', name: user, mechanism, userId: this.idOf(user) };
  }

  idOf(user: string): string | undefined {
    return userIdOf(this.#parts.metadata.image(), user);
  }

  /**
   * Waits until this node knows all acknowledged changes, so that a new password works on every node at once. Logins
   * share one request to the metadata leader, and continue after a timeout if there is no leader.
   */
  catchUp(): Promise<unknown> {
    const { metadata, timers } = this.#parts;
    this.#nextCatchUp ??= this.#catchingUp.then(() => {
      this.#nextCatchUp = undefined;
      this.#catchingUp = metadata.caughtUp();
      return this.#catchingUp;
    });
    return waitAtMost(timers, newestUsersMsMax, this.#nextCatchUp);
  }

  /**
   * The stored credential, or a decoy that no password matches. The decoy's salt is the same on all nodes and in each attempt, so a client
   * cannot tell whether the user exists. It is derived from a real user's secret key, so that a client cannot compute it.
   */
  storedOrDecoy(user: string, mechanism: ScramMechanism): ScramCredential {
    const { hashing, metadata } = this.#parts;
    const name = Buffer.from(credentialKey({ user, mechanism }));
    const none = new Uint8Array(0);
    const [anyOne] = metadata.image().credentials.values();
    const secret = (this.stored(firstUser, ScramMechanism.sha256) ?? anyOne)?.serverKey ?? none;
    const salt = hashing.hmac('sha256', secret, name);
    const decoy = { user, mechanism, salt, iterations: passwordIterations, storedKey: none, serverKey: none };
    return this.stored(user, mechanism) ?? decoy;
  }

  /** The credential that the password matches. A failure takes the same hashes whether or not the user exists. */
  async check(
    user: string,
    password: string,
    host: string,
    mechanisms: readonly ScramMechanism[],
  ): Promise<ScramCredential | undefined> {
    for (const mechanism of mechanisms) {
      const credential = this.storedOrDecoy(user, mechanism);
      const { storedKey } = this.keysOf(mechanism, await this.#salted(password, credential, host));
      if (this.isCurrent({ user, mechanism, storedKey })) return credential;
    }
    return undefined;
  }

  /** Whether the user has this key now. The password may have changed while a login was checked. */
  isCurrent({ user, mechanism, storedKey }: Pick<ScramCredential, 'user' | 'mechanism' | 'storedKey'>): boolean {
    const stored = this.stored(user, mechanism);
    return stored !== undefined && this.#parts.hashing.isEqual(stored.storedKey, storedKey);
  }

  /** New credentials for both SCRAM mechanisms. `isPaired` records that they were made from the same password. */
  make(user: string, password: string): Promise<ScramCredential[]> {
    return Promise.all(
      scramMechanisms.map(async (mechanism) => {
        const salt = new Uint8Array(saltBytes);
        this.#parts.randomness.fill(salt);
        const settings = { user, mechanism, salt, iterations: passwordIterations, isPaired: true as const };
        return { ...settings, ...this.keysOf(mechanism, await this.#salted(password, settings, '')) };
      }),
    );
  }

  keysOf(mechanism: ScramMechanism, saltedPassword: Uint8Array): Pick<ScramCredential, 'storedKey' | 'serverKey'> {
    const { hashing } = this.#parts;
    const algorithm = algorithmOf(mechanism);
    return {
      storedKey: hashing.hash(algorithm, hashing.hmac(algorithm, saltedPassword, Buffer.from('Client Key'))),
      serverKey: hashing.hmac(algorithm, saltedPassword, Buffer.from('Server Key')),
    };
  }

  #salted(
    password: string,
    of: Pick<ScramCredential, 'mechanism' | 'salt' | 'iterations'>,
    host: string,
  ): Promise<Uint8Array> {
    const { hashing } = this.#parts;
    return this.#hashes.run(host, () =>
      hashing.derive(algorithmOf(of.mechanism), Buffer.from(password), of.salt, of.iterations),
    );
  }
}

export function algorithmOf(mechanism: ScramMechanism): HashAlgorithm {
  return mechanism === ScramMechanism.sha256 ? 'sha256' : 'sha512';
}
