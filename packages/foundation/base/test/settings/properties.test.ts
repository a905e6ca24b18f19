import { expect, test } from 'vitest';
import { parseProperties } from '../../src/index.ts';

test.each(['java', 'paths'] as const)('%s has separators, comments and continued lines', (dialect) => {
  const text = '# a=0\r\n! a=0\na = 1 \nb:2\rc 3\nd=4,\\\n   5\ne\nf=\\u00e4\\=\\\\\na=last';

  expect(Object.fromEntries(parseProperties(text, dialect))).toEqual({
    a: 'last',
    b: '2',
    c: '3',
    d: '4,5',
    e: '',
    f: 'ä=\\',
  });
});

test('a backslash before a letter is an escape in Java, and a part of a path otherwise', () => {
  const text = String.raw`log.dirs=C:\data\new`;

  expect(parseProperties(text, 'java').get('log.dirs')).toBe('C:data\new');
  expect(parseProperties(text, 'paths').get('log.dirs')).toBe(String.raw`C:\data\new`);
});

test('a backslash before the last space escapes it in Java, and continues the line otherwise', () => {
  const text = 'a=1\\ \nb=2';

  expect(Object.fromEntries(parseProperties(text, 'java'))).toEqual({ a: '1 ', b: '2' });
  expect(Object.fromEntries(parseProperties(text, 'paths'))).toEqual({ a: '1b=2' });
});
