/** Workers in this process: failures and secrets, guards, logins, and back-pressure. */
import { deepStrictEqual, doesNotMatch, match, ok, strictEqual } from 'node:assert';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { defineSource, type Plugin } from '@ottla/connect';
import { createConnectLogger, runConnectors, sourceQueueBytesMax, startWorker } from '@ottla/connect-worker';
import { startCluster } from '@ottla/node';
import { callRest, type RestResponse } from '../../support/connect-worker.ts';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { sleep, until } from '../../support/wait.ts';
import { type Environment, linesOf, pluginFile, readAll, sequenceLengths, text, waitMs } from './common.ts';

const secretKey = 'the key of the workers in these tests';

const loadPlugins = async (): Promise<Plugin[]> => (await import(pathToFileURL(pluginFile).href)).plugins;

/** C11, C12 and U9. */
export async function outageAndSecrets(environment: Environment): Promise<void> {
  const seen: string[] = [];
  const worker = await startWorker({
    ...{ client: { bootstrapServers: environment.grpc }, group: 'secrets', port: 0, plugins: await loadPlugins() },
    ...{ directories: [environment.folder], variables: { CONNECT_PASSWORD: 'marker-of-variable' } },
    secretKey,
    logger: createConnectLogger({ level: 'debug', destination: { write: (line) => void seen.push(line) } }),
  });
  const rest = async (method: string, path: string, body?: unknown): Promise<RestResponse> => {
    const response = await callRest(worker.url + path, { method, body });
    seen.push(JSON.stringify(response));
    return response;
  };
  const untilTask = (name: string, pattern: RegExp): Promise<unknown> =>
    until(
      `${name} matches ${pattern.source}`,
      async () => {
        const { state, trace = 'fine' } = (await rest('GET', `/connectors/${name}/tasks/0/status`)).body;
        return pattern.test(`${state} ${trace}`);
      },
      waitMs,
    );
  const [outage, file] = [join(environment.folder, 'outage'), join(environment.folder, 'secret.txt')];
  const common = { ...text, outage, url: 'db://me:marker-of-url@host/x', 'errors.retry.delay.max.ms': '200' };
  const source = {
    ...common,
    'connector.class': 'numbers',
    topic: 'secret',
    pause: '20ms',
    password: 'marker-literal',
  };
  const sink = { ...common, 'connector.class': 'append', topics: 'secret', file, password: '${env:CONNECT_PASSWORD}' };
  try {
    strictEqual((await rest('POST', '/connectors', { name: 'in', config: source })).status, 201);
    await untilTask('in', /RUNNING fine/);
    await until(
      'there are records',
      async () => (await readAll(environment, 'secret').catch(() => [])).length > 0,
      waitMs,
    );
    writeFileSync(outage, '');
    strictEqual((await rest('PUT', '/connectors/out/config', sink)).status, 201);
    await untilTask('in', /^FAILED the server is down \(db:\/\/me:\*{8}@host\/x \*{8}\)/);
    await untilTask('out', /^RUNNING the server is down .*\$\{env:CONNECT_PASSWORD\}/);
    const { body: shown } = await rest('GET', '/connectors/in/config');
    const checked = await rest('PUT', '/connector-plugins/numbers/config/validate?check=true', shown);
    match(checked.body.findings[0].message, /the server is down/);
    deepStrictEqual((await rest('GET', '//connectors/in//config/')).body, shown);
    for (const path of ['?expand=info&expand=status', '/in', '/in/tasks', '/out/topics'])
      await rest('GET', `/connectors${path}`);
    for (const key of ['sequences', 'outage', 'errors.tolerance'])
      strictEqual((await rest('PATCH', '/connectors/in/config', { [key]: '/${env:CONNECT_PASSWORD}' })).status, 400);

    strictEqual((await rest('PUT', '/connectors/in/config', { ...shown, step: '3' })).status, 200);
    deepStrictEqual((await rest('GET', '/connectors/in/config')).body, { ...shown, step: '3' });
    rmSync(outage);
    await Promise.all(['in', 'out'].map((name) => untilTask(name, /RUNNING fine/)));
    await until('the sink has recovered', () => linesOf(file).length > 0, waitMs);

    await rest('PUT', '/connectors/out/stop');
    strictEqual((await rest('DELETE', '/connectors/out/offsets')).status, 200, seen.at(-1));
    deepStrictEqual((await rest('GET', '/connectors/out/offsets')).body, { offsets: [] });
    deepStrictEqual((await rest('GET', '/connectors/in/topics')).body, { in: { topics: ['secret'] } });
    seen.push(await (await fetch(`${worker.url}/metrics`)).text());
    await guards(worker.url, rest);
  } finally {
    await worker.close();
  }
  match(seen.join('\n'), /server\.down/);
  doesNotMatch(seen.join('\n'), /marker-/);
  sequenceLengths(await readAll(environment, 'secret'));
}

async function guards(
  url: string,
  rest: (method: string, path: string, body?: unknown) => Promise<RestResponse>,
): Promise<void> {
  const statusOf = (headers: Record<string, string>): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const options = { method: 'POST', headers: { 'content-type': 'application/json', ...headers } };
      request(`${url}/connectors`, options, (response) => resolve(response.resume().statusCode))
        .on('error', reject)
        .end('{');
    });
  const cases = [{}, { origin: 'http://other.example' }, { host: 'other.example' }, { 'content-type': 'text/plain' }];
  deepStrictEqual(await Promise.all(cases.map(statusOf)), [400, 403, 403, 415]);
  const refused = [
    { file: '../outside.txt' },
    { 'connector.class': pluginFile },
    { password: '${env:UNLISTED}' },
    { password: '${file:secret.txt}' },
  ];
  for (const change of refused) strictEqual((await rest('PATCH', '/connectors/out/config', change)).status, 400);
}

export async function logins(): Promise<void> {
  const cluster = await startCluster({ brokers: 1, security: true });
  const client = { bootstrapServers: cluster.grpcBootstrap, ...cluster.security!.clientOptions };
  const admin = new Admin(client);
  const plugins = await loadPlugins();
  // The worker has only the rights that the guide names.
  await admin.users.create('worker', 'worker-password');
  const resources = [
    ['key', '/connect/connect/'],
    ['topic', 'connect-'],
    ['group', 'connect-'],
    ['transactionalId', 'connect-'],
    ['topic', 'guarded'],
  ] as const;
  await admin.acls.create(
    resources.map(([resourceType, resourceName]) => ({
      principal: 'worker',
      operation: 'all',
      pattern: 'prefixed',
      resourceType,
      resourceName,
    })),
  );
  const own = { ...client, sasl: { username: 'worker', password: 'worker-password' } };
  const log: string[] = [];
  const logger = createConnectLogger({ level: 'warn', destination: { write: (line) => void log.push(line) } });
  const worker = await startWorker({ client: own, port: 0, plugins, logger, secretKey });
  const pem = readFileSync(join(cluster.security!.directory, 'node-1.pem'));
  const encrypted = await startWorker({ client: own, port: 0, plugins, secretKey, https: { cert: pem, key: pem } });
  try {
    for (const name of ['reader', 'stranger', 'late']) await admin.users.create(name, `${name}-password`);
    await admin.acls.create([
      {
        principal: 'reader',
        operation: 'describe',
        resourceType: 'key',
        resourceName: '/connect/connect/',
        pattern: 'prefixed',
      },
    ]);
    const statuses = async (login?: string): Promise<number[]> => {
      const authorization = login === undefined ? undefined : `Basic ${Buffer.from(login).toString('base64')}`;
      const body = { 'connector.class': 'numbers', topic: 'guarded', count: '1', password: 'literal' };
      const read = await callRest(`${worker.url}/connectors`, { method: 'GET', authorization });
      const written = await callRest(`${worker.url}/connectors/a/config`, { method: 'PUT', body, authorization });
      return [read.status, written.status];
    };

    deepStrictEqual(await statuses(), [401, 401]);
    deepStrictEqual(await statuses('reader:wrong'), [401, 401]);
    deepStrictEqual(await statuses('stranger:stranger-password'), [403, 403]);
    deepStrictEqual(await statuses('reader:reader-password'), [200, 403]);
    deepStrictEqual(await statuses(`admin:${client.sasl.password}`), [200, 201]);
    strictEqual(await guess(worker.url, 'late:wrong'), 401);
    deepStrictEqual(await statuses('late:late-password'), [403, 403]);
    match(log.join(), /127\.0\.0\.2.*connect\.login\.failed/);
    strictEqual((await fetch(`${worker.url}/health`)).status, 200);
    const command = [
      process.execPath,
      program,
      'connect',
      'offsets',
      'a',
      '--url',
      encrypted.url,
      '--profile',
      cluster.security!.directory,
    ];
    await until(
      'the source has committed',
      async () => {
        const { code, stdout, stderr } = await runToEnd(command);
        strictEqual(code, 0, stderr);
        return stdout.includes('"next":1');
      },
      waitMs,
    );
  } finally {
    await Promise.all([worker.close(), encrypted.close(), admin.close()]);
    await cluster.stop();
  }
}

/** A login from another address of the loopback network. */
function guess(url: string, auth: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(`${url}/connectors`, { auth, localAddress: '127.0.0.2', agent: false }, (response) =>
      resolve(response.resume().statusCode),
    )
      .on('error', reject)
      .end();
  });
}

/** C5: while the broker stands still, the source is polled for at most two queues. Headers count as values do. */
export async function backPressure(): Promise<void> {
  const cluster = await startCluster({ brokers: 1 });
  const batches = { polled: 0, committed: 0, aheadMax: 0 };
  const batchBytes = 100_000;
  const flood = defineSource({
    ...{ name: 'flood', doc: 'Never waits.', settings: {} },
    start: () => ({
      poll: async () => {
        batches.polled += 1;
        batches.aheadMax = Math.max(batches.aheadMax, batches.polled - batches.committed);
        if (batches.polled === 20) cluster.pause(0);
        const half = 'x'.repeat(batchBytes / 2);
        const records = [{ topic: 'flood', value: half, headers: [{ name: 'h', value: half }] }];
        return { records, committed: () => void (batches.committed += 1), done: batches.polled === 200 };
      },
    }),
  });
  const options = {
    client: { bootstrapServers: cluster.grpcBootstrap },
    plugins: [flood],
    signal: new AbortController().signal,
  };
  try {
    const running = runConnectors([{ ...text, name: 'flood', 'connector.class': 'flood' }], options);
    await Promise.race([
      running,
      until('the queue is full', () => batches.polled * batchBytes >= sourceQueueBytesMax, waitMs),
    ]);
    await sleep(300);
    cluster.resume(0);
    await running;
  } finally {
    await cluster.stop();
  }
  strictEqual(batches.committed, 200);
  ok(
    batches.aheadMax <= (2 * sourceQueueBytesMax) / batchBytes + 3,
    `the source was ${batches.aheadMax} batches ahead`,
  );
}
