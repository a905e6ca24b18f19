/** The inputs and results of a login, on any listener. */
import type { ConnectionSecurity, Hashing, NamedListener } from '@ottla/base';
import type { Caller, Principal } from './principal.ts';

/** What a listener knows about a client before its login. */
export interface Client {
  readonly listener: Exclude<Caller['listener'], 'internal'>;
  /**
   * PLAINTEXT: the client is anonymous. SSL: it is the user of its certificate, and anonymous without one. With SASL it
   * must log in, over gRPC and HTTP with an Authorization header.
   */
  readonly security: ConnectionSecurity;
  /** The remote address, without the port. */
  readonly host: string;
  /** The remote port. It tells the connections of one address apart. */
  readonly port: number | undefined;
  readonly clientId?: string | undefined;
  readonly through?: NamedListener | undefined;
}

/** A gRPC call or an HTTP request. */
export interface ClientRequest extends Client {
  /** The value of the Authorization header. */
  readonly authorization: string | undefined;
}

/** Why a client is not logged in. */
export interface LoginRefusal {
  /** A sentence for the client. It contains nothing that the client has sent, except the names of claims that an issuer has signed. */
  readonly message: string;
  /** The credentials were not checked, and may be accepted later. */
  readonly isRetriable: boolean;
}

/** A refusal that lasts until the client changes its credentials. */
export function refused(message: string): { readonly refusal: LoginRefusal } {
  return { refusal: { message, isRetriable: false } };
}

export type LoginResult =
  { readonly principal: Principal; readonly refusal?: undefined } | { readonly refusal: LoginRefusal };

export type Authentication =
  | { readonly caller: Caller; readonly refusal?: undefined }
  | { readonly caller?: undefined; readonly refusal: LoginRefusal };

/** Checks the signature and the claims of a bearer token. Never rejects. */
export type VerifyToken = (token: string) => Promise<
  | {
      readonly user: string;
      /** The name in the token, without the prefix that `user` may have. */
      readonly subject?: string;
      readonly groups?: readonly string[] | undefined;
      readonly expiresAtMs: number;
      readonly refusal?: undefined;
    }
  | { readonly refusal: LoginRefusal }
>;

export interface LoginOptions {
  readonly hashing: Hashing;
  /** Undefined if the node accepts no tokens. */
  readonly verifyToken: VerifyToken | undefined;
  /** Whether a listener of the node identifies its clients. If none does, audit events have the level `debug`. */
  readonly isSecured: boolean;
}
