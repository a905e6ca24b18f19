/** The checks of a request that follows a key with a token. It is the only one that needs no login, and that other origins may send. */
import { checkHost, checkOrigin, HttpError } from '@ottla/http-guards';
import type { Context, Next } from 'hono';
import type { HttpEnv } from './context.ts';

const tokenHeader = 'ottla-token';

const tokenOf = ({ req }: Context<HttpEnv>): string | undefined => req.header(tokenHeader) ?? req.query('token');

/** Also the preflight, by which a browser asks whether it may send the token. */
export function isTokenRequest(c: Context<HttpEnv>): boolean {
  if (!/^\/api\/v1\/topics\/[^/]+\/key\/events$/.test(c.req.path)) return false;
  if (c.req.method === 'OPTIONS') return c.req.header('access-control-request-method') === 'GET';
  return c.req.method === 'GET' && tokenOf(c) !== undefined;
}

/** Cookies and other logins of the request are ignored. An allowed origin can read refusals too, so it can tell "expired" from "denied". */
export async function withToken(c: Context<HttpEnv>, next: Next): Promise<Response | undefined> {
  const { node, tokens } = c.var;
  const header = (name: string): string | undefined => c.req.header(name);
  const origin = header('origin');
  if (origin !== undefined && node.allowedOrigins.some((allowed) => allowed === origin || allowed === '*')) {
    c.header('access-control-allow-origin', origin);
    c.header('vary', 'origin');
  } else checkOwnOrigin(header, c.req.method);
  if (c.req.method === 'OPTIONS')
    return c.body(null, 204, {
      'access-control-allow-headers': `${tokenHeader}, last-event-id`,
      'access-control-max-age': '7200',
    });
  if (c.env.incoming.mount === undefined) checkHost(header, node);
  const token = await tokens.verify(tokenOf(c) ?? '');
  c.set('token', token);
  c.set('caller', { clientId: undefined, listener: 'http', ...token.issuer });
  await next();
  return undefined;
}

function checkOwnOrigin(...[header, method]: Parameters<typeof checkOrigin>): void {
  try {
    checkOrigin(header, method);
  } catch {
    throw new HttpError(
      403,
      `pages of ${header('origin') ?? 'this origin'} may not follow keys; add it to the setting http.allowed.origins`,
    );
  }
}
