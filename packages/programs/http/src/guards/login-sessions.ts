/**
 * The sessions of browsers. A session stands for the login that opened it, which is checked again with each request: a changed password,
 * a deleted user and an expired token end it. The node keeps that login encrypted, and only the cookie has the key.
 */
import { randomHex } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import type { Caller } from '@ottla/login';
import { loginSessionMsMax, loginSessionsMax, loginSessionsPerUserMax } from '../limits.ts';
import type { Incoming, NodeAccess } from '../node-access.ts';

interface Session {
  readonly user: string;
  readonly sealed: ArrayBuffer;
  readonly untilMs: number;
}

/** Each key encrypts one text, so the vector can be constant. */
const cipher = { name: 'AES-GCM', iv: new Uint8Array(12) };

export class LoginSessions {
  readonly #node: NodeAccess;
  /** By id, the oldest first. */
  readonly #sessions = new Map<string, Session>();

  constructor(node: NodeAccess) {
    this.#node = node;
  }

  /** The caller by its header, or else by its cookie. Throws an `HttpError`. */
  async identify(request: Incoming): Promise<{ readonly caller: Caller; readonly authorization: string | undefined }> {
    const ofSession = request.headers.authorization === undefined ? await this.#loginOf(request) : undefined;
    const authorization = request.headers.authorization ?? ofSession;
    try {
      return { caller: await this.#node.identify(request, authorization), authorization };
    } catch (error) {
      if (!(error instanceof HttpError) || error.status !== 401) throw error;
      if (ofSession !== undefined) this.end(request);
      throw request.headers['x-requested-with'] === undefined ? error : withoutDialog(error);
    }
  }

  /** Returns the header `Set-Cookie`. */
  async open(request: Incoming, user: string, authorization: string): Promise<string> {
    const { randomness, clock } = this.#node.platform;
    const [id, secret] = [randomHex(randomness), randomHex(randomness)];
    const sealed = await crypto.subtle.encrypt(cipher, await keyOf(secret), Buffer.from(authorization));
    this.end(request);
    const own = [...this.#sessions].filter(([, session]) => session.user === user).map(([other]) => other);
    const [oldest] =
      own.length >= loginSessionsPerUserMax
        ? own
        : this.#sessions.size >= loginSessionsMax
          ? this.#sessions.keys()
          : [];
    if (oldest !== undefined) this.#sessions.delete(oldest);
    this.#sessions.set(id, { user, sealed, untilMs: clock.monotonicMs() + loginSessionMsMax });
    return this.#cookie(request, id + secret);
  }

  /** Returns the header `Set-Cookie`. */
  end(request: Incoming): string {
    this.#sessions.delete(this.#tokenOf(request).id);
    return `${this.#cookie(request, '')}; Max-Age=0`;
  }

  async #loginOf(request: Incoming): Promise<string | undefined> {
    const { id, secret } = this.#tokenOf(request);
    const session = this.#sessions.get(id);
    if (session === undefined || this.#node.platform.clock.monotonicMs() >= session.untilMs) return undefined;
    const login = await crypto.subtle.decrypt(cipher, await keyOf(secret), session.sealed).catch(() => undefined);
    return login && Buffer.from(login).toString();
  }

  #tokenOf(request: Incoming): { readonly id: string; readonly secret: string } {
    const pattern = new RegExp(`(?:^|; *)${this.#nameOf(request)}=([\\da-f]{32})([\\da-f]{32})(?:;|$)`);
    const [, id = '', secret = ''] = pattern.exec(request.headers.cookie ?? '') ?? [];
    return { id, secret };
  }

  /** The origin has the scheme that the browser uses, also if a proxy ends TLS. */
  #cookie(request: Incoming, value: string): string {
    const isSecure = request.isEncrypted || request.headers.origin?.startsWith('https:') === true;
    return `${this.#nameOf(request)}=${value}; Path=/; HttpOnly; SameSite=Strict${isSecure ? '; Secure' : ''}`;
  }

  /** Browsers share cookies among the ports of a host, and among the nodes behind one address. */
  #nameOf({ localPort }: Incoming): string {
    return `ottla-${this.#node.nodeId}-${localPort}`;
  }
}

function keyOf(secret: string): ReturnType<typeof crypto.subtle.importKey> {
  return crypto.subtle.importKey('raw', Buffer.from(secret, 'hex'), cipher.name, false, ['encrypt', 'decrypt']);
}

/** A browser opens its own dialog for the challenge `Basic`. A page that has a form gets the accepted schemes in another one. */
function withoutDialog({ message, details }: HttpError): HttpError {
  const schemes = details.headers?.['www-authenticate']?.match(/Basic|Bearer/g) ?? [];
  return new HttpError(401, message, { headers: { 'www-authenticate': `Form schemes="${schemes.join(' ')}"` } });
}
