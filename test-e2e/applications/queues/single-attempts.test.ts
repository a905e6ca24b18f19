/** Jobs with `attempts: 1` through all that interrupts the streams of healthy workers. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Job, Queue } from '@ottla/queue';
import { expect } from 'vitest';
import { Cut } from '../../support/cluster/cut.ts';
import { freePort } from '../../support/ports.ts';
import { type Nginx, startNginx } from '../../support/programs/nginx.ts';
import { findProgram } from '../../support/requirements.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';

const jobCount = 10_000;
const jobsPerAdd = 20;
const tokenSeconds = 4;
const cutEveryMs = 1_500;

test('10,000 jobs with one attempt run once through restarts, cuts, expiring tokens and nginx', async ({
  need,
  folder,
  startCluster,
  onTestFinished,
}) => {
  const program = need(await findProgram('nginx', 'nginx'));
  const issuer = issuerIn(folder);
  // Clients reach each node through a `Cut`, and then nginx.
  const nginxPorts = [await freePort(), await freePort(), await freePort()];
  const cuts = await Promise.all(nginxPorts.map((port) => Cut.before(port)));
  for (const cut of cuts) onTestFinished(() => cut.close());
  const addresses = cuts.map(({ port }) => `127.0.0.1:${port}`);
  const cluster = await startCluster({
    env: issuer.env,
    envOf: (id) => ({ OTTLA_GRPC_ADVERTISED_LISTENERS: `PLAINTEXT://${addresses[id - 1]}` }),
    withoutProxies: true,
  });
  const proxies: Nginx[] = [];
  onTestFinished(async () => {
    await Promise.all(proxies.map((proxy) => proxy.close()));
  });
  for (const [index, port] of nginxPorts.entries())
    proxies.push(await startNginx({ program, folder, port, upstream: cluster.bootstrap(cluster.members[index]) }));
  await using queue = new Queue<number>('jobs', {
    bootstrapServers: addresses.join(),
    sasl: { token: issuer.token },
    partitions: 3,
    attempts: 1,
    keepResults: '1h',
    // A busy machine must not turn a restart into an outage that outlasts these.
    lockDuration: '2m',
    addTimeout: '2m',
  });
  const starts = Array<number>(jobCount).fill(0);
  const jobErrors: string[] = [];
  const handler = async ({ data }: Job<number>): Promise<string> => {
    starts[data] = (starts[data] ?? 0) + 1;
    await sleep(data % 20);
    // Bursts of large results exceed the 1 MB that nginx allows for a stream.
    return 'x'.repeat(data % 2_500 < 200 ? 50_000 : 1);
  };
  const onError = (error: unknown, job: unknown): unknown => job !== undefined && jobErrors.push(String(error));
  const workers = [
    queue.work(handler, { concurrency: 10, onError }),
    queue.work(handler, { concurrency: 100, onError }),
  ];
  let added = 0;
  const addQuarter = async (): Promise<void> => {
    for (const end = added + jobCount / 4; added < end; added += jobsPerAdd) {
      const numbers = Array.from({ length: jobsPerAdd }, (_, index) => added + index);
      await queue.addMany(numbers.map((data) => ({ data, key: data % 2 === 0 ? String(data % 500) : undefined })));
      await sleep(20);
    }
  };

  await addQuarter();
  let cutCount = 0;
  const cutting = setInterval(() => {
    const cut = cuts[cutCount++ % cuts.length];
    cut?.cut();
    setTimeout(() => cut?.heal(), 100);
  }, cutEveryMs);
  onTestFinished(() => clearInterval(cutting));
  for (const member of cluster.members) {
    const restart = async (): Promise<void> => {
      const middle = added + 500;
      await until('jobs are flowing', () => added >= middle);
      expect(await cluster.stop(member)).toBe(0);
      await cluster.start(member);
      await until(
        'its replicas are in sync',
        async () => (await fetch(`http://127.0.0.1:${member.ports.http}/readyz/replicas`)).ok,
      );
    };
    await Promise.all([addQuarter(), restart()]);
  }
  clearInterval(cutting);
  expect(await Promise.all(workers.map((worker) => worker.untilEmpty()))).toEqual(['empty', 'empty']);

  const resets = proxies.reduce((sum, proxy) => sum + proxy.oversizedStreams(), 0);
  console.log(`3 restarts, ${cutCount} cuts, ${issuer.count()} tokens, ${resets} streams reset by nginx`);
  expect(starts.flatMap((count, job) => (count === 1 ? [] : [`job ${job} started ${count} times`]))).toEqual([]);
  expect(jobErrors).toEqual([]);
  expect(await queue.describe()).toMatchObject({ active: 0, blocked: 0, dead: 0 });
  expect(Math.min(cutCount, resets)).toBeGreaterThan(0);
});

function issuerIn(folder: string): { env: Record<string, string>; token: () => string; count: () => number } {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const keysFile = join(folder, 'keys.json');
  writeFileSync(keysFile, JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
  let count = 0;
  return {
    env: {
      OTTLA_SECURITY_PROTOCOL: 'SASL_PLAINTEXT',
      OTTLA_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL: pathToFileURL(keysFile).href,
      OTTLA_SASL_OAUTHBEARER_EXPECTED_ISSUER: 'issuer',
      OTTLA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE: 'ottla',
    },
    token: () => {
      count += 1;
      const claims = { iss: 'issuer', aud: 'ottla', sub: 'worker', exp: Date.now() / 1_000 + tokenSeconds };
      const parts = [{ alg: 'EdDSA' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
      return [...parts, sign(null, Buffer.from(parts.join('.')), privateKey).toString('base64url')].join('.');
    },
    count: () => count,
  };
}
