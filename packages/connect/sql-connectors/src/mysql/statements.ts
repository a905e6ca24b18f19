/** What the statements in a binary log mean for tables. The log has their text as the client sent it. */
import type { TableName } from '../database.ts';

const tokens =
  /\/\*M?!\d*|\/\*[^]*?\*\/|(?:--\s|#).*|`(?:[^`]|``)*`|"(?:[^"]|"")*"|'(?:[^'\\]|\\[^])*'|[\w$\x80-\uffff]+|[.,()]/g;

export interface Meaning {
  readonly truncated?: TableName;
  /** The new names of renamed tables. */
  readonly renamed?: readonly TableName[];
  /** Tables whose rows have changed without row events. An empty name means all tables of the schema. */
  readonly changed?: readonly TableName[];
  /** How they have changed, as the end of a sentence that begins with the table's name. */
  readonly reason?: string;
  /** The table whose columns or indexes may have changed, and in lower case the columns that were dropped. */
  readonly altered?: TableName;
  readonly dropped?: readonly string[];
  /** Whether it is a write that was logged as its text. */
  readonly isUnlogged?: boolean;
  /** Whether a `changed` table may have rows now, even if the log has never had one of it. */
  readonly bringsRows?: boolean;
  readonly grants?: boolean;
}

const unloggedWrite = 'may have been changed by a statement without row events';

/** The clauses of `ALTER TABLE` that change rows, as words in lower case. */
const alterations: readonly (readonly [RegExp, string])[] = [
  [
    /^(truncate|drop|exchange|import|discard|convert) (partition|table)\b/,
    'has lost or gained the rows of a partition',
  ],
  // REORGANIZE PARTITION deletes the rows whose values the new lists lack. Its commas split it into several clauses.
  [/ into partition \S+ values in /, 'may have lost the rows of a partition'],
  [/^(import|discard) tablespace/, 'has got other rows with its tablespace'],
  [/^(add|drop) (constraint (\S+ )?)?primary key|^add .* primary key/, 'has got another key'],
  [
    /^add (?!(constraint|check|index|key|unique|fulltext|spatial|foreign|partition|system versioning|period for)\b).*\b(not null|default (?!null\b)|as\b|auto_increment|serial)/,
    'has got a column with a value for its existing rows',
  ],
  [/^(change|rename column)\b/, 'has a renamed or changed column'],
  [
    /^(convert to|modify .*) (character set|charset) (?!utf8mb4\b)/,
    'has text that was converted to another character set',
  ],
  [/^modify .* as /, 'has a generated column that may have got other values'],
  // The usual migration, a longer text, leaves the values as they are. `Shapes` notices if it was no text before.
  [/^modify (?!(column )?(if exists )?\S+ (varchar|\w*text)\b)/, 'has a column whose values may have been converted'],
];

/** Without a strict `sql_mode`, the server cuts text and fills nulls where it would otherwise refuse the statement. */
const lenientAlterations: typeof alterations = [
  ...alterations,
  [/^(modify|convert to) /, 'has a column whose values may have been cut or filled without a strict sql_mode'],
];

/**
 * Classifies a statement by its first words, and an `ALTER TABLE` by its clauses too. The result is empty if it concerns no table or grant.
 * `schema` is the statement's default database, and `isLenient` means that it ran without a strict `sql_mode`.
 */
export function meaningOf(text: string, schema: string, isLenient = false): Meaning {
  const all = (text.match(tokens) ?? []).flatMap((token) =>
    /^[/#-]/.test(token) ? [] : token[0] === "'" ? 'text' : token,
  );
  const isWrapped = /^set statement$/i.test(all.slice(0, 2).join(' '));
  const words = isWrapped ? all.slice(all.findIndex((word) => /^for$/i.test(word)) + 1) : all;
  const lower = words.map((word) => (/^[`"]/.test(word) ? 'name' : word.toLowerCase()));
  const nameAt = (index: number): TableName => {
    const [first = '', dot, second = ''] = words.slice(index, index + 3).map(unquoted);
    return dot === '.' ? { schema: first, name: second } : { schema, name: first };
  };
  const [head = ''] =
    /^\w+( (or replace|online|ignore|tables?|database|schema|if (not )?exists)(?= ))*/.exec(lower.join(' ')) ?? [];
  const start = head.split(' ').length;
  const behind = (pattern: RegExp): TableName[] =>
    lower.flatMap((word, index) => (pattern.test(word) ? nameAt(index + 1) : []));
  const listed = (): TableName[] => [nameAt(start), ...behind(/^,$/)];
  if (head.startsWith('truncate')) return { truncated: nameAt(start) };
  if (/^(drop|create or replace) (database|schema)/.test(head))
    return { changed: [{ schema: nameAt(start).name, name: '' }], reason: 'was dropped' };
  if (head.startsWith('drop table')) return { changed: listed(), reason: 'was dropped' };
  // With row events, the server logs this statement without its query.
  if (/^create (or replace )?table/.test(head) && lower.includes('select'))
    return {
      altered: nameAt(start),
      changed: [nameAt(start)],
      reason: unloggedWrite,
      isUnlogged: true,
      bringsRows: true,
    };
  if (head.startsWith('create or replace table')) return { changed: [nameAt(start)], reason: 'was replaced' };
  if (head.startsWith('create table')) return { altered: nameAt(start) };
  if (head === 'grant') return { grants: true };
  if (head.startsWith('rename table'))
    return { renamed: behind(/^to$/), changed: [...listed(), ...behind(/^to$/)], reason: 'was renamed or replaced' };
  if (/^(insert|update|delete|replace|load|with)\b/.test(head)) {
    // An insert writes one table. pt-table-checksum reads all others in such statements, which must not copy them again.
    const [insert] =
      /^(insert|replace)( (low_priority|delayed|high_priority|ignore|into)(?= ))*/.exec(lower.join(' ')) ?? [];
    const changed = insert === undefined ? words.map((_, index) => nameAt(index)) : [nameAt(insert.split(' ').length)];
    return { changed, reason: unloggedWrite, isUnlogged: true, bringsRows: true };
  }
  if (/^(create unique|drop) index /.test(lower.join(' '))) return { altered: nameAt(lower.indexOf('on') + 1) };
  if (!/^alter .*table/.test(head)) return {};
  const nameEnd = start + (words[start + 1] === '.' ? 3 : 1);
  const [wait = ''] = /^(nowait|wait \d+( \. \d+)?) /.exec(lower.slice(nameEnd).join(' ')) ?? [];
  const clauses = clausesOf(lower, nameEnd + wait.split(' ').length - 1);
  const renaming = clauses.find(({ text: clause }) => /^rename (?!(column|index|key)\b)/.test(clause));
  if (renaming !== undefined) {
    const name = nameAt(renaming.start + (/^rename (to|as) /.test(renaming.text) ? 2 : 1));
    return { renamed: [name], changed: [nameAt(start), name], reason: 'was renamed or replaced' };
  }
  const found = (isLenient ? lenientAlterations : alterations).find(([pattern]) =>
    clauses.some((clause) => pattern.test(clause.text)),
  );
  const reason = head.includes('ignore') ? 'may have lost rows with equal keys' : found?.[1];
  const dropped = clauses.flatMap((clause) => {
    const [before] =
      /^drop (?!(index|key|primary|foreign|partition|check|constraint|system versioning|period (if exists )?for) )(column )?(if exists )?/.exec(
        clause.text,
      ) ?? [];
    return before === undefined ? [] : unquoted(words[clause.start + before.split(' ').length - 1] ?? '').toLowerCase();
  });
  const bringsRows = clauses.some((clause) => /^(exchange|import|convert) (partition|table)/.test(clause.text));
  const alteration = { altered: nameAt(start), dropped };
  return reason === undefined
    ? alteration
    : { ...alteration, changed: behind(/^table$/).concat(nameAt(start)), reason, bringsRows };
}

/** Splits at the commas outside of parentheses. */
function clausesOf(words: readonly string[], start: number): { readonly start: number; text: string }[] {
  let clause = { start, text: '' };
  const clauses = [clause];
  let depth = 0;
  for (const [index, word] of words.entries()) {
    if (index < start) continue;
    if (word === '(' || word === ')') depth += word === '(' ? 1 : -1;
    else if (word === ',' && depth === 0) {
      clause = { start: index + 1, text: '' };
      clauses.push(clause);
    } else clause.text += `${word} `;
  }
  return clauses;
}

function unquoted(word: string): string {
  const [mark = ''] = word;
  return mark === '`' || mark === '"' ? word.slice(1, -1).replaceAll(mark + mark, mark) : word;
}
