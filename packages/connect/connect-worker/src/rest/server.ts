/** The HTTP server of a worker: probes and metrics, and Kafka Connect's REST API behind the guards of a node's HTTP API. */
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { hostname } from 'node:os';
import { getRequestListener } from '@hono/node-server';
import { isError, listenOn, type Metrics, messageOf, ottlaVersion } from '@ottla/base';
import { ConnectConfigError } from '@ottla/connect';
import {
  Bodies,
  checkContentType,
  checkHost,
  checkOrigin,
  guardHeaders,
  HttpError,
  hasBody,
  refusalOf,
} from '@ottla/http-guards';
import { type Context, Hono } from 'hono';
import { getPath } from 'hono/utils/url';
import type { Store } from '../cluster/store.ts';
import { restConnectionsMax } from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import { codeOf } from '../tasks/task-run.ts';
import { Access } from './access.ts';
import { connectorRoutes } from './connector-routes.ts';
import { Connectors } from './connectors.ts';
import { pluginRoutes } from './plugin-routes.ts';
import type { RestEnv } from './requests.ts';
import type { ConnectErrorBody } from './responses.ts';

export interface RestOptions {
  /** Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** Default: 8083. */
  readonly port?: number | undefined;
  /** The certificate and key in PEM. Default: plain HTTP. */
  readonly https?: { readonly cert: Buffer; readonly key: Buffer } | undefined;
  /** Names by which a worker without logins may be reached, beside its addresses. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Serves the API beyond loopback although the cluster has no logins. */
  readonly allowAnonymous?: boolean | undefined;
}

interface RestParts {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly metrics: Metrics;
  isJoined(): boolean;
}

interface RestServer {
  readonly url: string;
  /** The `worker_id` in statuses. */
  readonly worker: string;
  close(): Promise<void>;
}

export async function startRestServer(parts: RestParts, options: RestOptions): Promise<RestServer> {
  const { host = '127.0.0.1', port = 8083, https } = options;
  const server = https === undefined ? createServer() : tlsServerOf(https);
  server.maxConnections = restConnectionsMax;
  await listenOn(host, (address) => listen(server, address, port));
  const { address, port: bound } = server.address() as AddressInfo;
  const name = ['0.0.0.0', '::'].includes(address) ? hostname() : host;
  const worker = `${name.includes(':') ? `[${name}]` : name}:${bound}`;
  const access = new Access(parts.runtime.client, parts.store.prefix);
  const isOnLoopback = /^(127\.|::1$)/.test(address);
  const app = createApp(parts, worker, guard(access, { ...options, isOnLoopback }));
  const listener = getRequestListener(app.fetch, { overrideGlobalObjects: false });
  server.on('request', (request, response) => void listener(request, response));
  const close = async (): Promise<void> => {
    const closed = new Promise((resolve) => server.close(resolve));
    server.closeAllConnections();
    await Promise.all([closed, access.close()]);
  };
  return { url: `${https === undefined ? 'http' : 'https'}://${worker}`, worker, close };
}

function tlsServerOf(pem: NonNullable<RestOptions['https']>): ReturnType<typeof createTlsServer> {
  try {
    return createTlsServer(pem);
  } catch (cause) {
    const message = `The REST API needs a certificate and its key in PEM, without a password (${messageOf(cause)}).`;
    throw new ConnectConfigError(message, { cause });
  }
}

type Guard = (c: Context<RestEnv>, next: () => Promise<void>) => Promise<void>;

function guard(access: Access, options: RestOptions & { readonly isOnLoopback: boolean }): Guard {
  const { isOnLoopback, allowAnonymous = false, allowedHosts = [] } = options;
  const hostNames = allowedHosts.map((name) => name.toLowerCase());
  const bodies = new Bodies();
  return async (c, next) => {
    const header = (name: string): string | undefined => c.req.header(name);
    checkOrigin(header, c.req.method);
    const isAnonymous = await access.authorize(
      { socket: c.env.incoming.socket, authorization: header('authorization') },
      ['GET', 'HEAD'].includes(c.req.method) ? 'describe' : 'write',
    );
    if (isAnonymous && !isOnLoopback && !allowAnonymous)
      throw new HttpError(
        403,
        'this port is open beyond loopback without logins; require logins, or start the worker with --allow-anonymous',
      );
    try {
      checkHost(header, { requiresLogin: !isAnonymous, isOnLoopback, hostNames });
    } catch {
      throw new HttpError(
        403,
        'the worker does not answer to this host name; use its address, or start it with --allow-host',
      );
    }
    if (hasBody(c.env.incoming)) checkContentType(header);
    await bodies.with(c.env.incoming, (body) => {
      c.set('body', body);
      return next();
    });
  };
}

/** Without a slash at its end. A client whose base URL ends with a slash sends two in a row. */
const pathOf = (request: Request): string =>
  getPath(request)
    .replace(/\/+/g, '/')
    .replace(/(?<=.)\/$/, '');

function createApp(parts: RestParts, worker: string, guarded: Guard): Hono<RestEnv> {
  const { runtime, store, metrics } = parts;
  const connectors = new Connectors(runtime, store, worker);
  const app = new Hono<RestEnv>({ getPath: pathOf });
  app.use((c, next) => {
    for (const [name, value] of Object.entries(guardHeaders)) c.header(name, value);
    return next();
  });
  app.get('/livez', (c) => c.text('ok\n'));
  app.get('/metrics', async (c) => c.text(await metrics.scrape()));
  app.get('/health', (c) =>
    parts.isJoined()
      ? c.json({ status: 'healthy', message: 'Worker has completed startup and is ready to handle requests.' })
      : c.json(
          { status: 'starting', message: 'The worker is not a member of its group. Its log has the reason.' },
          503,
        ),
  );
  app.use(guarded);
  app.get('/', async (c) => {
    const { clusterId } = await runtime.admin.describeCluster();
    return c.json({ version: ottlaVersion, commit: 'ottla', kafka_cluster_id: clusterId });
  });
  app.route('/connectors', connectorRoutes(connectors));
  app.route('/connector-plugins', pluginRoutes(runtime, connectors));
  const refuse = (c: Context, { status, message, details }: HttpError): Response =>
    c.json({ error_code: status, message } satisfies ConnectErrorBody, status, details.headers);
  app.notFound((c) => refuse(c, new HttpError(404, 'HTTP 404 Not Found')));
  app.onError((error, c) => {
    const refusal = codeOf(error) === 'CONNECT_CONFIG' ? new HttpError(400, error.message) : refusalOf(error);
    if (refusal !== undefined) return refuse(c, refusal);
    runtime.logger.error('connect.request.failed', { detail: isError(error) ? error.stack : messageOf(error) });
    return refuse(c, new HttpError(500, 'the request failed on the worker, which has logged why'));
  });
  return app;
}

function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => {
      reject(
        new ConnectConfigError(
          `The worker cannot listen on ${host}:${port} (${codeOf(cause)}). Choose another --port or --host.`,
          { cause },
        ),
      );
    });
    server.listen({ host, port, exclusive: true }, resolve);
  });
}
