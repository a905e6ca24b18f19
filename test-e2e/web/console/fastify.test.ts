/** The console in a route of Fastify, by the recipes of the reference. */
import { type ConsoleHandlerOptions, consoleHandler, startNode } from 'ottla';
import { expect, onTestFinished } from 'vitest';
import { installed } from '../../support/programs/npm-packages.ts';
import { test } from '../../support/test.ts';

interface Request {
  readonly headers: Record<string, string>;
  readonly raw: Request;
  isAdmin?: boolean;
}

interface Fastify {
  addHook(
    name: string,
    hook: (request: Request, reply: { header(name: string, value: string): void }) => Promise<void>,
  ): void;
  all(path: string, handler: (request: Request, reply: { readonly raw: object }) => unknown): void;
  register(plugin: (scope: Fastify) => Promise<void>): Promise<void>;
  removeAllContentTypeParsers(): void;
  addContentTypeParser(
    type: string,
    parse: (request: Request, body: unknown, done: (error: null) => void) => void,
  ): void;
  listen(options: object): Promise<string>;
  close(): Promise<void>;
}

test.for(['with', 'without'])('Fastify serves the console %s its body parsers', async (parsers) => {
  const { load } = await installed('e2e-fastify', { fastify: '5.12.10' });
  await using node = await startNode({ memory: true });
  const app = (load('fastify') as () => Fastify)();
  onTestFinished(() => app.close());
  app.addHook('preHandler', async (request, reply) => {
    request.isAdmin = request.headers['cookie'] === 'user=admin';
    reply.header('x-shop', 'yes');
  });
  const options: ConsoleHandlerOptions<Request> = { path: '/admin/queues', admit: ({ isAdmin }) => isAdmin === true };
  await app.register(async (scope) => {
    if (parsers === 'without') {
      scope.removeAllContentTypeParsers();
      scope.addContentTypeParser('*', (_request, _body, done) => done(null));
    }
    scope.all('/admin/queues*', consoleHandler(node, options));
  });
  const url = `${await app.listen({ host: '127.0.0.1', port: 0 })}/admin/queues`;
  const headers = { cookie: 'user=admin', accept: 'text/html' };
  const post = (path: string, body: object, type = 'application/json'): Promise<Response> =>
    fetch(url + path, {
      method: 'POST',
      headers: { cookie: 'user=admin', 'content-type': type },
      body: JSON.stringify(body),
    });

  const page = await fetch(url, { headers });
  expect([page.headers.get('x-shop'), await page.text()]).toEqual([
    'yes',
    expect.stringContaining('./queues/console/'),
  ]);
  expect((await fetch(url)).status).toBe(403);
  expect((await post('/api/v1/topics', { name: 'orders' })).status).toBe(201);
  expect((await post('/api/v1/topics/orders/records', { value: 'a kettle' })).ok).toBe(true);
  expect(await (await fetch(`${url}/api/v1/topics/orders/events?offset=earliest`, { headers })).text()).toContain(
    'a kettle',
  );
  expect((await fetch(`${url}/api/v1/topics/orders`, { method: 'DELETE', headers })).status).toBe(204);
  const registered = await post(
    '/subjects/names/versions',
    { schema: '"string"' },
    'application/vnd.schemaregistry.v1+json',
  );
  expect(registered.status).toBe(parsers === 'with' ? 415 : 200);
});

test.for(['with', 'without'])(
  "Fastify's raw request and reply serve the console %s its body parsers",
  async (parsers) => {
    const { load } = await installed('e2e-fastify', { fastify: '5.12.10' });
    await using node = await startNode({ memory: true });
    const app = (load('fastify') as () => Fastify)();
    onTestFinished(() => app.close());
    if (parsers === 'without') {
      app.removeAllContentTypeParsers();
      app.addContentTypeParser('*', (_request, _body, done) => done(null));
    }
    const handler = consoleHandler(node, { path: '/admin', admit: () => true });
    app.all('/admin*', (request, reply) => handler(request.raw, reply.raw));
    const url = `${await app.listen({ host: '127.0.0.1', port: 0 })}/admin/api/v1/topics`;

    const headers = { 'content-type': 'application/json' };
    const created = await fetch(url, { method: 'POST', headers, body: '{"name":"orders"}' });

    expect((await fetch(url)).status).toBe(200);
    if (parsers === 'without') expect(created.status).toBe(201);
    else expect(await created.text()).toContain('pass its own request and reply');
  },
);
