/** What the statements in a binary log mean for tables. The log has their text as the client sent it. */
import type { TableName } from '../database.ts';

const tokens = /\/\*[^]*?\*\/|(?:--\s|#).*|`(?:[^`]|``)*`|"(?:[^"]|"")*"|'(?:[^'\\]|\\[^])*'|[\w$\x80-\uffff]+|\./g;

export interface Meaning {
  /** In lower case. */
  readonly verb: string;
  readonly truncated?: TableName;
  /** If the statement may rename tables: its words in lower case, among which are their new names. */
  readonly newNames?: readonly string[];
}

/** `schema` is the default database of the statement. */
export function meaningOf(text: string, schema: string): Meaning {
  const words = (text.match(tokens) ?? []).filter((token) => !/^[/#'-]/.test(token));
  const verb = words[0]?.toLowerCase() ?? '';
  if (verb === 'truncate') {
    const [first = '', dot, second = ''] = words.slice(words[1]?.toLowerCase() === 'table' ? 2 : 1).map(unquoted);
    return { verb, truncated: dot === '.' ? { schema: first, name: second } : { schema, name: first } };
  }
  const names = words.map((word) => unquoted(word).toLowerCase());
  return (verb === 'rename' || verb === 'alter') && names.includes('rename') ? { verb, newNames: names } : { verb };
}

function unquoted(word: string): string {
  const [mark = ''] = word;
  return mark === '`' || mark === '"' ? word.slice(1, -1).replaceAll(mark + mark, mark) : word;
}
