export type HashAlgorithm = 'sha256' | 'sha512';

/** Cryptographic hashes. */
export interface Hashing {
  hash(algorithm: HashAlgorithm, data: Uint8Array): Uint8Array;
  hmac(algorithm: HashAlgorithm, key: Uint8Array, data: Uint8Array): Uint8Array;
  /** PBKDF2, with a result as long as the hash. It is slow on purpose, and runs outside of the event loop. */
  derive(algorithm: HashAlgorithm, password: Uint8Array, salt: Uint8Array, iterations: number): Promise<Uint8Array>;
  /** Whether the bytes are equal. The time does not depend on where they differ. */
  isEqual(one: Uint8Array, other: Uint8Array): boolean;
}
