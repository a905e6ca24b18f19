/** The option `sasl`. No message of this file contains a value, because any of them may be a secret. */
import { InvalidOptionError } from '../errors/errors.ts';

/**
 * Returns a token (a JWT) for the cluster. It is called again before the token expires, and if the token is rejected.
 */
export type TokenProvider = () => string | Promise<string>;

/** A login with a password or with a token. `mechanism` is ignored, because all mechanisms have the same users. */
export type SaslOptions =
  | { readonly username: string; readonly password: string; readonly mechanism?: string }
  | { readonly token: string | TokenProvider; readonly mechanism?: string };

/** A checked login. Its secret is in a function, so printing a client does not show it. */
export type Credentials =
  | { readonly kind: 'fixed'; readonly header: () => string }
  | { readonly kind: 'provided'; readonly token: TokenProvider };

/** Throws an `InvalidOptionError`. */
export function credentialsOf(sasl: SaslOptions | null | undefined): Credentials | undefined {
  if (sasl === undefined || sasl === null) return undefined;
  const { username, password, token } = sasl as Readonly<Partial<Record<'username' | 'password' | 'token', unknown>>>;
  if ((token === undefined) === (username === undefined && password === undefined))
    throw new InvalidOptionError(
      'sasl must be either { username, password } or { token }; a token is text or a function',
    );
  if (typeof token === 'function') return { kind: 'provided', token: token as TokenProvider };
  const header = token === undefined ? basicHeader(username, password) : bearerHeader('sasl.token', token);
  return { kind: 'fixed', header: () => header };
}

function basicHeader(username: unknown, password: unknown): string {
  if (typeof username !== 'string' || username === '' || username.includes(':'))
    throw new InvalidOptionError('sasl.username must be text that is not empty and has no colon');
  if (typeof password !== 'string' || password === '')
    throw new InvalidOptionError('sasl.password must be text that is not empty');
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

/** The value of the Authorization header. `name` is the subject of the error. */
export function bearerHeader(name: string, token: unknown): string {
  const [, bare] = (typeof token === 'string' ? /^(?:Bearer +)?([!-~]+)$/i.exec(token.trim()) : null) ?? [];
  if (bare === undefined) throw new InvalidOptionError(`${name} must be a token: one word of ASCII text`);
  return `Bearer ${bare}`;
}
