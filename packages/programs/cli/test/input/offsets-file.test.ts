import { expect, test } from 'vitest';
import { offsetsFrom } from '../../src/input/offsets-file.ts';

const offsets = [
  { topic: 'orders', partition: 0, offset: 1500 },
  { topic: 'orders', partition: 1, offset: 7 },
];
const plain = 'orders,0,1500\r\norders,1,7\r\n';

test.each<readonly [string, string | Buffer]>([
  ["Kafka's export of one group", 'orders,0,1500\norders,1,7\n\n'],
  ['a heading and a byte-order mark', '\ufeff"topic","partition","offset"\r\norders,0,1500\r\n\r\n"orders",1,7\r\n'],
  ['quotes around each cell', '"orders","0","1500"\n"orders","1","7"'],
  ['spaces', ' orders , 0 , 1500 \n"orders" , 1, 7'],
  ['semicolons and a line for Excel', 'sep=;\r\norders;0;1.500\r\norders;1;7,00\r\n'],
  ['tabs and the newlines of old Macs', 'orders\t0\t1,500\rorders\t1\t7\r'],
  ['empty rows and columns', ',,,,\norders,0,"1,500",,\n,,,,\norders,1,7.0,,\n'],
  ['a title and other columns', 'Plan,,,\n\nNEW-OFFSET,Note,Partition,Topic\n1500,"a,\nb",0,orders\n7,,1,orders\n'],
  ['UTF-16 from PowerShell', Buffer.from(`\ufeff${plain}`, 'utf16le')],
  ['UTF-16 with the high byte first', Buffer.from(`\ufeff${plain}`, 'utf16le').swap16()],
])('a file with %s is read', async (_, content) => {
  expect(await offsetsFrom(Buffer.from(content), 'billing')).toEqual({ offsets, skipped: 0 });
});

test.each([
  ['billing', 'billing'],
  ['a, "b"', '"a, ""b"""'],
  ['a;b;c;d;e;f;g;h', 'a;b;c;d;e;f;g;h'],
])("of Kafka's export of several groups, only the lines of group %s are used", async (group, cell) => {
  const content = `audit,orders,0,3\n${cell},orders,0,1500\n${cell},orders,1,7\n\n`;

  expect(await offsetsFrom(Buffer.from(content), group)).toEqual({ offsets, skipped: 1 });
});

test.each<readonly [string | Buffer, string]>([
  ['orders,0,1500\ntopic,partition,offset', 'line 2 of the file'],
  ['orders,0,1\n\norders,0,2', 'line 3 of the file names orders,0 for the second time'],
  ['orders,0,7\norders,1,1,500', 'line 2 of the file is "orders,1,1,500"; it has 4 columns, not 3'],
  ['orders,0\norders,1,7', 'line 1 of the file is "orders,0"; it has 2 columns, not 3'],
  ['orders,,7', 'it has no partition'],
  ['orders;0;1,5E+11\norders;1;7', 'its offset "1,5E+11" must be a whole number'],
  ['orders,0,1.000', 'its offset "1.000" must be a whole number'],
  ['orders,0,-1', 'its offset "-1" must be a whole number'],
  ['orders,0,9007199254740993', 'must be a whole number'],
  ['topic,partition,offset,new offset\norders,0,1,2', 'two columns for the offset'],
  ['biling,orders,0,1', 'no line for group billing. Did you mean'],
  ['"orders,0,1', 'check its quotes'],
  ['topic,partition,offset\n', 'the file has no offsets'],
  ['PK\u0003\u0004', 'save the sheet as CSV'],
  [Buffer.from('caf\u00e9,0,1500', 'latin1'), 'is not UTF-8 text; save it as UTF-8'],
])('a wrong file is refused with the cause: %#', async (content, cause) => {
  await expect(offsetsFrom(Buffer.from(content), 'billing')).rejects.toThrow(cause);
});
