/** Serves the files of the web console. They contain no data of the cluster, so they need no login. */

import { HttpError } from '@ottla/http-guards';
import type { Context } from 'hono';
import type { HttpEnv } from './context.ts';
import type { NodeAccess } from './node-access.ts';

const types = new Map([
  ['html', 'text/html; charset=utf-8'],
  ['js', 'text/javascript; charset=utf-8'],
  ['css', 'text/css; charset=utf-8'],
  ['svg', 'image/svg+xml'],
]);

/** No inline code and no other origin. With Trusted Types, the browser refuses to turn any text into markup. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
].join('; ');

/** Clients of the Schema Registry ask for `/` too, and expect JSON. */
export function isForConsole({ req }: Context<HttpEnv>): boolean {
  if (req.method !== 'GET' && req.method !== 'HEAD') return false;
  return req.path.startsWith('/console/') || (req.path === '/' && /^text\/html/.test(req.header('accept') ?? ''));
}

export async function consolePage(c: Context<HttpEnv>, node: NodeAccess): Promise<Response> {
  const isPage = c.req.path === '/';
  const name = isPage ? 'index.html' : c.req.path.slice('/console/'.length);
  const type = types.get(name.split('.').at(-1) ?? '');
  const packed = type === undefined ? undefined : await node.consoleFile(name);
  if (type === undefined || packed === undefined)
    throw new HttpError(404, isPage ? 'this build of Ottla has no web console' : 'the web console has no such file');
  const headers = {
    'content-type': type,
    vary: 'accept, accept-encoding',
    'referrer-policy': 'no-referrer',
    // The names of the other files change with their content.
    ...(isPage ? { 'content-security-policy': policy } : { 'cache-control': 'max-age=31536000, immutable' }),
  };
  const body = new Blob([packed as Uint8Array<ArrayBuffer>]).stream();
  const linkPrefix = c.env.incoming.mount?.linkPrefix ?? '';
  if (isPage && linkPrefix !== '') {
    const page = await new Response(body.pipeThrough(new DecompressionStream('gzip'))).text();
    return c.body(page.split('="console/').join(`="${linkPrefix}console/`), 200, headers);
  }
  if (/\bgzip\b/.test(c.req.header('accept-encoding') ?? ''))
    return c.body(body, 200, { ...headers, 'content-encoding': 'gzip' });
  return c.body(body.pipeThrough(new DecompressionStream('gzip')), 200, headers);
}
