/** The console's two requests for single sign-on. They need no login, but must come from the console's origin. */
import { type Bodies, checkContentType, HttpError } from '@ottla/http-guards';
import type { Context } from 'hono';
import type { HttpEnv } from './context.ts';
import type { LoginSessions } from './guards/login-sessions.ts';
import { signInBodyBytesMax } from './limits.ts';
import type { SignInResponse } from './response-types.ts';

export function isSignInRequest({ req }: Context<HttpEnv>): boolean {
  return req.method === 'POST' && /^\/console\/sign-in\/(start|finish)$/.test(req.path);
}

export async function signInStep(c: Context<HttpEnv>, sessions: LoginSessions, bodies: Bodies): Promise<Response> {
  const { incoming } = c.env;
  const provider = await c.var.node.signInProvider?.();
  if (provider === undefined)
    throw new HttpError(404, 'this node has no single sign-on; set http.oidc.client.id on all nodes');
  if (c.req.path.endsWith('/start'))
    return c.json(await provider.start({ isRenewable: c.req.query('renewable') !== 'false' }));
  checkContentType((name) => c.req.header(name));
  if (Number(c.req.header('content-length') ?? Infinity) > signInBodyBytesMax)
    throw new HttpError(400, `the body needs a Content-Length of at most ${signInBodyBytesMax}`);
  await bodies.with(incoming, async (body) => {
    const signIn = await provider.finish(responseIn(body));
    // Rethrow a refusal without its `WWW-Authenticate` header, which would open the browser's password dialog.
    const { principal } = await c.var.node.identify(incoming, signIn.authorization).catch((error: unknown) => {
      throw error instanceof HttpError ? new HttpError(error.status, error.message) : error;
    });
    c.header('set-cookie', await sessions.open(incoming, principal.name, signIn));
  });
  return c.body(null, 204);
}

function responseIn(body: Uint8Array): SignInResponse {
  try {
    const { verifier, query } = JSON.parse(Buffer.from(body).toString()) as Record<string, unknown>;
    if (typeof verifier === 'string' && typeof query === 'string') return { verifier, query };
  } catch {
    // The error below covers this too.
  }
  throw new HttpError(400, 'the body must be JSON with the texts verifier and query');
}
