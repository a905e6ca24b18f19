/** Parquet objects of the S3 sink, as pyarrow reads them. */
import { deepStrictEqual, match } from 'node:assert';
import { decimalSchema, logicalNames, type Schema, SinkHarness } from '@ottla/connect';
import { runToEnd } from '../../support/processes.ts';
import type { SeaweedFs } from '../../support/programs/seaweedfs.ts';
import { pythonWith } from '../../support/python-environment.ts';
import type { Found } from '../../support/requirements.ts';
import { range, s3Sink } from './objects.ts';

const pyarrow = 'pyarrow==27.0.0';

/** Reads one Base64 file per line, and prints Python's text of each value. */
const reader = `
import base64, json, sys, pyarrow, pyarrow.parquet
files = [pyarrow.parquet.ParquetFile(pyarrow.BufferReader(base64.b64decode(line))) for line in sys.stdin]
print(json.dumps([{name: str(value) for name, value in row.items()} for file in files for row in file.read().to_pylist()]))
`;

const text: Schema = { type: 'string', optional: true };
const point: Schema = { type: 'struct', optional: true, fields: [{ name: 'x', schema: text }] };
const columns: readonly (readonly [name: string, schema: Schema, value: unknown, read: string])[] = [
  ['int8', { type: 'int8' }, -128, '-128'],
  ['int16', { type: 'int16' }, 32767, '32767'],
  ['int64', { type: 'int64' }, 2n ** 63n - 1n, '9223372036854775807'],
  ['small int64', { type: 'int64' }, -5, '-5'],
  ['float32', { type: 'float32' }, 1.5, '1.5'],
  ['float64', { type: 'float64' }, Number.NaN, 'nan'],
  ['boolean', { type: 'boolean' }, false, 'False'],
  ['a.b "ä"', text, 'Zoë 🙂', 'Zoë 🙂'],
  ['bytes', { type: 'bytes' }, Uint8Array.of(0, 255), "b'\\x00\\xff'"],
  ['decimal', decimalSchema(2), '-12345678901234567890.10', '-12345678901234567890.10'],
  ['date', { type: 'int32', name: logicalNames.date }, -1, '1969-12-31'],
  ['time', { type: 'int32', name: logicalNames.time }, 1500, '00:00:01.500000'],
  ['instant', { type: 'int64', name: logicalNames.timestamp }, 1500, '1970-01-01 00:00:01.500000+00:00'],
  ['local', { type: 'int64', name: 'io.debezium.time.MicroTimestamp' }, 1n, '1970-01-01 00:00:00.000001'],
  ['list', { type: 'array', items: point }, [{ x: 'a' }, null, {}], "[{'x': 'a'}, None, {'x': None}]"],
  ['lists', { type: 'array', items: { type: 'array', items: text } }, [[], ['a', null]], "[[], ['a', None]]"],
  ['empty list', { type: 'array', items: text }, [], '[]'],
  ['map', { type: 'map', keys: text, values: point }, new Map([['k', { x: 'v' }]]), "[('k', {'x': 'v'})]"],
  ['empty map', { type: 'map', keys: text, values: text }, new Map(), '[]'],
  ['struct', point, { x: null }, "{'x': None}"],
];

/** A Python with pyarrow, which is installed into `.cache/` at its first use. */
export const findPyarrow = (): Promise<Found<string>> => pythonWith('e2e-pyarrow', [pyarrow]);

/** Each type, required and then optional, in each codec. A record that does not fit its schema is rejected alone. */
export async function checkParquet(store: SeaweedFs, python: string): Promise<void> {
  const schemaOf = (optional: boolean): Schema => ({
    type: 'struct',
    fields: columns.map(([name, schema]) => ({ name, schema: { ...schema, optional } })),
  });
  const value = Object.fromEntries(columns.map(([name, , one]) => [name, one]));
  const [required, optional] = [schemaOf(false), schemaOf(true)];
  const codecs = ['snappy', 'gzip', 'none'];
  for (const codec of codecs) {
    const config = { ...store.config, 'topics.dir': `parquet/${codec}`, format: 'parquet', 'parquet.codec': codec };
    const harness = new SinkHarness(s3Sink, config, { tolerant: true });
    harness.append([
      { topic: 'types', value, valueSchema: required },
      { topic: 'types', value: { ...value, int8: 128 }, valueSchema: required },
      ...range(40).map((index) => ({ topic: 'types', value: index % 2 === 0 ? value : {}, valueSchema: optional })),
      { topic: 'types', value: 'plain', valueSchema: text },
    ]);
    await harness.start();
    await harness.deliver().finally(() => harness.stop());
    match(String(harness.rejected.map(({ error }) => error)), /^[^,]*"int8" does not fit[^,]*$/);
  }
  const files = await Promise.all((await store.keys('parquet/')).map((key) => store.read(key)));
  const input = files.map((file) => file.toString('base64')).join('\n');
  const { code, stdout, stderr } = await runToEnd([python, '-c', reader], { input });
  deepStrictEqual(code, 0, stderr);
  const full = Object.fromEntries(columns.map(([name, , , read]) => [name, read]));
  const empty = Object.fromEntries(columns.map(([name]) => [name, 'None']));
  const rows = [full, ...range(40).map((index) => (index % 2 === 0 ? full : empty)), { value: 'plain' }];
  deepStrictEqual(
    JSON.parse(stdout),
    codecs.flatMap(() => rows),
  );
}
