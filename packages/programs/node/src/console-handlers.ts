/** The handlers that mount the web console in an application. They load the rest with their first request. */
import { types } from 'node:util';
import { type Mount, type MountPoint, mountPointKey } from './http/mount/mount-point.ts';
import type { Node } from './launch/start-node.ts';
import { invalidSettings, type NodeError } from './node-error.ts';

/** The options of `consoleHandler` and `consoleFetchHandler`. */
export interface ConsoleHandlerOptions<AppRequest> {
  /**
   * Checks your application's login, for each request. Any result but `true` refuses the request with status 403, and so does an
   * exception. Unless the node requires logins of its own, an admitted user can read, change and delete everything.
   */
  readonly admit: (request: AppRequest) => boolean | Promise<boolean>;
  /** The path of the console in the URLs of your requests, such as `/admin/queues`. Default: `/`, or the path of Express's `app.use`. */
  readonly path?: string;
  /**
   * By the name of a queue or topic, a function that gets the data of a job or record, and returns what the console shows instead.
   * While a key names no queue or topic, the console shows only the data of topics that have a formatter.
   *
   * @example
   * const formatters = { emails: (data: { to: string }) => ({ ...data, to: '***' }) };
   */
  readonly formatters?: Readonly<Record<string, (data: never) => unknown>>;
}

/** A request of Node's HTTP server, or of a framework that extends it. */
export interface HttpServerRequest {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: { readonly [name: string]: string | string[] | undefined; readonly cookie?: string | undefined };
}

/**
 * Serves the web console of a node in Node's HTTP server, Express, Fastify or NestJS, behind your own login. The handler passes requests outside
 * of `path` to `next`, if there is one.
 *
 * @example
 * const node = await startNode({ dataDir: 'ottla-data' });
 * const adminCookies = new Set<string | undefined>();
 * const handler = consoleHandler(node, { path: '/admin/queues', admit: ({ headers }) => adminCookies.has(headers.cookie) });
 */
export function consoleHandler<AppRequest extends HttpServerRequest>(
  node: Node,
  options: ConsoleHandlerOptions<AppRequest>,
): (request: AppRequest, response: object, next?: () => void) => Promise<void> {
  const mount = mountOf('consoleHandler', node, options);
  return async (request, response, next) => {
    const { serveInServer } = await import('./http/mount/in-server.ts');
    await serveInServer(mount, request, response, next);
  };
}

/**
 * Like `consoleHandler`, for frameworks that use `Request` and `Response`, such as Next.js, SvelteKit, Nuxt and Hono. A handler has no
 * state, so you can create one for each request if `admit` needs your framework's context.
 *
 * @example
 * const node = await startNode({ dataDir: 'ottla-data' });
 * const adminCookies = new Set<string | null>();
 * const handler = consoleFetchHandler(node, {
 *   path: '/admin/queues',
 *   admit: ({ headers }) => adminCookies.has(headers.get('cookie')),
 * });
 */
export function consoleFetchHandler<AppRequest extends Request = Request>(
  node: Node,
  options: ConsoleHandlerOptions<AppRequest>,
): (request: AppRequest) => Promise<Response> {
  const mount = mountOf('consoleFetchHandler', node, options);
  return async (request) => (await import('./http/mount/as-fetch.ts')).serveAsFetch(mount, request);
}

function mountOf<AppRequest>(
  name: string,
  node: { readonly nodeId: number; readonly [mountPointKey]?: MountPoint } | undefined,
  options: Partial<ConsoleHandlerOptions<AppRequest>> | undefined,
): Mount<AppRequest> {
  const invalid = (problem: string): NodeError => invalidSettings(`${name} ${problem}`);
  const point = node?.[mountPointKey];
  if (point === undefined)
    throw invalid('needs a node that runs in this process, in real time; pass the result of `await startNode(…)`');
  const { admit, path, formatters, ...others } = options ?? {};
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw invalid(`has no option ${unknown}; its options are admit, path and formatters`);
  if (typeof admit !== 'function')
    throw invalid('needs the option admit: a function that returns true if the user of a request may use the console');
  if (path !== undefined && !/^\/[^?#*]*$/.test(path))
    throw invalid(`has the path ${JSON.stringify(path)}; write one like /admin/queues, without a wildcard`);
  const isPlain = Object.prototype.toString.call(formatters ?? {}) === '[object Object]';
  if (!isPlain || Object.values(formatters ?? {}).some((one) => typeof one !== 'function'))
    throw invalid('needs formatters as an object with a function for each queue, such as { emails: (data) => data }');
  for (const [topic, formatter] of Object.entries(formatters ?? {}))
    if (types.isAsyncFunction(formatter))
      throw invalid(`has an async formatter for ${topic}; a formatter must return its result, and no promise`);
  // The paths of requests are percent-encoded.
  return { point, admit, formatters, path: path && new URL(`http://app${path}`).pathname.replace(/\/+$/, '') };
}
