/** Topics and records in the console. The faults U1 to U14 are those that other consoles had. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Producer } from '@ottla/producer';
import { until } from './browser.ts';
import { markup, type Scene, type Stage, type Tasks } from './stage.ts';

const largest = '9223372036854775807';
const price = { type: 'bytes', logicalType: 'decimal', precision: 8, scale: 2 };
const fields = [
  { name: 'id', type: 'long' },
  { name: 'price', type: price },
];
const numbers = (count: number): number[] => Array.from({ length: count }, (_, n) => n);
const [keyColumn, valueColumn] = [4, 5];

/** While all nodes run, so that each topic has three replicas. */
export async function furnish({ admin, producer, client, call }: Stage): Promise<void> {
  const plain = ['exact', 'prices', 'unread', 'large', 'dead', 'revived', 'idle'].map((name) => ({ name }));
  const kept = { 'retention.ms': '-1' };
  await admin.createTopics([
    ...plain,
    { name: 'gaps', partitions: 3, configs: kept },
    { name: 'burst', partitions: 3 },
  ]);
  await call('POST', 'subjects/prices-value/versions', {
    schema: JSON.stringify({ type: 'record', name: 'Price', fields }),
  });
  // Markers and aborted records leave gaps, and the first partition has one that is longer than a page.
  const writer = new Producer({ ...client, transactionalId: 'gaps' });
  const record = (n: number) => ({ topic: 'gaps', partition: n % 3, value: `n${n}`, timestamp: 1.7e12 + n * 1000 });
  await writer.transaction((tx) => Promise.all(numbers(60).map((n) => tx.send(record(n)))));
  const aborted = await writer.beginTransaction();
  await Promise.all(numbers(300).map(() => aborted.send({ ...record(0), value: 'aborted' })));
  await aborted.abort();
  await writer.transaction((tx) => Promise.all(numbers(60).map((n) => tx.send(record(60 + n)))));
  await writer.close();
  await producer.send({
    topic: 'large',
    value: JSON.stringify(Array.from({ length: 50_000 }, (_, n) => ({ n, s: 'ab' }))),
  });
  await admin.setGroupOffsets(
    'readers',
    numbers(3).map((partition) => ({ topic: 'gaps', partition, offset: 5 })),
  );
}

async function stored({ call }: Scene, topic: string): Promise<unknown[]> {
  const { records } = await call('GET', `api/v1/topics/${topic}/records?encoding=base64`);
  return (records as Record<string, unknown>[]).map(({ key, value, headers }) => ({ key, value, headers }));
}

async function openFirstRecord({ visitor }: Scene): Promise<void> {
  await visitor.page
    .getByRole('button', { name: /^Open record/ })
    .first()
    .click();
}

async function seesValue({ visitor }: Scene, view: string, text: string | RegExp): Promise<void> {
  const value = visitor.page.getByRole('region', { name: 'Value', exact: true });
  await value.getByRole('button', { name: view, exact: true }).click();
  await value.locator('pre', { hasText: text }).waitFor();
}

export const recordTasks: Tasks = {
  'create, configure, grow and delete a topic; U7: counts are called estimates': async ({
    visitor,
    admin,
    inspect,
  }) => {
    await visitor.open('topics');
    await visitor.sees('Records (estimate)');
    await visitor.submit('Create topic', { Name: 'a b', Replicas: '1' }, /Create topic a b/);
    await inspect('create topic');
    await visitor.fill({ Name: 'made', Partitions: '2', Replicas: '2', Cleanup: 'compact', Retention: '365' });
    await visitor.confirm(/write 365d for days/);
    await visitor.fill({ Retention: '365d' });
    await visitor.confirm('Created topic made.');
    await visitor.sees('No records here');
    await visitor.sees('Records (estimate)');
    await visitor.open('topics/made/configs');
    await visitor.submit('Edit retention.ms', { Value: '2' }, /write 2d for days/);
    await visitor.fill({ Value: '2d' });
    await visitor.confirm('Changed retention.ms.');
    await visitor.open('topics/made/partitions');
    await visitor.submit('Add partitions', { 'New total': '3' }, 'has 3 partitions');
    await visitor.seesRows('partitions', [0], ['0', '1', '2']);
    const configs = async () => Object.fromEntries((await admin.describeTopics(['made']))[0]!.configs);
    await until('the configs', configs, { 'cleanup.policy': 'compact', 'retention.ms': '172800000' });
    await admin.uses.declare({ kind: 'streams', name: '<b>totals', topics: [{ topic: 'made', role: 'owns' }] });
    await visitor.open('topics/made/uses');
    await visitor.seesRows('uses', [0], ['stream application <b>totals']);
    await visitor.open('topics/made/configs');
    await visitor.press('Edit cleanup.policy');
    await visitor.fill({ Value: 'delete' });
    await visitor.press('Save');
    await visitor.sees(/<b>totals loses the state that retention deletes/);
    await until('the configs', configs, { 'cleanup.policy': 'compact', 'retention.ms': '172800000' });
    await inspect('config of an owned topic');
    await visitor.fill({ 'Type made to confirm': 'made' });
    await visitor.confirm('Changed cleanup.policy.');
    await admin.uses.withdraw({ kind: 'streams', name: '<b>totals' });
    await visitor.press('Delete topic');
    await visitor.sees(/This deletes .* in 3 partitions/);
    assert(await visitor.page.getByRole('button', { name: 'Delete', exact: true }).isDisabled());
    await inspect('delete topic');
    await visitor.fill({ 'Type made to confirm': 'made' });
    await visitor.confirm('Deleted topic made.');
    await visitor.open('topics/made');
    await visitor.sees('Not found');
  },

  'U3: pages in both directions have each record once, and a reload keeps the page': async ({ visitor }) => {
    const values = numbers(120).map((n) => `n${119 - n}`);
    const seesPage = (page: number) =>
      visitor.seesRows('records', [valueColumn], values.slice(page * 50, page * 50 + 50));
    await visitor.open('topics/gaps');
    await seesPage(0);
    for (const [button, page] of [
      ['Older', 1],
      ['Older', 2],
      ['Newer', 1],
    ] as const) {
      await visitor.press(button);
      await seesPage(page);
    }
    await visitor.page.reload();
    await seesPage(1);
    await visitor.press('Newer');
    await seesPage(0);
    await visitor.fill({ Start: 'time', Time: new Date(1.7e12 + 117_000).toISOString() });
    await visitor.press('Search');
    await visitor.seesRows('records', [valueColumn], ['n117', 'n118', 'n119']);
    await visitor.fill({ Partition: '1', Start: 'offset', Offset: '2' });
    await visitor.press('Search');
    await until('the first record', async () => (await visitor.rows('records', valueColumn))[0], 'n7');
    await visitor.press('Older');
    await visitor.seesRows('records', [valueColumn], ['n1', 'n4']);
  },

  'a search shows its progress and can be cancelled; U5: a filter is no program': async ({ visitor }) => {
    const search = async (filter: string): Promise<void> => {
      await visitor.fill({ 'Filter records': filter });
      await visitor.press('Search');
    };
    await visitor.open('topics/gaps');
    await visitor.page.route(/filter=slow/, () => undefined);
    await search('slow');
    await visitor.page.getByRole('progressbar').waitFor();
    await visitor.press('Cancel');
    await visitor.sees('Cancelled.');
    await visitor.page.unrouteAll();
    await search('value ~ n10');
    await visitor.sees(/^11 records in (\d+) of \1 offsets/);
    await search('process.exit(1)');
    await visitor.sees('No records match the filter');
    await search('a b c d e f g h i');
    await visitor.sees(/at most 8 conditions/);
  },

  'a search names the records that it could not decode': async ({ visitor, producer }) => {
    for (const value of [Buffer.of(0, 0, 0, 0, 99, 2), '{"id":2}']) await producer.send({ topic: 'unread', value });
    await visitor.open('topics/unread?filter=value.id=1');
    await visitor.sees('The filter may have missed 1 record that could not be decoded');
    await visitor.submit('Export', {}, 'Exported 0 records. The filter may have missed 1 record');
    await visitor.page.getByRole('link', { name: 'offset 0 of partition 0' }).click();
    await visitor.sees('Not decoded: there is no schema 99');
    await visitor.press('Close');
  },

  'U8: null, empty and repeated headers are written and shown; markup stays text': async (scene) => {
    const { visitor, inspect } = scene;
    await visitor.open('topics/exact');
    await visitor.submit('Produce', { 'Key format': 'text', 'Value format': 'null' }, 'at offset 0');
    await visitor.submit('Produce', {}, 'at offset 1');
    await visitor.press('Produce');
    for (const _ of numbers(3)) await visitor.press('Add header');
    await visitor.fill({
      Key: markup,
      Value: markup,
      'Header 1': markup,
      'Header 1 value': markup,
      'Header 2': markup,
    });
    await visitor.fill({ 'Header 3': markup, 'Header 3 value format': 'null' });
    await inspect('produce');
    await visitor.confirm('at offset 2');
    await visitor.seesRows('records', [keyColumn, valueColumn], [`${markup} ${markup}`, 'null empty', 'empty null']);
    await openFirstRecord(scene);
    const headers = () => visitor.page.locator('.headers li').allTextContents();
    await until('the headers', headers, [markup + markup, `${markup}empty`, `${markup}null`]);
    assert.equal(await visitor.page.locator('img').count(), 0);
    await visitor.page.keyboard.press('Escape');
    const bytes = btoa(markup);
    const header = (value: string | null) => ({
      key: markup,
      value,
      ...(value === null ? {} : { valueEncoding: 'base64' }),
    });
    assert.deepEqual(await stored(scene, 'exact'), [
      { key: '', value: null, headers: [] },
      { key: null, value: '', headers: [] },
      { key: bytes, value: bytes, headers: [header(bytes), header(''), header(null)] },
    ]);
  },

  'U1, U14: the largest integer and a decimal survive the schema, the filter, each view and a copy': async (scene) => {
    const { visitor, inspect } = scene;
    await visitor.open('topics/prices');
    for (const [offset, id] of ['9223372036854775806', largest].entries())
      await visitor.submit(
        'Produce',
        { 'Value format': 'schema', Value: `{"id":${id},"price":"12.30"}` },
        `at offset ${offset}`,
      );
    await visitor.open(`topics/prices?filter=value.id=${largest}`);
    await visitor.seesRows('records', [3], ['1']);
    await openFirstRecord(scene);
    await visitor.page.reload();
    await seesValue(scene, 'Hex', '00 00 00 00 01 fe ff ff ff ff ff ff ff ff 01 04');
    await seesValue(scene, 'Decoded', /"price": "?12\.30/);
    await inspect('record');
    await visitor.press('Copy');
    await visitor.sees('Copied.');
    assert.match(await visitor.page.evaluate('navigator.clipboard.readText()'), RegExp(`"id": "?${largest}\\b`));
    await scene.producer.send({ topic: 'exact', value: `{"a":  ${largest}, "a":1.0}\r` });
    await visitor.open('topics/exact?record=0:3');
    await seesValue(scene, 'JSON', RegExp(`"a": ${largest},\\n  "a": 1\\.0`));
    await seesValue(scene, 'Text', /^\{"a": {2}\d+, "a":1\.0\}␍$/);
  },

  'U4: a record of 1 MiB opens in parts': async (scene) => {
    await scene.visitor.open('topics/large');
    await scene.visitor.seesRows('records', [3], ['0']);
    await openFirstRecord(scene);
    await scene.visitor.sees('Show more');
    assert((await scene.visitor.page.locator('pre').innerText()).length <= 40_000);
  },

  'U12: exported and resent dead letters keep their bytes': async (scene) => {
    const { visitor, producer, call } = scene;
    const headers = [
      ['h', Buffer.of(0xff)],
      ['h', null],
      ['ottla.streams.error', 'no id'],
      ['ottla.streams.topic', 'revived'],
    ] as const;
    const values = [Buffer.of(0, 0xff, 0xfe), `\ufeff{"id": ${largest}}\r\n`, null, ''];
    for (const value of values) await producer.send({ topic: 'dead', key: Buffer.of(0x80), value, headers });
    const letters = await stored(scene, 'dead');
    await visitor.open('topics/dead');
    await visitor.seesRows('records', [3], ['3', '2', '1', '0']);
    await visitor.seesRows('records', [6], ['no id', 'no id', 'no id', 'no id']);
    await visitor.submit('Resend', {}, 'Resent 4 records to revived.');
    await visitor.page.getByLabel('Select 0:1').check();
    await visitor.submit('Resend', { 'To topic': 'revived' }, 'Resent 1 record to revived.');
    await visitor.page.getByLabel('Select 0:1').uncheck();
    const [download] = await Promise.all([
      visitor.page.waitForEvent('download'),
      visitor.submit('Export', {}, 'Exported 4 records.'),
    ]);
    await call('POST', 'api/v1/topics/revived/records', JSON.parse(readFileSync(await download.path(), 'utf8')));
    const originals = (letters as { headers: unknown[] }[]).map((one) => ({
      ...one,
      headers: one.headers.slice(0, 2),
    }));
    assert.deepEqual(await stored(scene, 'revived'), [...originals, originals[1], ...letters]);
    await producer.send({ topic: 'dead', value: null, headers: [headers[3], ['ottla.streams.omitted', 'true']] });
    await visitor.submit('Resend', {}, 'Resent 4 records to revived. Left out 1 dead letter');
    await producer.send({ topic: 'dead', value: 'stray', headers: [['ottla.streams.topic', 'exact']] });
    await visitor.submit('Resend', {}, 'Nothing is written yet.');
    await visitor.sees('in its headers: revived, exact.');
    await visitor.confirm('Resent 5 records to revived, exact.');
    const revived = await stored(scene, 'revived');
    await producer.send({ topic: 'dead', value: '{"id":1}', headers: [['__connect.errors.topic', 'revived']] });
    await visitor.submit('Resend', { 'To topic': 'revived' }, 'is the dead letter of a Connect source');
    await visitor.press('Cancel');
    assert.deepEqual(await stored(scene, 'revived'), revived);
  },
};

/** The next record of each partition, all together, exceeds what one request may hold. */
export async function browseLargeRecords({ admin, producer, call }: Scene): Promise<void> {
  const partitions = numbers(70);
  await admin.createTopics([{ name: 'wide', partitions: partitions.length, replicationFactor: 1 }]);
  const startMs = Date.now() - 1_000;
  for (const partition of partitions)
    await producer.send({
      topic: 'wide',
      partition,
      key: `${partition}`,
      value: Buffer.alloc(1e6, 'x'),
      timestamp: startMs + partition,
    });
  const seen: string[] = [];
  for (let cursor = ''; seen.length < 4;) {
    const { records, to } = await call(
      'GET',
      `api/v1/topics/wide/browse?limit=${Math.min(2, 4 - seen.length)}${cursor}`,
    );
    for (const { key, value } of records) seen.push(`${key} ${value.length}`);
    cursor = `&cursor=${to}`;
  }
  assert.deepEqual(seen, ['69 1000000', '68 1000000', '67 1000000', '66 1000000']);
  await admin.deleteTopics(['wide']);
}

/** U13: each record of two bursts is shown or counted as skipped. Markers and aborted records are neither. */
export async function followBursts({ visitor, producer, client }: Scene, between: () => Promise<void>): Promise<void> {
  const burst = (sender: Pick<Producer, 'send'>) =>
    Promise.all(numbers(1_500).map((n) => sender.send({ topic: 'burst', partition: n % 3, value: `${n}` })));
  await visitor.open('topics/burst');
  await visitor.press('Live');
  await visitor.sees('Waiting for records');
  const writer = new Producer({ ...client, transactionalId: 'burst' });
  const aborted = await writer.beginTransaction();
  await burst(aborted);
  await aborted.abort();
  await writer.transaction(burst);
  await writer.close();
  let shown = 0;
  const accounted = async (): Promise<number> => {
    const text = (await visitor.page.locator('.toolbar.thin').innerText()).replaceAll(',', '');
    shown = Number(/(\d+) new/.exec(text)?.[1]);
    return shown + Number(/(\d+) skipped/.exec(text)?.[1]);
  };
  // A count that waits for a dead leader becomes an estimate, in which markers count too.
  await until('shown and skipped records', accounted, 1_500);
  await between();
  await burst(producer);
  await until('shown and skipped records', accounted, 3_000);
  // Only the rows near the window are drawn.
  const seen = new Set<string>();
  const scroll = async (): Promise<number> => {
    const rows = await visitor.page.evaluate<string[]>(`{
      const rows = [...document.querySelectorAll('.records tbody tr')];
      rows.at(-1).scrollIntoView();
      rows.map(({ cells }) => cells[1].textContent + ':' + cells[2].textContent);
    }`);
    for (const row of rows) seen.add(row);
    return seen.size;
  };
  await until('the records of the list', scroll, Math.min(shown, 200));
}
