/** Forwards the REST API of Kafka Connect to a worker, with the caller's own login, so that a page reaches it at the node's origin. */
import { messageOf } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import { type Context, Hono } from 'hono';
import type { HttpEnv } from './context.ts';
import { connectProbeMsMax, connectResponseMsMax, connectWorkerKeptMs } from './limits.ts';

/** The cached address of a worker. Each search probes without a login, which the audit log records as a failed one. */
interface CachedWorker {
  url: string;
  untilMs: number;
}

export function connectRoutes(): Hono<HttpEnv> {
  const routes = new Hono<HttpEnv>();
  const chosen: CachedWorker = { url: '', untilMs: -Infinity };
  for (const path of ['/connectors/*', '/connector-plugins/*']) routes.all(path, (c) => forward(c, chosen));
  return routes;
}

async function forward(c: Context<HttpEnv>, chosen: CachedWorker): Promise<Response> {
  const { node, authorization, body } = c.var;
  const { pathname, search } = new URL(c.req.url);
  // Segments such as `..` are resolved now, and must not have left these paths.
  if (!pathname.startsWith('/connect/connector')) throw new HttpError(404, 'Connect has no such path');
  const nowMs = node.platform.clock.monotonicMs();
  if (nowMs >= chosen.untilMs)
    Object.assign(chosen, { url: await findWorker(c), untilMs: nowMs + connectWorkerKeptMs });
  const login = node.requiresLogin && authorization !== undefined ? { authorization } : {};
  const response = await fetch(`${chosen.url}${pathname.slice('/connect'.length)}${search}`, {
    method: c.req.method,
    headers: { accept: 'application/json', 'content-type': 'application/json', ...login },
    body: body.length === 0 || c.req.method === 'GET' || c.req.method === 'HEAD' ? null : body,
    redirect: 'error',
    signal: AbortSignal.timeout(connectResponseMsMax),
  }).catch((error: unknown) => {
    chosen.untilMs = -Infinity;
    throw new HttpError(504, `the Connect worker did not answer, and may have done the request: ${reasonOf(error)}`);
  });
  if (response.status === 401) {
    await response.body?.cancel();
    throw new HttpError(
      403,
      'the Connect worker does not accept your login; it needs a password or token of this cluster',
    );
  }
  const status = response.status as 200;
  return response.body === null
    ? c.body(null, status)
    : c.body(response.body, status, { 'content-type': 'application/json' });
}

/** The first worker that responds. One without logins would give every user of this node all rights on its connectors. */
async function findWorker(c: Context<HttpEnv>): Promise<string> {
  const { connectUrls, requiresLogin } = c.var.node;
  if (connectUrls.length === 0)
    throw new HttpError(404, 'this node knows no Connect worker; name the workers in its setting http.connect.urls');
  let reason = '';
  for (const given of connectUrls) {
    const url = (given.includes('://') ? given : `http://${given}`).replace(/\/+$/, '');
    const signal = AbortSignal.timeout(given === connectUrls.at(-1) ? connectResponseMsMax : connectProbeMsMax);
    const probe = await fetch(`${url}/connector-plugins`, { redirect: 'error', signal }).catch(reasonOf);
    if (typeof probe === 'string') reason = probe;
    else {
      await probe.body?.cancel();
      if (!requiresLogin || probe.status === 401) return url;
      if (probe.ok)
        throw new HttpError(403, 'this node requires logins, and its Connect worker does not; switch them on there');
      reason = `status ${probe.status}`;
    }
  }
  throw new HttpError(503, `no Connect worker of the setting http.connect.urls answers: ${reason}`);
}

function reasonOf(error: unknown): string {
  return messageOf((error as { readonly cause?: unknown }).cause ?? error);
}
