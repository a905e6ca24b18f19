/** What the routes know about a request. */
import type { HttpBindings } from '@hono/node-server';
import type { Caller } from '@ottla/broker';
import type { CallerClients } from './caller-clients.ts';
import type { LoginSessions } from './guards/login-sessions.ts';
import type { NodeAccess } from './node-access.ts';

/** The type parameter of `Hono`. */
export interface HttpEnv {
  readonly Bindings: HttpBindings;
  readonly Variables: {
    readonly node: NodeAccess;
    readonly caller: Caller;
    /** The caller's login, from the header or from its session. */
    readonly authorization: string | undefined;
    readonly sessions: LoginSessions;
    readonly body: Uint8Array;
    /** The SDKs, with the rights of the caller. */
    readonly clients: CallerClients;
  };
}
