/** The routes that the web console adds. They run in rest-api.test.ts, whose cluster and count of operations they share. */
import { describe, expect, it } from 'vitest';
import { type Json, ok, portOf, refusal, send, valuesOf } from './rest-cluster.ts';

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
      expect(await page.text()).toContain('<title>Ottla</title>');
      expect(page.headers.get('content-security-policy')).toContain("script-src 'self';");
      expect((await send('GET', '/')).body).toEqual({});
      expect((await send('GET', '/console/..%2Fsite%2Findex.html')).status).toBe(404);
      expect((await send('GET', '/connect/connectors')).body['message']).toContain('http.connect.urls');
    });
  });
}
