/** The client's side of the SASL mechanisms: PLAIN (RFC 4616), SCRAM (RFC 5802) and OAUTHBEARER (RFC 7628). */
import { ErrorCode, messageOf, printable, randomHex, type Timer } from '@ottla/base';
import type { PasswordLogin, TokenLogin } from './config.ts';
import type { Connection } from './connection.ts';
import { quotedCharsMax, requestTimeoutMsDefault, scramIterations } from './limits.ts';
import type { SourcePorts, SourceSecurity, TokenProvider } from './ports.ts';
import { errorName, SourceError } from './source-error.ts';

interface Reply {
  readonly text: string;
  readonly lifetimeMs: number;
}

/** Resolves with the lifetime of the session in milliseconds, which may be Infinity. */
export async function logIn(
  ports: SourcePorts,
  connection: Connection,
  login: PasswordLogin | TokenLogin,
): Promise<number> {
  const { errorCode, mechanisms } = await connection.request('SaslHandshake', { mechanism: login.mechanism });
  if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM && mechanisms.length > 0)
    throw failed(connection, `it does not offer ${login.mechanism}. Use one of ${quoted(mechanisms.join(', '))}.`);
  if (errorCode !== ErrorCode.NONE)
    throw failed(
      connection,
      `this port takes no login (${errorName(errorCode)}). Remove the properties sasl.* and set security.protocol to PLAINTEXT or SSL, or use another port.`,
    );
  if (login.mechanism === 'OAUTHBEARER') return bearer(ports, connection, login);
  if (login.mechanism !== 'PLAIN') return scram(ports, connection, login);
  return (await exchange(connection, `\0${login.username}\0${login.password}`, login.password)).lifetimeMs;
}

/** Throws `invalidConfig` for a provider that the operator has not named. */
export function tokenProviderOf({ tokenProviders }: SourceSecurity, { token }: TokenLogin): TokenProvider {
  if (typeof token === 'string') return async () => token;
  const provider = tokenProviders.get(token.provider);
  if (provider !== undefined) return provider;
  throw new SourceError(
    'invalidConfig',
    `This node has no token provider "${quoted(token.provider)}"; it has ${[...tokenProviders.keys()].join(', ') || 'none'}. Start all nodes with mirror.token.providers=NAME=/path/to/module.mjs, and give the mirror that NAME.`,
  );
}

/** Logs in with SCRAM. Like Kafka, it does not normalize the password with SASLprep. */
async function scram(ports: SourcePorts, connection: Connection, login: PasswordLogin): Promise<number> {
  const { hashing } = ports.security;
  const algorithm = login.mechanism === 'SCRAM-SHA-256' ? 'sha256' : 'sha512';
  const hmac = (key: Uint8Array, text: string): Uint8Array => hashing.hmac(algorithm, key, Buffer.from(text));
  const ownNonce = randomHex(ports.randomness);
  const first = `n=${login.username.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${ownNonce}`;
  const challenge = (await exchange(connection, `n,,${first}`, login.password)).text;

  const [, nonce = '', salt = '', count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
  const iterations = Number(count);
  const { min, max } = scramIterations;
  if (!nonce.startsWith(ownNonce)) throw failed(connection, 'its challenge is not for this login. Check the address.');
  if (iterations < min || iterations > max)
    throw failed(connection, `it demands ${iterations} iterations. Store the password there with ${min} to ${max}.`);
  const salted = await hashing.derive(algorithm, Buffer.from(login.password), Buffer.from(salt, 'base64'), iterations);
  // `biws` is the header `n,,` in Base64.
  const last = `c=biws,r=${nonce}`;
  const transcript = `${first},${challenge},${last}`;
  const clientKey = hmac(salted, 'Client Key');
  const signature = hmac(hashing.hash(algorithm, clientKey), transcript);
  const proof = Buffer.from(clientKey.map((byte, index) => byte ^ (signature[index] ?? 0)));
  const { text, lifetimeMs } = await exchange(connection, `${last},p=${proof.toString('base64')}`, login.password);

  const serverProof = Buffer.from(/^v=([^,]+)/.exec(text)?.[1] ?? '', 'base64');
  if (hashing.isEqual(serverProof, hmac(hmac(salted, 'Server Key'), transcript))) return lifetimeMs;
  throw failed(connection, 'it could not prove that it knows the password. Check the address and the password.');
}

async function bearer(ports: SourcePorts, connection: Connection, login: TokenLogin): Promise<number> {
  const token = await freshToken(ports, connection, login);
  const message = ['n,,', `auth=Bearer ${token}`, ...login.extensions, '', ''].join('\x01');
  const { text, lifetimeMs } = await exchange(connection, message, token);
  // Kafka refuses a token without an error code, by a challenge with `status`. Other servers confirm a login with text of their own.
  if (text.includes('"status"')) throw refusal(connection, text, token);
  return lifetimeMs;
}

/** Asks the provider for a token at each login. None is cached, because a source may reject one that is about to expire. */
async function freshToken(ports: SourcePorts, connection: Connection, login: TokenLogin): Promise<string> {
  const provider = tokenProviderOf(ports.security, login);
  let timer: Timer | undefined;
  const late = new Promise<never>((_, reject) => {
    const error = new Error(`no result in ${requestTimeoutMsDefault} ms`);
    timer = ports.timers.after(requestTimeoutMsDefault, () => reject(error));
  });
  try {
    const result = await Promise.race([provider({ ...connection.address }), late]);
    const token = typeof result === 'object' && result !== null && 'token' in result ? result.token : result;
    if (typeof token === 'string' && /^[!-~]+$/.test(token.trim())) return token.trim();
    throw new Error('the result must be the token without spaces, or an object with `token`');
  } catch (error) {
    throw failed(connection, `there is no token (${quoted(messageOf(error))}). Check the token provider.`);
  } finally {
    timer?.cancel();
  }
}

async function exchange(connection: Connection, message: string, secret: string): Promise<Reply> {
  const response = await connection.request('SaslAuthenticate', { authBytes: Buffer.from(message) });
  const { errorCode, errorMessage, authBytes, sessionLifetimeMs } = response;
  if (errorCode !== ErrorCode.NONE) throw refusal(connection, errorMessage || errorName(errorCode), secret);
  return { text: Buffer.from(authBytes).toString(), lifetimeMs: sessionLifetimeMs > 0 ? sessionLifetimeMs : Infinity };
}

/** The error for a rejected login. The secret is hidden, because a server may echo it in its reason. */
function refusal(connection: Connection, reason: string, secret: string): SourceError {
  const shown = quoted(reason.replaceAll(secret, '[hidden]'));
  return failed(connection, `it says "${shown}". Check the credentials, and their mechanism.`);
}

function failed({ name }: Connection, reason: string): SourceError {
  return new SourceError('loginFailed', `The login to the Kafka broker ${name} failed: ${reason}`);
}

function quoted(text: string): string {
  return printable(text.slice(0, quotedCharsMax));
}
