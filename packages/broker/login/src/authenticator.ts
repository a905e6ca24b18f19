/**
 * Decides who a client is, for the Kafka, gRPC and HTTP listeners. A client is anonymous only if the security protocol
 * of its listener requires it. Every login passes the throttle and the audit log.
 */
import { ErrorCode, type Hashing, type Platform, RpcError } from '@ottla/base';
import { type ScramCredential, ScramMechanism } from '@ottla/metadata-core';
import type { AuditLog } from './audit-log.ts';
import { credentialCharsMax, verifiedHeaderMsMax } from './limits.ts';
import type { LoginSettings } from './login-settings.ts';
import { LoginThrottle } from './login-throttle.ts';
import {
  type Authentication,
  type Client,
  type ClientRequest,
  type LoginOptions,
  type LoginResult,
  refused,
} from './login-types.ts';
import { type Passwords, scramMechanisms } from './passwords.ts';
import { anonymous, type Principal, type SaslMechanism } from './principal.ts';
import { RecentMap } from './recent-map.ts';

export interface AuthenticatorParts extends Pick<Platform, 'clock' | 'timers' | 'randomness'>, LoginOptions {
  readonly settings: LoginSettings;
  readonly passwords: Passwords;
  readonly audit: AuditLog;
}

/** One attempt to log in. `user` is the name that the client claims together with a password. */
interface Attempt {
  readonly client: Client;
  readonly mechanism: SaslMechanism;
  readonly user?: string;
}

/** An Authorization header that was accepted. */
interface Verified {
  readonly principal: Principal;
  readonly credential: ScramCredential | undefined;
  readonly untilMs: number;
}

/** The same sentence for both causes, so that it reveals no names. */
export const wrongPassword: LoginResult = refused('Authentication failed: wrong user name or password.');

const scramByName = new Map<string | undefined, ScramMechanism>([
  ['SCRAM-SHA-256', ScramMechanism.sha256],
  ['SCRAM-SHA-512', ScramMechanism.sha512],
]);

export class Authenticator {
  readonly settings: LoginSettings;
  readonly passwords: Passwords;
  readonly hashing: Hashing;
  /** The accepted schemes, as values of the header WWW-Authenticate. */
  readonly challenges: readonly string[];
  /** The credentials that open a port, also by PLAIN and Basic: those of the enabled SCRAM mechanisms, or all if none is enabled. */
  readonly credentialsInUse: readonly ScramMechanism[];
  readonly #parts: AuthenticatorParts;
  readonly #throttle: LoginThrottle;
  readonly #schemes: readonly string[];
  /** The accepted Authorization headers. Each has two keys: its digest with the client's address, and with address and port. */
  readonly #verified = new RecentMap<Verified>();
  /** The running checks of headers, so that calls which a client starts together share one. */
  readonly #checking = new Map<string, Promise<LoginResult>>();
  #digestKey: Uint8Array | undefined;

  constructor(parts: AuthenticatorParts) {
    this.#parts = parts;
    this.settings = parts.settings;
    this.passwords = parts.passwords;
    this.hashing = parts.hashing;
    const enabled = parts.settings.mechanisms.flatMap((name) => scramByName.get(name) ?? []);
    this.credentialsInUse = enabled.length > 0 ? enabled : scramMechanisms;
    this.#throttle = new LoginThrottle(parts, parts.settings.failureDelayMs);
    this.#schemes = [
      ...new Set(parts.settings.mechanisms.map((name) => (name === 'OAUTHBEARER' ? 'Bearer' : 'Basic'))),
    ];
    this.challenges = this.#schemes.map(
      (name) => `${name} realm="ottla"${name === 'Basic' ? ', charset="UTF-8"' : ''}`,
    );
  }

  /** The user of a connection; undefined if its listener requires a login. */
  identify(client: Client): Principal | undefined {
    const { protocol, principal: name, formerPrincipal: formerName } = client.security;
    if (protocol !== 'PLAINTEXT' && protocol !== 'SSL') return undefined;
    if (protocol === 'PLAINTEXT' || name === undefined) return anonymous;
    const principal: Principal = { kind: 'user', name, formerName, mechanism: 'certificate' };
    this.#parts.audit.loggedIn(client, principal);
    return principal;
  }

  /** The caller of a gRPC call or an HTTP request. */
  async authenticate(request: ClientRequest): Promise<Authentication> {
    return this.authenticateSoon(request);
  }

  /** The same, but without a promise unless a password or token must be checked. */
  authenticateSoon(request: ClientRequest): Authentication | Promise<Authentication> {
    const { clientId, host, listener, through } = request;
    const callerOf = (result: LoginResult): Authentication =>
      result.refusal === undefined
        ? { caller: { principal: result.principal, clientId, host, listener, through } }
        : result;
    const principal = this.identify(request);
    const result = principal === undefined ? this.#ofHeader(request) : { principal };
    return 'then' in result ? result.then(callerOf) : callerOf(result);
  }

  /** Why the login of this principal has ended; undefined if it is valid. An expiry has no Kafka code: a new token helps. */
  endOf({ name, mechanism, expiresAtMs, userId }: Principal): RpcError | undefined {
    if (expiresAtMs !== undefined && this.#parts.clock.wallMs() >= expiresAtMs)
      return new RpcError('unauthenticated', 'The token has expired; log in with a new one.');
    const scram = scramByName.get(mechanism);
    const proofs = scram === undefined ? (mechanism === 'PLAIN' ? this.credentialsInUse : []) : [scram];
    const isDeleted = proofs.length > 0 && proofs.every((one) => !this.passwords.stored(name, one));
    // A node that lags can get the deletion and a new user of that name in one step.
    const isReplaced = userId !== undefined && userId !== this.passwords.idOf(name);
    if (!isDeleted && !isReplaced) return undefined;
    const what = isReplaced || !this.passwords.exists(name) ? 'user' : 'credential of this login';
    return new RpcError('unauthenticated', `The ${what} was deleted.`, {
      kafkaCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
    });
  }

  /** `accepted` gets the credential that has matched. */
  checkPassword(
    client: Client,
    user: string,
    password: string,
    accepted?: (credential: ScramCredential) => void,
  ): Promise<LoginResult> {
    return this.attempt({ client, mechanism: 'PLAIN', user }, async () => {
      await this.passwords.catchUp();
      const credential = await this.passwords.check(user, password, client.host, this.credentialsInUse);
      if (credential === undefined || !this.passwords.isCurrent(credential)) return wrongPassword;
      accepted?.(credential);
      return { principal: this.passwords.principalOf(user, 'PLAIN') };
    });
  }

  /** `actsAs` is the user that the client wants to be; empty for the user of the token. */
  checkToken(client: Client, token: string, actsAs = ''): Promise<LoginResult> {
    return this.attempt({ client, mechanism: 'OAUTHBEARER' }, async () => {
      const found = (await this.#parts.verifyToken?.(token)) ?? refused('This node accepts no tokens.');
      if (found.refusal !== undefined) return found;
      if (actsAs !== '' && actsAs !== found.user && actsAs !== found.subject) return refused(impersonation);
      const { user: name, groups, expiresAtMs } = found;
      // ACLs and `super.users` know only the name. So the issuer's `admin` would get the permissions of the local one.
      if (name === anonymous.name || this.passwords.exists(name)) return refused(localName);
      return { principal: { kind: 'user', name, groups, mechanism: 'OAUTHBEARER', expiresAtMs } };
    });
  }

  /** Runs a check of credentials in its turn, and audits the result. */
  async attempt({ client, mechanism, user }: Attempt, check: () => Promise<LoginResult>): Promise<LoginResult> {
    const { audit } = this.#parts;
    const result = await this.#throttle.attempt(client.host, user, check);
    if (result.refusal === undefined) audit.loggedIn(client, result.principal);
    else {
      const known = user !== undefined && this.passwords.exists(user) ? user : undefined;
      audit.loginFailed(client, { mechanism, user: known, reason: result.refusal.message });
    }
    return result;
  }

  /** Refuses a client whose credentials are missing or cannot be read. */
  refuse(client: Client, reason: string): LoginResult {
    this.#parts.audit.loginFailed(client, { reason });
    return refused(reason);
  }

  /** An unpredictable text. */
  nonce(): string {
    const bytes = Buffer.alloc(24);
    this.#parts.randomness.fill(bytes);
    return bytes.toString('hex');
  }

  #ofHeader(request: ClientRequest): LoginResult | Promise<LoginResult> {
    const { authorization = '', host, port } = request;
    const [, name = '', value = ''] =
      (authorization.length > credentialCharsMax ? null : header.exec(authorization)) ?? [];
    const scheme = this.#schemes.find((one) => one.toLowerCase() === name.toLowerCase());
    if (authorization === '') {
      const reason = this.#lacksLogin('this listener requires a login');
      this.#parts.audit.loginMissing(request, reason);
      return refused(reason);
    }
    if (scheme === undefined) return this.refuse(request, this.#lacksLogin('this kind of login is not accepted'));
    this.#digestKey ??= Buffer.from(this.nonce());
    const digest = Buffer.from(this.hashing.hmac('sha256', this.#digestKey, Buffer.from(authorization)));
    const ofHost = `${digest.toString('base64')} ${host}`;
    const ofConnection = `${ofHost} ${port ?? ''}`;
    const known = this.#stillValid(ofConnection);
    if (known !== undefined) return known;
    // A client that guesses must not learn from a quick response that a neighbour has used this password.
    const nearby = this.#stillValid(ofHost);
    if (nearby !== undefined && !this.#throttle.isSlowed(host, nearby.principal.name)) {
      this.#verified.set(ofConnection, nearby);
      return nearby;
    }
    return this.#checking.getOrInsertComputed(ofHost, () =>
      this.#verify(request, scheme, value, [ofHost, ofConnection]).finally(() => this.#checking.delete(ofHost)),
    );
  }

  async #verify(client: Client, scheme: string, value: string, keys: readonly string[]): Promise<LoginResult> {
    let credential: ScramCredential | undefined;
    const pair = scheme === 'Basic' ? Buffer.from(value, 'base64').toString() : undefined;
    const colon = pair?.indexOf(':') ?? 0;
    if (colon < 0) return this.refuse(client, 'Authentication failed: Basic needs user:password in Base64.');
    const result = await (pair === undefined
      ? this.checkToken(client, value)
      : this.checkPassword(client, pair.slice(0, colon), pair.slice(colon + 1), (matched) => {
          credential = matched;
        }));
    if (result.refusal !== undefined) return result;
    const untilMs = this.#parts.clock.monotonicMs() + verifiedHeaderMsMax;
    for (const key of keys) this.#verified.set(key, { principal: result.principal, credential, untilMs });
    return result;
  }

  #stillValid(key: string): Verified | undefined {
    const known = this.#verified.get(key);
    if (known === undefined || this.#parts.clock.monotonicMs() >= known.untilMs) return undefined;
    const { credential, principal } = known;
    const isValid = !this.endOf(principal) && (credential === undefined || this.passwords.isCurrent(credential));
    return isValid ? known : undefined;
  }

  #lacksLogin(cause: string): string {
    const words = this.#schemes.map((name) =>
      name === 'Basic' ? 'a user name and password (Basic)' : 'a token (Bearer)',
    );
    return `Authentication failed: ${cause}; send ${words.join(' or ')}.`;
  }
}

const header = /^(\w+) +(\S+) *$/;

/** The refusal of an authorization id (RFC 4422) that is not the user's own name. */
export const impersonation =
  'Authentication failed: a user cannot act as another one; leave the authorization id empty.';

const localName =
  "Authentication failed: the token names a local user of this cluster. Log in with that user's password, or ask an administrator to delete that user or to set sasl.oauthbearer.user.prefix.";
