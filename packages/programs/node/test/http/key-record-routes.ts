/** The routes for the records of one key. They run in rest-api.slow.test.ts, whose cluster and count of operations they share. */
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { beforeAll, describe, expect, it } from 'vitest';
import { cluster, type Json, ok, portOf, refusal, send, valuesOf } from './rest-cluster.ts';

const records = '/topics/keyed/key/records';
const last = (query: string): Promise<Json> => ok('GET', `/topics/keyed/key?${query}`);
const valuesIn = async (query: string): Promise<unknown[]> =>
  valuesOf((await ok('GET', `${records}?${query}`))['records'] as Json[]);
const appendOf = (key: string, ...values: string[]): Json => ({
  key,
  expected: null,
  records: values.map((value) => ({ value })),
});

async function pagesOf(query: string, bound: 'after' | 'before'): Promise<unknown[][]> {
  const pages: unknown[][] = [];
  for (let from = ''; ;) {
    const page = await ok('GET', `${records}?${query}${from}`);
    const found = page['records'] as Json[];
    pages.push(valuesOf(found));
    if (page['isAtEnd'] === true) return pages;
    from = `&${bound}=${Number(found.at(-1)!['position'])}`;
  }
}

export function describeKeyRecordRoutes(): void {
  describe('the records of a key over HTTP', () => {
    beforeAll(async () => {
      await ok('POST', '/topics', { name: 'keyed', partitions: 3, configs: { 'key.index.enable': true } });
    });

    it('pages through a history in both directions, whoever has placed the key', async () => {
      const mixed = ['a', 'b', 'c', 'd'].flatMap((value) =>
        ['paged', 'other'].map((key) => ({ key, value, partition: 2 })),
      );
      await ok('POST', '/topics/keyed/records', mixed);

      expect((await pagesOf('key=paged&limit=2', 'after')).join(' ')).toBe('a,b c,d');
      expect((await pagesOf('key=paged&limit=3&direction=backward', 'before')).join(' ')).toBe('d,c,b a');
      expect(await last('key=paged')).toMatchObject({ position: 6, record: { partition: 2, value: 'd' } });
      expect(await last('key=page')).toEqual({ position: null });
      await ok('POST', '/topics/keyed/records', (await last('key=other'))['record']);
    });

    it('ends a page of large records early, and loses none', async () => {
      await ok('POST', records, appendOf('large', 'small'));
      for (let count = 0; count < 6; count += 1)
        await ok('POST', '/topics/keyed/records', { key: 'large', value: 'x'.repeat(900_000) });

      expect((await pagesOf('key=large', 'after')).map(({ length }) => length)).toEqual([6, 1]);
    });

    it('stores one of three appends on three nodes, and recognises its repetition', async () => {
      const bodies = ['0', '1', '2'].map((id) => ({ ...appendOf('raced', id, id), id }));

      const responses = await Promise.all(
        bodies.map((body, index) => send('POST', `/api/v1${records}`, { body, port: portOf(index) })),
      );

      const winner = responses.findIndex(({ status }) => status === 200);
      const { position } = responses[winner]!.body;
      const conflict = { status: 409, body: { code: 'CONFLICT', position } };
      expect(responses.filter((_, index) => index !== winner)).toMatchObject([conflict, conflict]);
      await ok(
        'POST',
        records,
        `{"key":"raced","expected":${Number(position)},"records":[{"value":[9223372036854775807]},{"value":null}]}`,
      );
      expect(await ok('POST', records, bodies[winner])).toMatchObject({ position, isRepeated: true });
      expect(await valuesIn('key=raced')).toEqual([`${winner}`, `${winner}`, '[9223372036854775807]', null]);
    });

    it('deduplicates by id whatever is expected, and refuses other records', async () => {
      const command = { key: 'paid', id: 'one', deduplicate: '1h', records: [{ value: 'a' }] };
      const { position } = await ok('POST', records, { ...command, expected: null });

      expect(await ok('POST', records, { ...command, expected: position })).toMatchObject({
        position,
        isRepeated: true,
      });
      expect(
        await send('POST', `/api/v1${records}`, {
          body: { ...command, expected: position, records: [{ value: 'b' }] },
        }),
      ).toMatchObject({
        status: 422,
        body: { code: 'ID_REUSED', position },
      });
      for (const wrong of [{ deduplicate: 'soon' }, { id: undefined }, { transaction: 't' }])
        expect(
          await send('POST', `/api/v1${records}`, { body: { ...command, expected: position, ...wrong } }),
        ).toMatchObject({
          status: 400,
        });
      expect(await valuesIn('key=paid')).toEqual(['a']);
    });

    it.each(['a//b/../c', '..', '', '007', 'Zoë 🙂+&=%FF#?'])('takes the key %j', async (key) => {
      await ok('POST', records, appendOf(key, 'v'));

      expect(await last(`key=${encodeURIComponent(key)}`)).toMatchObject({ record: { key } });
    });

    it('takes a binary key, and decodes a value by its schema', async () => {
      const key = { key: '+/8=', keyEncoding: 'base64' };
      await send('POST', '/subjects/keyed-value/versions', { body: { schema: '{"type":"array","items":"int"}' } });
      const encoded = await ok('POST', '/subjects/keyed-value/encode', { value: [7] });
      await ok('POST', records, { ...key, expected: null, records: [encoded] });

      expect(await last('key=+/8=&keyEncoding=base64')).toMatchObject({
        record: { ...key, decodedValue: { json: '[7]' } },
      });
    });

    it('reads an aborted record only on request', async () => {
      const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap, transactionalId: 'rest' });
      const transaction = await producer.beginTransaction();
      await transaction.send({ topic: 'keyed', key: 'aborted', value: 'v' });
      await transaction.abort().finally(() => producer.close());

      expect(await valuesIn('key=aborted')).toEqual([]);
      expect(await valuesIn('key=aborted&isolation=read_uncommitted')).toEqual(['v']);
    });

    it('reports that a key is in two partitions, and that records are deleted', async () => {
      await ok('POST', records, { ...appendOf('split', 'x'), partition: 0 });
      const position = Number(
        (await ok('POST', records, { ...appendOf('split', 'a', 'b', 'c'), partition: 1 }))['position'],
      );
      const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
      await admin.deleteRecords({ topic: 'keyed', partition: 1 }, position).finally(() => admin.close());
      const query = `key=split&partition=1&after=${position - 2}`;

      expect(await send('GET', `/api/v1${records}?key=split`)).toMatchObject({
        status: 409,
        body: { code: 'SPLIT_KEY', partitions: [0, 1] },
      });
      expect(await refusal('GET', `${records}?${query}`)).toMatch(/^409 OFFSET_OUT_OF_RANGE .*skipDeleted=true/);
      expect(await valuesIn(`${query}&skipDeleted=true`)).toEqual(['c']);
    });

    it.each([
      ['no condition', { expected: undefined, id: 'a' }, /^400 .*expected/],
      ['an empty condition', { expected: '' }, /^400 .*expected/],
      ['a negative position', { expected: -1 }, /^400 .*expected/],
      ['no key', { key: undefined }, /^400 .*key/],
      ['a record of another key', { records: [{ key: 'b', value: 1 }] }, /^400 .*unknown name "key"/],
      ['one invalid record', { records: [{ value: 1 }, { value: '!', valueEncoding: 'base64' }] }, /^400 .*records\/1/],
      ['too many bytes', { records: [{ value: 1 }, { value: 'x'.repeat(1_500_000) }] }, /^413 /],
    ])('stores nothing of an append with %s', async (_, change, reason) => {
      expect(await refusal('POST', records, { ...appendOf('refused', 'v'), ...change })).toMatch(reason);
      expect(await last('key=refused')).toEqual({ position: null });
    });

    it.each([
      [`${records}?key=%FF`, /^400 .*keyEncoding=base64/],
      [`${records}?key=a&after=`, /^400 .*after/],
      ['/topics/exact/key?key=a', /^400 INVALID_CONFIG .*key.index.enable=true/],
      ['/topics/never-created/key?key=a', /^404 /],
    ])('refuses %s with the reason', async (path, reason) => {
      expect(await refusal('GET', path)).toMatch(reason);
    });
  });
}
