/**
 * The login of one Kafka connection (KIP-43, KIP-152, KIP-368). On a listener with SASL:
 *
 *   new ── SaslHandshake ──▶ exchange ── SaslAuthenticate, once or twice ──▶ logged in ── SaslHandshake ──▶ exchange …
 *
 * Other requests are served only while it is logged in. Each failure ends the connection.
 */

import type { Admission } from '@ottla/admission';
import { type Clock, ErrorCode, outcome, type ProtocolOutcome, success, usesSasl } from '@ottla/base';
import { ApiKey } from '@ottla/kafka-protocol';
import { type Client, type LoginResult, type Principal, SaslExchange, type TrackedCall } from '@ottla/login';
import { loginMsMax, requestsBeforeLoginMax } from '../limits.ts';
import type { CloseReason } from './connection-parts.ts';

interface LoginOwner {
  close(reason: CloseReason, detail: string): void;
  /** Sends the pending responses and closes the connection. */
  finish(): void;
}

export interface SaslResponse {
  readonly outcome: ProtocolOutcome;
  readonly reply: string;
  /** The time until the client must log in again; 0 if it need not. */
  readonly lifetimeMs: number;
}

const loginKeys: ReadonlySet<number> = new Set([ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate]);

/** The principal of the requests that make up a login. Their handlers need no permission. */
const loggingIn: Principal = { kind: 'anonymous', name: '' };

export class ConnectionLogin {
  readonly #admission: Admission;
  readonly #clock: Clock;
  readonly #client: Client;
  readonly #owner: LoginOwner;
  #principal: Principal | undefined;
  /** The user of the last login. A connection cannot change its user. */
  #user: string | undefined;
  #exchange: SaslExchange | undefined;
  #isBare = false;
  #tracked: TrackedCall | undefined;
  /** When the login must be complete or, after it, repeated. On the monotonic clock. */
  #deadlineMs = Infinity;
  #requests = 0;
  #isClosed = false;

  constructor(parts: { readonly admission: Admission; readonly clock: Clock }, client: Client, owner: LoginOwner) {
    this.#admission = parts.admission;
    this.#clock = parts.clock;
    this.#client = client;
    this.#owner = owner;
    this.#principal = parts.admission.authenticator.identify(client);
    if (this.#principal === undefined) this.#logOut();
  }

  get isLoggedIn(): boolean {
    return this.#principal !== undefined;
  }

  /** After version 0 of SaslHandshake, frames are SASL messages without a Kafka header. */
  get expectsBareMessage(): boolean {
    return this.#isBare && this.#exchange !== undefined;
  }

  get mechanisms(): readonly string[] {
    return usesSasl(this.#client.security.protocol) ? this.#admission.authenticator.settings.mechanisms : [];
  }

  /** The principal of a request. Undefined if the request is not allowed now; the connection is then closed. */
  admit(apiKey: number): Principal | undefined {
    if (this.#principal !== undefined) {
      if (this.#deadlineMs === Infinity || loginKeys.has(apiKey) || this.#clock.monotonicMs() < this.#deadlineMs)
        return this.#principal;
      this.#owner.close('loginEnded', 'the client did not log in again within connections.max.reauth.ms');
      return undefined;
    }
    this.#requests += 1;
    if (loginKeys.has(apiKey) && this.#requests <= requestsBeforeLoginMax) return loggingIn;
    const reason = `the client sent requests without a login; it needs security.protocol=${this.#client.security.protocol} and one of ${this.mechanisms.join(', ')}`;
    this.#admission.authenticator.refuse(this.#client, reason);
    this.#owner.close('loginFailed', reason);
    return undefined;
  }

  handshake(name: string, version: number): ErrorCode {
    if (!usesSasl(this.#client.security.protocol)) return ErrorCode.ILLEGAL_SASL_STATE;
    const { authenticator } = this.#admission;
    const mechanism = authenticator.settings.mechanisms.find((one) => one === name);
    const isInOrder = this.#exchange === undefined;
    this.#logOut();
    if (mechanism === undefined || !isInOrder) {
      const reason = isInOrder ? `the mechanism is not one of ${this.mechanisms.join(', ')}` : 'a second SaslHandshake';
      authenticator.refuse(this.#client, reason);
      this.#fail();
      return isInOrder ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.ILLEGAL_SASL_STATE;
    }
    this.#exchange = new SaslExchange(authenticator, this.#client, mechanism);
    this.#isBare = version === 0;
    return ErrorCode.NONE;
  }

  /** Handles one SASL message. No other request of the connection may begin before this has resolved. */
  async authenticate(message: Uint8Array): Promise<SaslResponse> {
    if (this.#exchange === undefined) {
      if (!this.isLoggedIn) this.#fail();
      const refusal = outcome(ErrorCode.ILLEGAL_SASL_STATE, 'SaslAuthenticate must follow a successful SaslHandshake.');
      return { outcome: refusal, reply: '', lifetimeMs: 0 };
    }
    const { reply, result } = await this.#exchange.step(message);
    if (result === undefined || this.#isClosed) return { outcome: success, reply, lifetimeMs: 0 };
    const checked = this.#requireSameUser(result);
    if (checked.refusal === undefined) return { outcome: success, reply, lifetimeMs: this.#logIn(checked.principal) };
    // Clients give up after an error code, and try again after a lost connection.
    if (checked.refusal.isRetriable) this.#owner.close('loginFailed', checked.refusal.message);
    this.#fail();
    return {
      outcome: outcome(ErrorCode.SASL_AUTHENTICATION_FAILED, checked.refusal.message),
      reply: '',
      lifetimeMs: 0,
    };
  }

  /** Closes a connection whose login takes too long. */
  sweep(nowMs: number): void {
    if (!this.isLoggedIn && nowMs >= this.#deadlineMs)
      this.#owner.close('loginFailed', `no login within ${loginMsMax} ms`);
  }

  closed(): void {
    this.#isClosed = true;
    this.#tracked?.close();
  }

  #requireSameUser(result: LoginResult): LoginResult {
    if (result.refusal !== undefined || (this.#user ?? result.principal.name) === result.principal.name) return result;
    return this.#admission.authenticator.refuse(
      this.#client,
      'Authentication failed: a connection cannot change its user.',
    );
  }

  /** Completes the login. Returns the lifetime of the session in milliseconds; 0 if it is unlimited. */
  #logIn(principal: Principal): number {
    const { authenticator, openCalls } = this.#admission;
    const { sessionMsMax } = authenticator.settings;
    this.#principal = principal;
    this.#user = principal.name;
    this.#exchange = undefined;
    this.#requests = 0;
    this.#deadlineMs = this.#clock.monotonicMs() + sessionMsMax;
    this.#tracked?.close();
    this.#tracked = openCalls.open(principal, (error) => this.#owner.close('loginEnded', error.message));
    const lifetimeMs = Math.min(sessionMsMax, (principal.expiresAtMs ?? Infinity) - this.#clock.wallMs());
    return lifetimeMs === Infinity ? 0 : Math.max(1, Math.floor(lifetimeMs));
  }

  /** Drops the principal, and starts the time limit for a login: when the client connects, or at the handshake of a re-authentication. */
  #logOut(): void {
    if (this.isLoggedIn || this.#deadlineMs === Infinity) this.#deadlineMs = this.#clock.monotonicMs() + loginMsMax;
    this.#principal = undefined;
  }

  #fail(): void {
    this.#exchange = undefined;
    this.#owner.finish();
  }
}
