/** The files of an export. Decoded JSON passes as text, so that no number is rounded. */
import { base64Of, bytesOf, type Data, type Decoded, formatOf, isBinary } from '../text/bytes.ts';
import { isJson } from '../text/json.ts';
import { keyOf, type ShownRecord } from './record.ts';

/** Counts of values that were exported differently than the user may expect. */
export interface Tally {
  /** Keys and values whose schema or format did not fit. */
  undecoded: number;
  /** Cells that have got an apostrophe. */
  marked: number;
}

interface ExportFormat {
  readonly title: string;
  readonly hint: string;
  readonly type: string;
  readonly start: string;
  readonly between: string;
  readonly end: string;
  textOf(record: ShownRecord, tally: Tally): string;
}

/** By the extension of the file. */
export const exportFormats: Readonly<Record<'json' | 'jsonl' | 'csv', ExportFormat>> = {
  json: {
    title: 'JSON, with the stored bytes',
    hint: 'The REST API writes this file again unchanged.',
    ...{ type: 'application/json', start: '[', between: ',', end: '\n]\n' },
    textOf: (record) => `\n${JSON.stringify(record)}`,
  },
  jsonl: {
    title: 'JSON lines, decoded',
    hint: 'One record on each line, for programs such as jq.',
    ...{ type: 'application/jsonl', start: '', between: '', end: '' },
    textOf: jsonLineOf,
  },
  csv: {
    title: 'CSV, decoded',
    hint: 'For spreadsheets. Text that one would turn into a formula, a number or a date gets an apostrophe.',
    // Without the byte order mark, Excel reads the file in the code page of the system.
    start: '\ufefftopic,partition,offset,time,key,key_format,value,value_format,headers\r\n',
    ...{ type: 'text/csv', between: '', end: '' },
    textOf: csvLineOf,
  },
};

/** A key or value as JSON on one line, and what its bytes were. */
function partOf(
  data: Data,
  decoded: Decoded | undefined,
  tally: Tally,
): { readonly json: string; readonly format: string } {
  const { value } = data;
  if (value === null) return { json: 'null', format: 'null' };
  if (decoded?.json !== undefined) return { json: oneLine(decoded.json), format: formatOf(decoded) };
  if (decoded !== undefined) tally.undecoded += 1;
  if (isBinary(data)) return { json: `"${base64Of(bytesOf(data))}"`, format: 'base64' };
  if (/^\s*[[{]/.test(value) && isJson(value)) return { json: oneLine(value), format: 'json' };
  return { json: JSON.stringify(value), format: 'text' };
}

/** In valid JSON, these characters can only be white space. */
const oneLine = (json: string): string => json.replace(/[\t\r\n]+/g, ' ').trim();

function jsonLineOf(record: ShownRecord, tally: Tally): string {
  const { topic, partition, offset, timestamp, headers } = record;
  const [key, value] = [partOf(keyOf(record), record.decodedKey, tally), partOf(record, record.decodedValue, tally)];
  const members = {
    key: key.json,
    keyFormat: JSON.stringify(key.format),
    value: value.json,
    valueFormat: JSON.stringify(value.format),
    headers: JSON.stringify(headers),
  };
  const rest = Object.entries(members).map(([name, json]) => `,"${name}":${json}`);
  return `${JSON.stringify({ topic, partition, offset, timestamp }).slice(0, -1)}${rest.join('')}}\n`;
}

function csvLineOf(record: ShownRecord, tally: Tally): string {
  const { topic, partition, offset, timestamp, headers } = record;
  const cell = (text: string): string => {
    const marked = markedAsText(text);
    if (marked !== text) tally.marked += 1;
    return `"${marked.replaceAll('"', '""')}"`;
  };
  const cellsOf = ({ json, format }: ReturnType<typeof partOf>): string[] => {
    // A spreadsheet keeps 15 digits of a number.
    const isNumber = /^-?[\d.]{1,15}$/.test(json);
    const text = json.startsWith('"') ? (JSON.parse(json) as string) : json;
    return [format === 'null' ? '' : isNumber ? json : cell(text), cell(format)];
  };
  const date = new Date(timestamp);
  const cells = [
    ...[cell(topic), partition, offset, timestamp < 0 || Number.isNaN(date.getTime()) ? '' : date.toISOString()],
    ...cellsOf(partOf(keyOf(record), record.decodedKey, tally)),
    ...cellsOf(partOf(record, record.decodedValue, tally)),
    cell(JSON.stringify(headers)),
  ];
  return `${cells.join()}\r\n`;
}

const plainStart = /^[\p{L}_{["]/u;
const constantOrDate =
  /^((true|false)\s*$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\s./-]*\d[\d\s,./:-]*$)/i;
/** A spreadsheet that expects semicolons or tabs ignores our quotes, and begins a cell at each of them and at each line. */
const innerFormula = /([;\t\r\n])(?=[ "]*[=+\-@＝＋－＠])/g;

/** Quotes do not keep a spreadsheet from reading `=1+1` as a formula, `007` as 7, or `SEPT2` as a date. */
function markedAsText(text: string): string {
  const isPlain = text === '' || (plainStart.test(text) && !constantOrDate.test(text));
  return (isPlain ? '' : "'") + text.replace(innerFormula, "$1'");
}
