/** The Authorization header of a client's calls. A token of a provider is replaced before it expires. */

import { messageOf, RpcError } from '@ottla/base';
import { detach } from '../faults.ts';
import { tokenRenewalPauseMs, tokenRenewalShare } from '../limits.ts';
import type { ClientPlatform } from '../platform.ts';
import { bearerHeader, type Credentials, type TokenProvider } from './sasl-options.ts';

interface Token {
  readonly header: string;
  /** On the wall clock; Infinity if the token does not tell. */
  readonly expiresAtMs: number;
  renewAtMs: number;
}

export class ClientLogin {
  readonly #credentials: Credentials;
  readonly #platform: Pick<ClientPlatform, 'clock' | 'timers' | 'logger'>;
  readonly #timeoutMs: number;
  #token: Token | undefined;
  #fetching: Promise<string> | undefined;
  #cancel: (() => void) | undefined;

  constructor(
    credentials: Credentials,
    platform: Pick<ClientPlatform, 'clock' | 'timers' | 'logger'>,
    timeoutMs: number,
  ) {
    this.#credentials = credentials;
    this.#platform = platform;
    this.#timeoutMs = timeoutMs;
  }

  /** The current header, or a promise if a token must be fetched first, which may reject with an `RpcError`. Renews a token when due. */
  header(): string | Promise<string> {
    if (this.#credentials.kind === 'fixed') return this.#credentials.header();
    const token = this.#token;
    const nowMs = this.#platform.clock.wallMs();
    if (token === undefined || nowMs >= token.expiresAtMs) return this.#fetch(this.#credentials.token);
    if (nowMs >= token.renewAtMs && this.#fetching === undefined)
      detach(
        this.#platform.timers,
        this.#fetch(this.#credentials.token).catch((error: unknown) => {
          token.renewAtMs = this.#platform.clock.wallMs() + tokenRenewalPauseMs;
          if (error instanceof RpcError && error.code === 'cancelled') return;
          this.#platform.logger.warn('client.token.not_renewed', { reason: messageOf(error) });
        }),
      );
    return token.header;
  }

  /**
   * The error to report for a call with this header. It becomes a lost connection, which clients repair, if another
   * token can help: the token has expired during the call, or it is refused and was not fetched for this call.
   */
  failure(error: RpcError, header: string, isNew: boolean): RpcError {
    if (error.code !== 'unauthenticated' || this.#credentials.kind === 'fixed') return error;
    if (this.#token?.header === header) this.#token = undefined;
    const isRefused = error.kafkaCode !== undefined;
    return isRefused && isNew
      ? error
      : new RpcError('unavailable', error.message, { cause: error, isUnprocessed: isRefused });
  }

  close(): void {
    this.#cancel?.();
  }

  #fetch(provider: TokenProvider): Promise<string> {
    this.#fetching ??= this.#requestToken(provider)
      .then((header) => {
        const nowMs = this.#platform.clock.wallMs();
        const expiresAtMs = expiryOf(header);
        const renewAtMs = nowMs + Math.max(tokenRenewalPauseMs, (expiresAtMs - nowMs) * tokenRenewalShare);
        this.#token = { header, expiresAtMs, renewAtMs };
        return header;
      })
      .finally(() => {
        this.#fetching = undefined;
      });
    return this.#fetching;
  }

  #requestToken(provider: TokenProvider): Promise<string> {
    return new Promise((resolve, reject) => {
      const fail = (code: 'unavailable' | 'cancelled', message: string, cause?: unknown): void => {
        timer.cancel();
        reject(new RpcError(code, message, { cause, isUnprocessed: true }));
      };
      const timer = this.#platform.timers.after(this.#timeoutMs, () =>
        fail('unavailable', `the function sasl.token gave no token within ${this.#timeoutMs} ms`),
      );
      this.#cancel = () => fail('cancelled', 'the client is closed');
      detach(
        this.#platform.timers,
        Promise.resolve()
          .then(provider)
          .then((token) => {
            timer.cancel();
            resolve(bearerHeader('its result', token));
          })
          .catch((error: unknown) => fail('unavailable', `the function sasl.token failed: ${messageOf(error)}`, error)),
      );
    });
  }
}

/** The claim `exp` of a JSON Web Token. Only the server verifies it. */
function expiryOf(header: string): number {
  try {
    const { exp } = JSON.parse(Buffer.from(header.split('.')[1] ?? '', 'base64url').toString()) as { exp?: unknown };
    return typeof exp === 'number' ? exp * 1000 : Infinity;
  } catch {
    // The server decides about a token of another kind.
    return Infinity;
  }
}
