/** TLS, encryption and token providers for the connections of mirrors, and to the other site of a pair. */
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { pathToFileURL } from 'node:url';
import { messageOf, settingValue, type TlsClient } from '@ottla/base';
import { SourceError, type SourceSecurity, type SourceTls, type TokenProvider } from '@ottla/kafka-source';
import { createTlsClient, materialOf, nodeHashing, type Pem } from '@ottla/platform-node';
import { mirrorSettings } from '../settings/mirror-settings.ts';
import type { NodeSettings } from '../settings/node-settings.ts';

const algorithm = 'aes-256-gcm';
const authTagLength = 16;

/** The protocols that a handshake offers, and the option that its error names. */
const handshakes = {
  link: { protocols: [], trustOption: "ssl.truststore.location of the mirror's client properties" },
  pair: { protocols: ['h2'], trustOption: 'tls-ca-file in the profile of that site, for "ottla standby pair"' },
};
type Purpose = 'link' | 'pair';

export function sourceSecurity(
  { resolved }: Pick<NodeSettings, 'resolved'>,
  purpose: Purpose = 'link',
): SourceSecurity {
  return {
    hashing: nodeHashing,
    secretKey: settingValue(resolved, mirrorSettings.secretKey).trim() || undefined,
    tokenProviders: new Map(settingValue(resolved, mirrorSettings.tokenProviders).map(namedProvider)),
    tls: (options) => tls(options, purpose),
    encrypt,
    decrypt,
  };
}

/** The module is loaded by the first login that needs it. */
function namedProvider(entry: string): [string, TokenProvider] {
  const separator = entry.indexOf('=');
  const path = entry.slice(separator + 1);
  const provider: TokenProvider = async (request) => {
    const module = (await import(pathToFileURL(path).href)) as { readonly default?: TokenProvider };
    if (typeof module.default !== 'function') throw new Error(`the default export of ${path} is no function`);
    return module.default(request);
  };
  return [entry.slice(0, separator), provider];
}

function tls(
  { authorities, certificate, key, passphrase, servername, checksHost }: SourceTls,
  purpose: Purpose,
): TlsClient {
  const pem = (name: string, text: string | undefined): Pem | undefined =>
    text === undefined ? undefined : { name, bytes: Buffer.from(text) };
  try {
    const material = materialOf({
      authorities: pem('the CA file', authorities),
      certificate: pem('the certificate file', certificate),
      key: pem('the key file', key),
      passphrase,
    });
    return createTlsClient({
      load: () => material,
      ...handshakes[purpose],
      servername,
      ...(checksHost ? {} : { connected: () => undefined }),
    });
  } catch (cause) {
    throw new SourceError('invalidConfig', `TLS to the source cannot be set up: ${messageOf(cause)}.`, { cause });
  }
}

function encrypt(key: Uint8Array, vector: Uint8Array, plain: Uint8Array): Uint8Array {
  const cipher = createCipheriv(algorithm, key, vector, { authTagLength });
  return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

function decrypt(key: Uint8Array, vector: Uint8Array, encrypted: Uint8Array): Uint8Array | undefined {
  try {
    const cipher = createDecipheriv(algorithm, key, vector, { authTagLength });
    cipher.setAuthTag(encrypted.subarray(-authTagLength));
    return Buffer.concat([cipher.update(encrypted.subarray(0, -authTagLength)), cipher.final()]);
  } catch {
    // OpenSSL cannot tell a wrong key from changed bytes.
    return undefined;
  }
}
