import { createHash, createHmac, pbkdf2, timingSafeEqual } from 'node:crypto';
import type { Hashing } from '@ottla/base';

const hashBytes = { sha256: 32, sha512: 64 };

/** The hashes of OpenSSL. `derive` uses the threads that also read and write files. */
export const nodeHashing: Hashing = {
  hash: (algorithm, data) => createHash(algorithm).update(data).digest(),
  hmac: (algorithm, key, data) => createHmac(algorithm, key).update(data).digest(),
  derive: (algorithm, password, salt, iterations) =>
    new Promise((resolve, reject) => {
      pbkdf2(password, salt, iterations, hashBytes[algorithm], algorithm, (error, key) => {
        if (error === null) resolve(key);
        else reject(error);
      });
    }),
  isEqual: (one, other) => one.length === other.length && timingSafeEqual(one, other),
};
