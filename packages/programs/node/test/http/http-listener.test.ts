import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { silentLogger } from '@ottla/base';
import { nodeClock } from '@ottla/platform-node';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type HttpListener, type HttpListenerSource, openHttpListener } from '../../src/http/http-listener.ts';
import { HttpSecurity } from '../../src/http/http-security.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';

let listener: HttpListener;
let reason: string | undefined;
let replicas: string | undefined;
let scrape: () => Promise<string>;
const source: HttpListenerSource = {
  security: new HttpSecurity(resolveNodeSettings([]), undefined, { logger: silentLogger, clock: nodeClock }),
  notReadyBecause: () => reason,
  notServingBecause: () => reason,
  notInSyncBecause: () => reason ?? replicas,
  scrape: () => scrape(),
  api: () => ({ status: 404, reason: 'the setting http.api is off' }),
};
beforeEach(async () => {
  reason = undefined;
  replicas = undefined;
  scrape = async () => 'ottla_up 1\n';
  listener = await openHttpListener('127.0.0.1', 0, source);
});
afterEach(() => listener.close());

const get = (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${listener.port}${path}`, init);

describe('the HTTP listener', () => {
  it('returns the reason why the node is not ready, and that it is live', async () => {
    reason = 'the broker is not registered';

    const ready = await get('/readyz');
    const live = await get('/livez?verbose');

    expect([ready.status, await ready.json()]).toEqual([503, { status: 'not ready', reason }]);
    expect(live.status).toBe(200);
  });

  it('is ready before its replicas are in sync, which has a path of its own', async () => {
    replicas = '2 replicas are not in sync';

    const [ready, behind] = [await get('/readyz'), await get('/readyz/replicas')];

    expect([ready.status, behind.status, await behind.json()]).toEqual([
      200,
      503,
      { status: 'not ready', reason: replicas },
    ]);
  });

  it('returns metrics in the Prometheus format, and a sentence if they fail', async () => {
    const good = await get('/metrics');
    scrape = () => Promise.reject(new Error('no metrics now'));
    const bad = await get('/metrics');

    expect([good.headers.get('content-type'), await good.text()]).toEqual([
      'text/plain; version=0.0.4; charset=utf-8',
      'ottla_up 1\n',
    ]);
    expect([bad.status, await bad.json()]).toEqual([500, { error: 'no metrics now' }]);
  });

  it('returns the valid paths for an unknown one, and supports no changes', async () => {
    const unknown = await get('/__proto__');
    const network = await get('/livez', { method: 'POST', body: 'x'.repeat(100_000) });

    expect([unknown.status, await unknown.json()]).toEqual([
      404,
      expect.objectContaining({
        error: expect.stringContaining(
          'there is no such path; the paths are /livez, /readyz, /readyz/clients, /readyz/replicas, /metrics',
        ),
      }),
    ]);
    expect([network.status, network.headers.get('allow')]).toEqual([405, 'GET, HEAD']);
  });

  it('keeps idle connections longer than a load balancer, unless they crowd the port', async () => {
    const keepAlive = async (): Promise<string | null> => (await get('/livez')).headers.get('keep-alive');
    expect(await keepAlive()).toBe('timeout=75');

    for (let count = 0; count < 501; count += 1)
      await once(
        connect(listener.port, '127.0.0.1').on('error', () => undefined),
        'connect',
      );

    await expect.poll(keepAlive).toBe('timeout=5');
  });

  it.runIf(process.platform === 'linux')('lets 700 connections wait while the node is busy', () => {
    const script = `let left = 700;
      for (let count = left; count > 0; count--) net.connect(${listener.port}, '127.0.0.1', () => --left || process.exit(0));`;

    // This process accepts nothing during the synchronous call.
    expect(spawnSync(process.execPath, ['-e', script], { timeout: 60_000 }).status).toBe(0);
  });

  it('names the port that is in use', async () => {
    const second = openHttpListener('127.0.0.1', listener.port, source);

    await expect(second).rejects.toThrow(`HTTP port ${listener.port} on 127.0.0.1 is in use`);
  });
});
