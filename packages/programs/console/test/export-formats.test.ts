import { expect, it } from 'vitest';
import { exportFormats } from '../src/records/export-formats.ts';
import type { ShownRecord } from '../src/records/record.ts';

function exported(extension: 'jsonl' | 'csv', parts: Partial<ShownRecord>) {
  const tally = { undecoded: 0, marked: 0 };
  const record = { topic: 't', partition: 1, offset: 2, timestamp: 0, key: null, value: null, headers: [], ...parts };
  return { line: exportFormats[extension].textOf(record, tally), ...tally };
}

it('puts decoded values and JSON on one line without rounding, and names what the bytes were', () => {
  const decodedKey = { schema: '', format: 'int64', json: '9223372036854775807' };

  expect(exported('jsonl', { key: 'x', decodedKey, value: '{"a": 1.10,\r\n"b":"\\n"}\n' }).line).toBe(
    '{"topic":"t","partition":1,"offset":2,"timestamp":0,"key":9223372036854775807,"keyFormat":"int64","value":{"a": 1.10, "b":"\\n"},"valueFormat":"json","headers":[]}\n',
  );
});

it('keeps the bytes of a value that its schema does not decode, and counts it', () => {
  const { line, undecoded } = exported('jsonl', {
    key: '12',
    value: '\0\x01',
    decodedValue: { schema: '9', problem: 'no' },
  });

  expect(JSON.parse(line)).toMatchObject({ key: '12', keyFormat: 'text', value: 'AAE=', valueFormat: 'base64' });
  expect(undecoded).toBe(1);
});

it.each([
  ...[
    '=1+1',
    '+49 30',
    '-1',
    '@SUM(A1)',
    '\tx',
    ' =1',
    '＝1',
    '007',
    '1e5',
    '2024-01-02',
    'TRUE',
    'SEPT2',
    "'a",
    '#N/A',
  ].map((text) => [text, `"'${text}"`]),
  ['a;=1+1', `"a;'=1+1"`],
  ['a\n@b', `"a\n'@b"`],
  ['say "hi", März', '"say ""hi"", März"'],
  ['marketing', '"marketing"'],
  ['', '""'],
])('writes the text %j so that a spreadsheet keeps it as text', (value, cell) => {
  const { line, marked } = exported('csv', { value });

  expect(line).toBe(`"t",1,2,1970-01-01T00:00:00.000Z,,"null",${cell},"text","[]"\r\n`);
  expect(marked).toBe(Number(cell.includes("'")));
});

it.each([
  ['-12.5', '-12.5'],
  ['9223372036854775807', `"'9223372036854775807"`],
  ['"=A1"', `"'=A1"`],
])('writes the decoded value %s as a number only if a spreadsheet keeps its digits', (json, cell) => {
  expect(exported('csv', { value: 'x', decodedValue: { schema: '1', json } }).line).toContain(`,${cell},"schema 1",`);
});
