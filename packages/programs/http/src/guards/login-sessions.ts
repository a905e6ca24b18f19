/**
 * The sessions of browsers. A session stands for the login that opened it, which is checked again with each request: a changed password,
 * a deleted user and an expired token end it. The node keeps that login encrypted, and only the cookie has the key.
 * A token from single sign-on is renewed instead, for as long as the provider agrees.
 */
import { assert, randomHex } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import type { Caller } from '@ottla/login';
import { loginSessionMsMax, loginSessionsMax, loginSessionsPerUserMax, signInRenewalLeadMs } from '../limits.ts';
import type { Incoming, NodeAccess, SignIn } from '../node-access.ts';

type Login = Pick<SignIn, 'authorization'> | SignIn;

interface SealedLogin {
  readonly iv: Uint8Array<ArrayBuffer>;
  readonly bytes: ArrayBuffer;
  /** When to renew the token, on the wall clock. Infinity without a refresh token. */
  readonly renewAtMs: number;
}

interface Session {
  readonly user: string;
  readonly untilMs: number;
  sealed: SealedLogin;
  /** Parallel requests share one renewal, because a provider may accept each refresh token only once. */
  renewal?: Promise<string> | undefined;
}

/** A session whose secret a request has, with its login at that moment. */
interface OpenedSession {
  readonly id: string;
  readonly session: Session;
  readonly secret: string;
  readonly sealed: SealedLogin;
  readonly login: Login;
}

interface Identity {
  readonly caller: Caller;
  readonly authorization: string | undefined;
  /** Tells whether the session has ended, so that a stream does not outlast a logout. Undefined if the login is not from a cookie. */
  readonly hasSessionEnded: (() => boolean) | undefined;
}

const cipherName = 'AES-GCM';

export class LoginSessions {
  readonly #node: NodeAccess;
  /** By id, the oldest first. */
  readonly #sessions = new Map<string, Session>();

  constructor(node: NodeAccess) {
    this.#node = node;
  }

  /** The caller by its header, or else by its cookie. Throws an `HttpError`. */
  async identify(request: Incoming): Promise<Identity> {
    const given = request.headers.authorization;
    const found = given === undefined ? await this.#find(request) : undefined;
    try {
      const authorization = found === undefined ? given : await this.#authorizationOf(found);
      const id = found?.id;
      const hasSessionEnded = id === undefined ? undefined : () => this.#sessionWith(id) === undefined;
      return { caller: await this.#node.identify(request, authorization), authorization, hasSessionEnded };
    } catch (error) {
      if (!(error instanceof HttpError) || error.status !== 401) throw error;
      if (found !== undefined) this.end(request);
      if (request.headers['x-requested-with'] === undefined) throw error;
      throw withoutDialog(error, this.#node, given === undefined ? this.#otherNodeOf(request) : undefined);
    }
  }

  /** Returns the header `Set-Cookie`. */
  async open(request: Incoming, user: string, login: Login): Promise<string> {
    const { randomness, clock } = this.#node.platform;
    const [id, secret] = [randomHex(randomness), randomHex(randomness)];
    const sealed = await this.#seal(login, secret);
    this.end(request);
    const own = [...this.#sessions].filter(([, session]) => session.user === user).map(([other]) => other);
    const [oldest] =
      own.length >= loginSessionsPerUserMax
        ? own
        : this.#sessions.size >= loginSessionsMax
          ? this.#sessions.keys()
          : [];
    if (oldest !== undefined) this.#sessions.delete(oldest);
    this.#sessions.set(id, { user, sealed, untilMs: clock.monotonicMs() + durationMsOf(login, clock.wallMs()) });
    return this.#cookie(request, id + secret);
  }

  /** Returns the header `Set-Cookie`. */
  end(request: Incoming): string {
    this.#sessions.delete(this.#tokenOf(request).id);
    return `${this.#cookie(request, '')}; Max-Age=0`;
  }

  #sessionWith(id: string): Session | undefined {
    const session = this.#sessions.get(id);
    return session !== undefined && this.#node.platform.clock.monotonicMs() < session.untilMs ? session : undefined;
  }

  async #find(request: Incoming): Promise<OpenedSession | undefined> {
    const { id, secret } = this.#tokenOf(request);
    const session = this.#sessionWith(id);
    if (session === undefined) return undefined;
    const { sealed } = session;
    const login = await unseal(sealed, secret).catch(() => undefined);
    return login && { id, session, secret, sealed, login };
  }

  async #authorizationOf({ session, secret, sealed, login }: OpenedSession): Promise<string> {
    // A renewal has ended during the decryption, so the refresh token in `login` is used up.
    if (session.sealed !== sealed) return (await unseal(session.sealed, secret)).authorization;
    if (!('subject' in login) || this.#node.platform.clock.wallMs() < sealed.renewAtMs) return login.authorization;
    session.renewal ??= this.#renew(session, secret, login).finally(() => {
      session.renewal = undefined;
    });
    return session.renewal;
  }

  /** The new token has the user's current groups. While the provider is down, the old one serves until it expires. */
  async #renew(session: Session, secret: string, login: SignIn): Promise<string> {
    const provider = await this.#node.signInProvider?.();
    assert(
      provider !== undefined && login.refreshToken !== undefined,
      'only a sign-in with a refresh token is renewed',
    );
    try {
      const renewed = await provider.renew({ ...login, refreshToken: login.refreshToken });
      session.sealed = await this.#seal(renewed, secret);
      return renewed.authorization;
    } catch (error) {
      if (error instanceof HttpError && error.status === 503) return login.authorization;
      throw error;
    }
  }

  async #seal(login: Login, secret: string): Promise<SealedLogin> {
    const { randomness, clock } = this.#node.platform;
    const iv = new Uint8Array(12);
    randomness.fill(iv);
    const bytes = await crypto.subtle.encrypt(
      { name: cipherName, iv },
      await keyOf(secret),
      Buffer.from(JSON.stringify(login)),
    );
    if (!('subject' in login) || login.refreshToken === undefined) return { iv, bytes, renewAtMs: Infinity };
    const leadMs = Math.min(signInRenewalLeadMs, (login.expiresAtMs - clock.wallMs()) / 2);
    return { iv, bytes, renewAtMs: login.expiresAtMs - leadMs };
  }

  #tokenOf(request: Incoming): { readonly id: string; readonly secret: string } {
    const pattern = new RegExp(`(?:^|; *)${this.#nameOf(request)}=([\\da-f]{32})([\\da-f]{32})(?:;|$)`);
    const [, id = '', secret = ''] = pattern.exec(request.headers.cookie ?? '') ?? [];
    return { id, secret };
  }

  /** The id of the node on which the browser has logged in, if it has no cookie of this one. */
  #otherNodeOf({ headers }: Incoming): number | undefined {
    const cookies = (headers.cookie ?? '').matchAll(/(?:^|; *)ottla-(\d{1,10})-\d+=[\da-f]{64}/g);
    const nodeIds = [...cookies].map(([, nodeId]) => Number(nodeId));
    return nodeIds.includes(this.#node.nodeId) ? undefined : nodeIds.at(-1);
  }

  /** The origin has the scheme that the browser uses, also if a proxy ends TLS. */
  #cookie(request: Incoming, value: string): string {
    const isSecure = request.isEncrypted || request.headers.origin?.startsWith('https:') === true;
    return `${this.#nameOf(request)}=${value}; Path=/; HttpOnly; SameSite=Strict${isSecure ? '; Secure' : ''}`;
  }

  /** The cookie's name. It includes the node and port, because browsers share cookies among ports, and among nodes behind one address. */
  #nameOf({ localPort }: Incoming): string {
    return `ottla-${this.#node.nodeId}-${localPort}`;
  }
}

/** A sign-in that cannot be renewed ends a second before its token, because the node logs an expired token as a failed login. */
function durationMsOf(login: Login, nowMs: number): number {
  if (!('subject' in login) || login.refreshToken !== undefined) return loginSessionMsMax;
  return Math.min(loginSessionMsMax, login.expiresAtMs - nowMs - 1000);
}

async function unseal({ iv, bytes }: SealedLogin, secret: string): Promise<Login> {
  const json = await crypto.subtle.decrypt({ name: cipherName, iv }, await keyOf(secret), bytes);
  return JSON.parse(Buffer.from(json).toString()) as Login;
}

function keyOf(secret: string): ReturnType<typeof crypto.subtle.importKey> {
  return crypto.subtle.importKey('raw', Buffer.from(secret, 'hex'), cipherName, false, ['encrypt', 'decrypt']);
}

/** Replaces the `Basic` challenge, for which a browser would open its own dialog, by `Form`, which lists the accepted schemes. */
function withoutDialog(
  { message, details }: HttpError,
  { signInProvider, nodeId }: NodeAccess,
  sessionNodeId: number | undefined,
): HttpError {
  const schemes: string[] = details.headers?.['www-authenticate']?.match(/Basic|Bearer/g) ?? [];
  if (signInProvider !== undefined) schemes.push('OpenID');
  const challenge = `Form schemes="${schemes.join(' ')}"`;
  if (sessionNodeId === undefined) return new HttpError(401, message, { headers: { 'www-authenticate': challenge } });
  return new HttpError(
    401,
    `you logged in on node ${sessionNodeId}, but this request reached node ${nodeId}; log in again. If this keeps happening, turn on sticky sessions in the load balancer`,
    { headers: { 'www-authenticate': `${challenge}, session="elsewhere"` } },
  );
}
