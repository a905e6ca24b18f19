/** The routes that the web console adds. They run in rest-api.slow.test.ts, whose cluster and count of operations they share. */

import { Admin } from '@ottla/admin';
import { Queue } from '@ottla/queue';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { startCluster } from '../../src/index.ts';
import { cluster, type Json, ok, portOf, refusal, send, valuesOf } from './rest-cluster.ts';

async function pairableSite() {
  const site = await startCluster({ brokers: 1 });
  const admin = new Admin({ bootstrapServers: site.grpcBootstrap });
  onTestFinished(() => admin.close().then(() => site.stop()));
  return { admin, clusterId: site.clusterId, servers: site.grpcBootstrap, port: site.nodes[0]!.ports.http };
}

export function describeConsoleRoutes(): void {
  describe('the routes of the web console', () => {
    it.each(['forward', 'backward'])('browses %s with each record once, whatever its time', async (direction) => {
      const topic = `browsed-${direction}`;
      await ok('POST', '/topics', { name: topic, partitions: 3, configs: { 'retention.ms': -1 } });
      const sent = Array.from({ length: 20 }, (_, n) => ({
        value: `${n}`,
        partition: n % 2,
        timestamp: 1e12 + ((n * 7) % 5),
      }));
      await ok('POST', `/topics/${topic}/records`, sent);

      const paged: Json[] = [];
      for (let page: Json = {}; page['remaining'] !== 0; paged.push(...(page['records'] as Json[])))
        page = await ok(
          'GET',
          `/topics/${topic}/browse?limit=6&direction=${direction}${'to' in page ? `&cursor=${page['to'] as string}` : ''}`,
        );

      expect(valuesOf(paged).sort()).toEqual(valuesOf(sent).sort());
    });

    it('filters records by words, fields and headers', async () => {
      await ok('POST', '/topics/filtered/records', [
        { key: 'a', value: '{"id":9223372036854775807,"items":[{"n":2},{"n":10}],"city":"São Paulo"}' },
        { key: 'b', value: '{"id":9223372036854775806,"city":null}', headers: { 'trace.id': 'X1' } },
        { key: 'c', value: null },
      ]);
      const found = {
        'value.id = 9223372036854775807': 'a',
        'value.id<9223372036854775807': 'b',
        'value.items.n >= 9.5 "são p"': 'a',
        'value.items.0.n > 2': '',
        'value.city = null': 'b',
        'value != null': 'ab',
        'header.trace.id ~ x key != a': 'b',
        'value.constructor != 1': '',
        'value.items.n > 10,': '',
        'key = a, value.items.n > 9': 'a',
        'value.items.n > 9,key = a AND paulo': 'a',
        '2},{': 'a',
        'key = c or (paulo value.items.n > 9)': 'ac',
      };

      for (const [filter, keys] of Object.entries(found)) {
        const { records } = await ok(
          'GET',
          `/topics/filtered/browse?direction=forward&filter=${encodeURIComponent(filter)}`,
        );
        expect([filter, (records as Json[]).map(({ key }) => key).join('')]).toEqual([filter, keys]);
      }
    });

    it('encodes and decodes values with their schema, and leaves others as they are', async () => {
      await send('POST', '/subjects/longs-value/versions', { body: { schema: '"long"' } });
      const encoded = await ok('POST', '/subjects/longs-value/encode', '{"value": 9223372036854775807}');
      await ok('POST', '/topics/longs/records', [{ value: '\0\0\0\0\x09' }, { value: 'text' }, encoded]);

      const { records } = await ok('GET', '/topics/longs/browse');

      expect((records as Json[]).map((record) => record['decodedValue'])).toEqual([
        { schema: '1', json: '9223372036854775807' },
        undefined,
        { schema: '9', problem: expect.stringContaining('no schema 9') },
      ]);
      expect(await refusal('POST', '/subjects/longs-value/encode', { value: 'x' })).toMatch(/400.*does not fit/);
    });

    it.each(['forward', 'backward'])('names each record once that a search %s could not decode', async (direction) => {
      const topic = `undecoded-${direction}`;
      const [unknown, match] = [{ value: '\0\0\0\0\x09' }, { value: '{"n":1}' }];
      await ok('POST', `/topics/${topic}/records`, [unknown, match, unknown, match, unknown]);
      const search = `/topics/${topic}/browse?direction=${direction}&filter=value.n=1&limit=1`;

      const first = await ok('GET', search);
      const second = await ok('GET', `${search}&cursor=${first['to'] as string}`);

      expect([first['undecoded'], second['undecoded']]).toMatchObject([
        { count: 2, problem: expect.stringContaining('no schema 9') },
        { count: 1, offset: direction === 'forward' ? 4 : 0 },
      ]);
    });

    it('counts the matching records that a page leaves out', async () => {
      await ok(
        'POST',
        '/topics/counted/records',
        ['a', 'b', 'a', 'b', 'a'].map((value) => ({ value })),
      );

      expect(await ok('GET', '/topics/counted/browse?limit=1&count=true')).toMatchObject({ remainingRecords: 4 });
      expect(await ok('GET', '/topics/counted/browse?limit=1&count=true&filter=a')).toMatchObject({
        remainingRecords: 2,
      });
    });

    it('decodes bytes without a schema only on request, and filters them decoded', async () => {
      const [key, value] = [Buffer.of(0, 0, 1, 2), Buffer.of(0x81, 0xa1, 0x6e, 0x07)].map((bytes) =>
        bytes.toString('base64'),
      );
      const large = { key: 'AAAAAAkAAAA=', keyEncoding: 'base64', value: 'text' };
      await ok('POST', '/topics/plain/records', [
        { key, keyEncoding: 'base64', value, valueEncoding: 'base64' },
        large,
      ]);
      await ok('POST', '/topics/framed/records', [{ ...large, value: '\0\0\0\0\x0a' }]);
      const browse = async (query: string): Promise<unknown[]> =>
        ((await ok('GET', `/topics/plain/browse?direction=forward&${query}`))['records'] as Json[]).flatMap((one) => [
          one['decodedKey'],
          one['decodedValue'],
        ]);
      const problem = expect.stringContaining('no schema 9');

      expect(await browse('')).toEqual([undefined, undefined, { schema: '9', problem }, undefined]);
      expect(await browse('keyFormat=auto&valueFormat=auto')).toEqual([
        { schema: '', format: 'int32', json: '258' },
        { schema: '', format: 'msgpack', json: '{"n":7}' },
        { schema: '', format: 'int64', json: '150994944', problem },
        undefined,
      ]);
      expect(await ok('GET', '/topics/plain/browse?keyFormat=auto&filter=key=1')).not.toHaveProperty('undecoded');
      expect(await ok('GET', '/topics/framed/browse?keyFormat=auto')).toMatchObject({
        records: [{ decodedKey: { schema: '9', problem } }],
      });
      expect(await browse('keyFormat=int&valueFormat=none&filter=key>1000')).toEqual([
        { schema: '', format: 'int64', json: '150994944' },
        undefined,
      ]);
    });

    it('names the topics of Streams and Connect, which are not internal, and no topic that only has such a name', async () => {
      const compacted = (size: string) => ({ 'cleanup.policy': 'compact', 'segment.bytes': size });
      const topics = {
        'own-my-app-topology': [compacted('64MiB'), 'streams'],
        'own-my-app-by-user-changelog': [{}, 'streams'],
        'own-stateless-topology': [compacted('64MiB'), 'streams'],
        'own-offsets.shop': [compacted('4MiB'), 'connect'],
        'own-network-topology': [{}, undefined],
        'own-network-config-changelog': [{}, undefined],
        'own-product-changelog': [compacted('64MiB'), undefined],
        'own-offsets.eu': [{}, undefined],
      } as const;
      for (const [name, [configs]] of Object.entries(topics))
        await ok('POST', '/topics', { name, configs, replicationFactor: 1 });

      for (const path of ['/topics', '/cluster/usage']) {
        const own = ((await ok('GET', path))['topics'] as Json[]).filter(({ name }) => String(name).startsWith('own-'));
        expect(Object.fromEntries(own.map(({ name, internal, usedBy }) => [name, [internal, usedBy]]))).toEqual(
          Object.fromEntries(Object.entries(topics).map(([name, [, usedBy]]) => [name, [false, usedBy]])),
        );
      }
    });

    it('lists the groups of a topic with their lag in that topic alone', async () => {
      const at = (topic: string, offset: number) => ({ topic, partition: 0, offset });
      await ok('POST', '/groups/both/reset', { offsets: [at('counted', 1), at('plain', 0)] });
      await ok('POST', '/groups/other/reset', { offsets: [at('plain', 0)] });

      expect(await ok('GET', '/topics/counted/consumers')).toEqual({
        groups: [expect.objectContaining({ groupId: 'both', topics: ['counted'], lag: 4 })],
      });
      expect(await refusal('GET', '/topics/missing/consumers')).toMatch(/^404/);
    });

    it('describes another node with its partitions, and has its history', async () => {
      const { partitions } = await ok('GET', '/nodes/2/partitions');

      expect(await ok('GET', '/nodes/2')).toMatchObject({
        address: `127.0.0.1:${cluster.nodes[1]!.ports.grpc}`,
        examination: { kafkaAddress: `127.0.0.1:${cluster.nodes[1]!.ports.kafka}` },
      });
      expect(partitions).toContainEqual(expect.objectContaining({ topic: 'counted', partition: 0, isInSync: true }));
      expect(await ok('GET', '/cluster/history?node=2')).toMatchObject({ stepMs: 10_000 });
      expect(await ok('GET', '/cluster/history')).not.toHaveProperty('incompleteBecause');
      for (const path of ['/nodes/9', '/nodes/x', '/nodes/x/partitions'])
        expect(await refusal('GET', path)).toMatch(/^404/);
    });

    it('lists jobs in pages of bounded size, finds one by its own id, and promotes, cancels and drains them', async () => {
      await using queue = new Queue('todo', { bootstrapServers: cluster.grpcBootstrap });
      const at = Date.now() + 3_600_000;
      await queue.add('é'.repeat(600), { customId: 'a/b?%', at });
      await queue.addMany(Array.from({ length: 7 }, () => ({ data: 1, headers: { large: 'x'.repeat(900_000) } })));
      const base = '/queues/todo/topics/todo';
      const job = `${base}/jobs/${encodeURIComponent('a/b?%')}`;

      expect(await ok('GET', `${base}/jobs?state=delayed`)).toMatchObject({
        jobs: [
          { id: '0-0', waitsFor: 'time', untilMs: at, record: { value: `"${'é'.repeat(511)}`, valueBytes: 1_202 } },
        ],
      });
      expect((await ok('GET', `${base}/jobs?state=ready`))['cursor']).toMatch(/^0-[67]$/);
      expect(await ok('GET', job)).toMatchObject({ state: 'delayed', record: { value: `"${'é'.repeat(600)}"` } });
      for (const promoted of [true, false]) expect(await ok('POST', `${job}/promote`)).toEqual({ promoted });
      for (const cancelled of [true, false]) expect(await ok('POST', `${job}/cancel`)).toEqual({ cancelled });
      expect(await ok('POST', `${base}/drain`, {})).toEqual({ drained: 7 });
      for (const query of ['state=waiting', 'state=ready&cursor=x'])
        expect(await refusal('GET', `${base}/jobs?${query}`)).toMatch(/^400/);
      for (const path of [
        `${base}/jobs/0-99`,
        '/queues/none/topics/todo/jobs?state=ready',
        '/queues/todo/topics/none/jobs/x',
      ])
        expect(await refusal('GET', path)).toMatch(/^404/);
      for (const kind of ['groups', 'topics']) await ok('DELETE', `/${kind}/todo`);
    });

    it('describes a queue, and keeps the bytes of a schedule', async () => {
      const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
      await admin.queues.create('jobs', 'counted').finally(() => admin.close());
      const schedule = { cron: '0 0 29 2 *', timeZone: 'Asia/Tokyo', key: '', value: '/w==', valueEncoding: 'base64' };

      const { nextRunMs } = await ok('PUT', '/topics/counted/schedules/leap', schedule);

      expect(await ok('GET', '/schedules')).toEqual({
        schedules: [{ topic: 'counted', name: 'leap', ...schedule, nextRunMs }],
      });
      for (const path of ['/queues', '/queues/jobs'])
        expect(await ok('GET', path)).toMatchObject({ queues: [{ group: 'jobs', topic: 'counted', paused: false }] });
      expect(await ok('POST', '/queues/jobs/redrive', { topic: 'counted' })).toEqual({ redriven: 0 });
      expect(await ok('POST', '/queues/jobs/redrive', { topic: 'counted', job: 'order-7' })).toEqual({ redriven: 0 });
      await ok('DELETE', '/topics/counted/schedules/leap');
      expect(await refusal('DELETE', '/topics/counted/schedules/leap')).toMatch(/^404/);
      expect(await ok('DELETE', '/queues/jobs')).toMatchObject({
        deletedTopics: [],
        keptTopics: [{ topic: 'counted' }],
      });
      for (const group of ['both', 'other']) await ok('DELETE', `/groups/${group}`);
    });

    it('lists no links of a cluster without any', async () => {
      expect(await ok('GET', '/mirrors')).toEqual({ links: [] });
    });

    it('describes a pair of sites, and switches only on the standby', { timeout: 120_000 }, async () => {
      const [east, west] = await Promise.all([pairableSite(), pairableSite()]);
      const addresses = { primary: { servers: east.servers }, standby: { servers: west.servers } };
      const healthy = { phase: 'following', otherPhase: 'primary', findings: [{ level: 'ok' }], setAsideFiles: [] };
      await west.admin.standby.pair(east.admin.standby, addresses);
      await vi.waitFor(
        async () => expect(await ok('GET', '/standby', undefined, west.port)).toMatchObject(healthy),
        60_000,
      );

      const onPrimary = await send('POST', '/api/v1/standby/switch', { port: east.port });
      const onStandby = await ok('POST', '/standby/switch', undefined, west.port);

      expect(onPrimary).toMatchObject({
        status: 400,
        body: { error: expect.stringContaining('is the primary already') },
      });
      expect(onStandby).toMatchObject({ phase: 'primary', era: 1, otherClusterId: east.clusterId });
      expect(await ok('GET', '/standby')).toMatchObject({ phase: 'unpaired', findings: [] });
    });

    it('describes the balancer, and gives it a topic', async () => {
      expect(await ok('GET', '/cluster/balancer')).toMatchObject({ paused: false, brokers: { length: 3 } });
      expect(await ok('POST', '/topics/counted/adopt')).toEqual({ partitions: 0 });
    });

    it('reports that the cluster has no bucket', async () => {
      expect(await ok('GET', '/cluster/storage')).toMatchObject({ url: '', backup: { enabled: false }, topics: [] });
    });

    it.each(['.', '..'])('reaches the name %s in a path', async (name) => {
      await send('PUT', `/config/=${name}`, { body: { compatibility: 'NONE' } });
      await ok('POST', `/groups/=${name}/reset`, { to: 'earliest', topics: [{ topic: 'counted' }] });

      expect(await ok('GET', `/groups/=${name}`)).toMatchObject({ groupId: name });
      expect((await send('GET', '/config')).body).toMatchObject({ compatibilityLevel: 'BACKWARD' });
      await ok('DELETE', `/groups/=${name}`);
    });

    it('needs no session without logins, and serves the console only to browsers', async () => {
      await ok('POST', '/login');
      await ok('DELETE', '/login');
      const page = await fetch(`http://127.0.0.1:${portOf(0)}/`, { headers: { accept: 'text/html' } });

      expect(await ok('GET', '/login')).toMatchObject({ isSession: false, nodeId: 1 });
      expect((await ok('GET', '/login/permissions?resourceType=topic'))['operations']).toContain('delete');
      expect(await page.text()).toContain('<title>Ottla</title>');
      expect(page.headers.get('content-security-policy')).toContain("script-src 'self';");
      expect((await send('GET', '/')).body).toEqual({});
      expect((await send('GET', '/console/..%2Fsite%2Findex.html')).status).toBe(404);
      expect((await send('GET', '/connect/connectors')).body['message']).toContain('http.connect.urls');
    });
  });
}
