/** A cluster of three nodes with a bucket and a Connect worker, and the clients that check what the console has done. */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { defineSink, warn } from '@ottla/connect';
import { startWorker } from '@ottla/connect-worker';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { audience, type Issuer, startIssuer } from '../../security/logins/issuer.ts';
import { freePort } from '../../support/ports.ts';
import type { Visitor } from './browser.ts';

export const password = 'pässword: of the test';
export const markup = '<img src=x onerror="document.title=1">';

export interface Stage {
  readonly cluster: Cluster;
  /** Of the console of the first node. Without logins, it is behind a proxy with a path prefix. */
  readonly url: string;
  readonly client: { readonly bootstrapServers: string };
  readonly issuer: Issuer;
  readonly admin: Admin;
  readonly producer: Producer;
  /** The settings with which the connector `probe` has started last. */
  readonly started: { label?: string | undefined; secret?: string | undefined; times: number };
  /** Calls the first node as a super user. */
  call(method: string, path: string, body?: unknown): Promise<ReturnType<typeof JSON.parse>>;
  close(): Promise<void>;
}

export interface Scene extends Stage {
  readonly visitor: Visitor;
  /** `Visitor.inspect` in one of the passes. */
  inspect(name: string): Promise<void>;
}

export type Tasks = Readonly<Record<string, (scene: Scene) => Promise<void>>>;

export async function startStage(hasLogins: boolean, directory: string): Promise<Stage> {
  writeFileSync(join(directory, 'password'), password);
  mkdirSync(join(directory, 'bucket'));
  const issuer = await startIssuer();
  const logins = {
    'security.protocol': 'SASL_PLAINTEXT',
    'security.inter.broker.protocol': 'PLAINTEXT',
    'super.users': 'User:admin',
    'admin.password.file': join(directory, 'password'),
    'sasl.oauthbearer.jwks.endpoint.url': `${issuer.url}/keys`,
    'sasl.oauthbearer.expected.issuer': issuer.url,
    'sasl.oauthbearer.expected.audience': audience,
  };
  const port = await freePort();
  const settings = {
    'http.connect.urls': `http://127.0.0.1:${port}`,
    'remote.storage.url': pathToFileURL(join(directory, 'bucket')).href,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    ...(hasLogins ? logins : {}),
  };
  const cluster = await startCluster({ settings });
  const client = {
    bootstrapServers: cluster.grpcBootstrap,
    ...(hasLogins ? { sasl: { username: 'admin', password } } : {}),
  };
  const started: Stage['started'] = { times: 0 };
  const probe = defineSink({
    name: 'probe',
    doc: 'Tells the test its settings.',
    settings: {
      label: { type: 'string', required: true, doc: 'The word `broken` fails the task, and `lossy` causes a warning.' },
      secret: { type: 'password', required: true, doc: 'Any text.' },
    },
    start: ({ label, secret }, context) => {
      Object.assign(started, { label, secret, times: started.times + 1 });
      if (label === 'broken') throw new Error('the archive is unreachable');
      if (label === 'lossy') warn(context, `The column ${markup} is left out.`);
      return { put: () => undefined };
    },
  });
  const worker = await startWorker({
    client,
    port,
    plugins: [probe],
    secretKey: 'the key of the worker in these tests',
  });
  const httpPort = cluster.nodes[0]!.ports.http;
  const proxy = await startProxy(httpPort);
  const [admin, producer] = [new Admin(client), new Producer(client)];
  const headers = {
    'content-type': 'application/json',
    // The node may close an idle connection just as it is used again.
    connection: 'close',
    authorization: `Basic ${Buffer.from(`admin:${password}`).toString('base64')}`,
  };
  return {
    ...{ cluster, client, issuer, admin, producer, started },
    url: hasLogins
      ? `http://127.0.0.1:${httpPort}/`
      : `http://127.0.0.1:${(proxy.address() as AddressInfo).port}${prefix}/`,
    call: async (method, path, body) => {
      const response = await fetch(`http://127.0.0.1:${httpPort}/${path}`, {
        method,
        headers,
        body: body === undefined ? null : JSON.stringify(body),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
      return text === '' ? undefined : JSON.parse(text);
    },
    close: async () => {
      proxy.close().closeAllConnections();
      await Promise.all([worker.close(), admin.close(), producer.close(0)]);
      await cluster.stop();
      issuer.close();
    },
  };
}

const prefix = '/tools/ottla';

async function startProxy(port: number): Promise<ReturnType<typeof createServer>> {
  const proxy = createServer((incoming, outgoing) => {
    const { method, headers, url = '' } = incoming;
    if (!url.startsWith(`${prefix}/`)) return void outgoing.writeHead(404).end();
    const forwarded = request(
      { host: '127.0.0.1', port, method, headers, path: url.slice(prefix.length), agent: false },
      (response) =>
        response
          .on('error', () => outgoing.destroy())
          .pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    incoming.pipe(forwarded).on('error', () => outgoing.destroy());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return proxy;
}
