/** What the routes know about a request. */

import type { RequestBudget } from '@ottla/http-guards';
import type { Caller } from '@ottla/login';
import type { CallerClients } from './caller-clients.ts';
import type { LoginSessions } from './guards/login-sessions.ts';
import type { KeyToken, KeyTokens } from './live/key-tokens.ts';
import type { LiveReaders } from './live/live-readers.ts';
import type { Incoming, NodeAccess } from './node-access.ts';

/** The type parameter of `Hono`. */
export interface HttpEnv {
  readonly Bindings: { readonly incoming: Incoming };
  readonly Variables: {
    readonly node: NodeAccess;
    readonly live: LiveReaders;
    readonly tokens: KeyTokens;
    /** The request's key token, if it has one. `caller` is then the token's issuer, and the variables after `caller` are not set. */
    readonly token: KeyToken | undefined;
    readonly caller: Caller;
    /** The caller's login, from the header or from its session. */
    readonly authorization: string | undefined;
    /** Tells whether the browser session has ended; undefined without a session. A stream calls it before it sends each part. */
    readonly hasSessionEnded: (() => boolean) | undefined;
    readonly sessions: LoginSessions;
    readonly body: Uint8Array;
    /** Limits how many pages of records all requests build at once. */
    readonly pages: RequestBudget;
    /** The SDKs, with the rights of the caller. */
    readonly clients: CallerClients;
  };
}
