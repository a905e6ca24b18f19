/**
 * The HTTP listener for operators: `/livez`, `/readyz`, `/readyz/clients`, `/readyz/replicas`, `/metrics`. These need no framework,
 * which would add a fifth to the start time of a node. It hands all other paths to the node's API.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ConnectionSecurity, hostAndPort, listenOn, messageOf, NetworkError, socketPathOf } from '@ottla/base';
import { listenOnSocket } from '@ottla/rpc';
import { httpConnectionsMax, httpHeaderBytesMax, httpRequestMsMax } from '../limits.ts';
import type { HttpSecurity } from './http-security.ts';
import { httpAcceptBacklog, httpIdleCrowdedMsMax, httpIdleMsMax } from './limits.ts';
import { LiveConnections, PortRequest } from './live-connections.ts';

type Reason = string | undefined | Promise<string | undefined>;

/** The functions of the node that the HTTP listener needs. */
export interface HttpListenerSource {
  readonly security: HttpSecurity;
  /** Undefined if the node is ready; otherwise a sentence with the reason. */
  notReadyBecause(): Reason;
  /** Like `notReadyBecause`, but undefined also for a broker that serves its partitions without a metadata leader. */
  notServingBecause(): Reason;
  /** Undefined if the node is ready and its replicas are in sync; otherwise a sentence with the reason. */
  notInSyncBecause(): Reason;
  scrape(): Promise<string>;
  /** What serves the other paths, or why nothing does. */
  api(): Api | { readonly status: 404 | 503; readonly reason: string };
}

interface Api {
  handle(request: IncomingMessage, response: ServerResponse, security: ConnectionSecurity): Promise<void>;
}

export interface HttpListener {
  readonly port: number;
  /** Frees the port. Open connections stay until `close`. */
  stopListening?(): void;
  close(): Promise<void>;
}

interface PlainResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string | Uint8Array;
}

type Route = () => PlainResponse | Promise<PlainResponse>;
type Routes = ReadonlyMap<string, Route>;

function routesOf(source: HttpListenerSource): Routes {
  const type = 'text/plain; version=0.0.4; charset=utf-8';
  return new Map<string, Route>([
    ['/livez', () => json(200, { status: 'live' })],
    ['/readyz', () => readiness(source.notReadyBecause())],
    ['/readyz/clients', () => readiness(source.notServingBecause())],
    ['/readyz/replicas', coalesced(() => readiness(source.notInSyncBecause()))],
    ['/metrics', coalesced(async () => ({ status: 200, type, body: Buffer.from(await source.scrape()) }))],
  ]);
}

/** For a route whose work grows with the partitions. It runs once at a time, and the requests that have arrived meanwhile share the next run. */
function coalesced(route: Route): Route {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<PlainResponse> | undefined;
  const run = async (): Promise<PlainResponse> => {
    await running;
    await nextTurn();
    next = undefined;
    const result = (async () => route())();
    running = result.catch(() => undefined);
    return result;
  };
  return () => (next ??= run());
}

/** Opens the listener, on a socket if `host` is `unix:PATH`. Fails with a `NetworkError` if the port cannot be used. */
export async function openHttpListener(host: string, port: number, source: HttpListenerSource): Promise<HttpListener> {
  const limits = {
    requestTimeout: httpRequestMsMax,
    headersTimeout: httpRequestMsMax,
    keepAliveTimeout: httpIdleMsMax,
    maxHeaderSize: httpHeaderBytesMax,
  };
  const routes = routesOf(source);
  const server = createServer({ ...limits, IncomingMessage: PortRequest }, (request, response) => {
    adaptIdleTimeout(server);
    void handle(source, routes, request, response);
  });
  server.maxConnections = httpConnectionsMax;
  const live = new LiveConnections(server, {
    handle: (request, response) => handle(source, routes, request, response),
    refuse: (request, response, reason) => send(request, response, unavailable(reason)),
  });
  const dropHandshakes = source.security.guard(server);
  const path = socketPathOf(host);
  const listening =
    path === undefined ? listenOn(host, (address) => listen(server, address, port)) : listenOnSocket(server, path);
  await listening.catch((error: unknown) => {
    live.close();
    throw error;
  });
  const address = server.address();
  return {
    port: typeof address === 'object' && address !== null ? address.port : port,
    stopListening: () => void server.close(),
    close: () => {
      dropHandshakes();
      live.close();
      return close(server);
    },
  };
}

function adaptIdleTimeout(server: Server): void {
  server.getConnections((_error, count) => {
    const isCrowded = server.maxConnections - count < httpConnectionsMax / 2;
    server.keepAliveTimeout = isCrowded ? httpIdleCrowdedMsMax : httpIdleMsMax;
  });
}

async function handle(
  source: HttpListenerSource,
  routes: Routes,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const result = await dispatch(source, routes, request, response).catch((error: unknown) =>
    json(500, { error: messageOf(error) }),
  );
  if (result !== undefined && !response.headersSent) send(request, response, result);
}

function send(request: IncomingMessage, response: ServerResponse, { status, type, body }: PlainResponse): void {
  // No route here uses a request body. A body is dropped, and the time limit closes a connection whose body never ends.
  request.resume();
  response.writeHead(status, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
    'x-content-type-options': 'nosniff',
    ...(status === 405 ? { allow: 'GET, HEAD' } : {}),
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

/** Checks and routes a request. Returns the response to send; undefined if the API has sent it already. */
async function dispatch(
  source: HttpListenerSource,
  routes: Routes,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<PlainResponse | undefined> {
  request.url = withSingleSlashes(request.url ?? '');
  const [path = ''] = request.url.split('?');
  const route = routes.get(path);
  const security = source.security.check(request, route !== undefined && path !== '/metrics');
  if ('error' in security) return json(security.status, { error: security.error });
  if (route === undefined) {
    const api = source.api();
    if ('handle' in api) return api.handle(request, response, security).then(() => undefined, unavailable);
    const knownPaths = [...routes.keys()].join(', ');
    const error = `there is no such path; the paths are ${knownPaths}; the web console, the Schema Registry and the REST API are not served, because ${api.reason}`;
    return json(api.status, { error, error_code: api.status, message: error });
  }
  if (request.method !== 'GET' && request.method !== 'HEAD') return json(405, { error: 'this path supports only GET' });
  return route();
}

/** Collapses repeated slashes in the path, which a client sends if its base URL ends with one. All checks see only the result. */
function withSingleSlashes(target: string): string {
  return target.replace(
    /^(https?:\/\/)?([^?]*)/,
    (_, scheme: string | undefined, path: string) => (scheme ?? '') + path.replace(/\/{2,}/g, '/'),
  );
}

/** A 503 response whose body has the error fields of both the REST API and the Schema Registry. */
function unavailable(reason: unknown): PlainResponse {
  const error = messageOf(reason);
  return json(503, { error, code: 'UNAVAILABLE', error_code: 503, message: error });
}

async function readiness(pendingReason: Reason): Promise<PlainResponse> {
  const reason = await pendingReason;
  return reason === undefined ? json(200, { status: 'ready' }) : json(503, { status: 'not ready', reason });
}

function json(status: number, content: object): PlainResponse {
  return { status, type: 'application/json; charset=utf-8', body: `${JSON.stringify(content)}\n` };
}

function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      reject(listenError(error, host, port));
    });
    server.listen({ host, port, backlog: httpAcceptBacklog, exclusive: true }, resolve);
  });
}

function listenError(error: NodeJS.ErrnoException, host: string, port: number): NetworkError {
  if (error.code !== 'EADDRINUSE') {
    return new NetworkError('io', `the HTTP listener cannot listen on ${hostAndPort(host, port)}: ${error.message}`, {
      cause: error,
    });
  }
  const message = `HTTP port ${port} on ${host} is in use, by another program or another node; choose another with --http-port`;
  return new NetworkError('addressInUse', message, { cause: error });
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => {
      resolve();
    });
    server.closeAllConnections();
  });
}
