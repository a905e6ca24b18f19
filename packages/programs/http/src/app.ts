/** The routes of a node, behind the checks that every request passes: host, origin, login, content type, size. */
import { isError, messageOf } from '@ottla/base';
import {
  Bodies,
  checkConsoleOrigin,
  checkContentType,
  checkHost,
  checkMountedOrigin,
  guardHeaders,
  HttpError,
  hasBody,
  parsedBytesOf,
  RequestBudget,
} from '@ottla/http-guards';
import { type Context, Hono } from 'hono';
import { getPathNoStrict } from 'hono/utils/url';
import { ClientPool } from './caller-clients.ts';
import { connectRoutes } from './connect-routes.ts';
import { consolePage, isForConsole } from './console-page.ts';
import type { HttpEnv } from './context.ts';
import { LoginSessions } from './guards/login-sessions.ts';
import { httpPagesAtOnceMax, httpParsedBytesMax } from './limits.ts';
import { KeyTokens } from './live/key-tokens.ts';
import { LiveReaders } from './live/live-readers.ts';
import type { Incoming, NodeAccess } from './node-access.ts';
import { routeRefusalOf } from './refusal.ts';
import { registryRoutes } from './registry/routes.ts';
import type { RegistryErrorBody, RestErrorBody } from './response-types.ts';
import { recordJson } from './rest/record-shape.ts';
import { restPrefix, restRoutes } from './rest/routes.ts';
import { isSignInRequest, signInStep } from './sign-in-requests.ts';
import { isTokenRequest, withToken } from './token-requests.ts';

export interface HttpRoutes {
  /** `target` is the path with the query, as in the first line of a request. */
  handle(method: string, target: string, incoming: Incoming): Promise<Response>;
  /** Each route as `GET /subjects/:subject`. Each has a rule in `httpRules`. */
  readonly names: readonly string[];
  /** Ends the requests that read records, and closes the clients. */
  close(): Promise<void>;
}

export function createHttpRoutes(node: NodeAccess): HttpRoutes {
  const pool = new ClientPool(node);
  const bodies = new Bodies();
  const parsing = new RequestBudget(httpParsedBytesMax, node.platform.timers);
  const pages = new RequestBudget(httpPagesAtOnceMax, node.platform.timers);
  const sessions = new LoginSessions(node);
  const live = new LiveReaders(node, (record) => recordJson(record, 'text'));
  const tokens = new KeyTokens(node);
  const app = new Hono<HttpEnv>({ getPath });
  app.use(async (c, next) => {
    const header = (name: string): string | undefined => c.req.header(name);
    for (const [name, value] of Object.entries(guardHeaders)) c.header(name, value);
    c.set('node', node);
    c.set('live', live);
    c.set('tokens', tokens);
    if (isTokenRequest(c)) return withToken(c, next);
    const isMounted = c.env.incoming.mount !== undefined;
    if (!isMounted) checkHost(header, node);
    // A script tag cannot prove its origin behind a proxy. The files are public, and their headers keep other origins from using them.
    if (isForConsole(c)) return consolePage(c, node);
    if (isMounted) checkMountedOrigin(header, c.req.method);
    else checkConsoleOrigin(header, c.req.method, node);
    if (isSignInRequest(c)) return signInStep(c, sessions, bodies);
    const { caller, authorization, hasSessionEnded } = await sessions.identify(c.env.incoming);
    if (hasBody(c.env.incoming)) checkContentType(header);
    c.set('caller', caller);
    c.set('authorization', authorization);
    c.set('hasSessionEnded', hasSessionEnded);
    c.set('sessions', sessions);
    c.set('pages', pages);
    await bodies.with(c.env.incoming, (body) =>
      pool.with(caller, (clients) => {
        c.set('body', body);
        c.set('clients', clients);
        return parsing.with(parsedBytesOf(body), next);
      }),
    );
    return undefined;
  });
  app.route(restPrefix, restRoutes(node.platform.timers));
  app.route('/connect', connectRoutes());
  app.route('/', registryRoutes());
  app.notFound((c) => refuse(c, new HttpError(404, noSuchPath), { error: noSuchPath }));
  app.onError((error, c) => {
    const refusal = routeRefusalOf(error);
    if (refusal !== undefined) return refuse(c, refusal);
    node.platform.logger.error('http.request.failed', { detail: isError(error) ? error.stack : messageOf(error) });
    return refuse(c, new HttpError(500, 'the request failed on the node, which has logged why'));
  });
  return {
    handle: async (method, target, incoming) => {
      const request = requestOf(method, target, incoming);
      return request === undefined ? new Response(null, { status: 400 }) : app.fetch(request, { incoming });
    },
    names: app.routes.filter(({ method }) => method !== 'ALL').map(({ method, path }) => `${method} ${path}`),
    close: () => {
      live.close();
      return pool.close();
    },
  };
}

/** Undefined for a target that is no path, and for a method such as TRACE. The host counts only as a header. */
function requestOf(method: string, target: string, incoming: Incoming): Request | undefined {
  const headers = Object.entries(incoming.headers).map(([name, value]): [string, string] => [name, String(value)]);
  try {
    return new Request(target.startsWith('/') ? `http://node${target}` : target, { method, headers });
  } catch {
    return undefined;
  }
}

/** Browsers and HTTP libraries remove the segments `.` and `..`, also escaped ones. So these two names are written `=.` and `=..`. */
function getPath(request: Request): string {
  return getPathNoStrict(request).replace(/\/=(\.\.?)(?=\/|$)/g, '/$1');
}

const noSuchPath = `there is no such path; the paths are /livez, /readyz, /readyz/clients, /readyz/replicas, /metrics, those of the Schema Registry such as /subjects, and those in ${restPrefix}/openapi.json`;

/** Clients of the Schema Registry need `error_code` and `message`, also for a path that they only try. */
function refuse(
  c: Context<HttpEnv>,
  { status, message, code, details }: HttpError,
  outsideApi: { error?: string } = {},
): Response {
  const body: RestErrorBody | RegistryErrorBody = c.req.path.startsWith('/api/')
    ? { error: message, code, ...details.more }
    : { error_code: details.errorCode ?? status, message, ...outsideApi };
  return c.json(body, status, details.headers);
}
