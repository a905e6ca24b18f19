/**
 * Encrypts the literal secrets of stored configs with the operator's key. Workers up to 0.10.0 without that key have stored a random one in
 * the cluster, and such secrets still open.
 */
import { assert } from '@ottla/base';
import { isUnauthorized } from '@ottla/client-core';
import { ConnectConfigError, type RawConfig } from '@ottla/connect';
import { type Coordination, textOf } from '@ottla/coordination';
import { secretKeyCharsMin } from '../limits.ts';

export interface Sealed {
  /** Who has the key. */
  readonly by: 'workers' | 'cluster';
  /** Base64 of the vector and of the encrypted JSON. */
  readonly text: string;
}

const vectorBytes = 12;

export class Vault {
  readonly #coordination: Coordination;
  readonly #path: string;
  readonly #workerKey: string | undefined;

  constructor(coordination: Coordination, group: string, secretKey: string | undefined) {
    this.#coordination = coordination;
    this.#path = `/connect-keys/${group}`;
    this.#workerKey = secretKey?.trim();
    if (this.#workerKey !== undefined && this.#workerKey.length < secretKeyCharsMin)
      throw new ConnectConfigError(
        `The secret key needs at least ${secretKeyCharsMin} random characters. \`openssl rand -hex 32\` makes one.`,
      );
  }

  get hasKey(): boolean {
    return this.#workerKey !== undefined;
  }

  /** Encrypts a connector's secrets. Requires `hasKey`. */
  async seal(name: string, secrets: RawConfig): Promise<Sealed> {
    assert(this.#workerKey !== undefined, 'secrets are stored only with a key of the workers');
    const iv = crypto.getRandomValues(new Uint8Array(vectorBytes));
    const key = await keyOf(this.#workerKey);
    const bytes = await crypto.subtle.encrypt(cipherOf(name, iv), key, Buffer.from(JSON.stringify(secrets)));
    return { by: 'workers', text: Buffer.concat([iv, new Uint8Array(bytes)]).toString('base64') };
  }

  /** Decrypts a connector's secrets. Undefined if this worker lacks the key that has encrypted them. */
  async open(name: string, sealed: Sealed | undefined): Promise<RawConfig | undefined> {
    if (sealed === undefined) return {};
    const secret = sealed.by === 'workers' ? this.#workerKey : await this.#readClusterKey();
    if (secret === undefined) return undefined;
    const bytes = Buffer.from(sealed.text, 'base64');
    const plain = await crypto.subtle
      .decrypt(cipherOf(name, bytes.subarray(0, vectorBytes)), await keyOf(secret), bytes.subarray(vectorBytes))
      .catch(() => undefined);
    return plain && (JSON.parse(Buffer.from(plain).toString()) as RawConfig);
  }

  /** Like `open`, but throws without the key. */
  async secretsOf(name: string, sealed: Sealed | undefined): Promise<RawConfig> {
    const secrets = await this.open(name, sealed);
    if (secrets !== undefined) return secrets;
    const cause =
      sealed?.by === 'workers'
        ? 'Give all workers the same --secret-key-file, or apply'
        : `The key ${this.#path} was deleted or changed. Apply`;
    throw new ConnectConfigError(`This worker cannot decrypt the secrets of ${name}. ${cause} the config again.`);
  }

  async #readClusterKey(): Promise<string | undefined> {
    const key = await this.#coordination.get(this.#path).catch((cause: unknown) => {
      if (!isUnauthorized(cause)) throw cause;
      // It is the worker's own user that lacks the right, and not the caller.
      throw new ConnectConfigError(
        `An earlier version has stored the key of these secrets in the cluster, so the worker's user needs read on the key ${this.#path}.`,
        { cause },
      );
    });
    return key && textOf(key);
  }
}

/** The name is authenticated, so the secrets of one connector do not open in another. */
function cipherOf(name: string, iv: Uint8Array): { name: string; iv: Uint8Array; additionalData: Uint8Array } {
  return { name: 'AES-GCM', iv, additionalData: Buffer.from(name) };
}

async function keyOf(secret: string): ReturnType<typeof crypto.subtle.importKey> {
  const digest = await crypto.subtle.digest('SHA-256', Buffer.from(secret));
  return crypto.subtle.importKey('raw', digest, 'AES-GCM', false, ['encrypt', 'decrypt']);
}
