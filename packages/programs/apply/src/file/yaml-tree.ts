/** YAML or JSON as a tree in which each value has its line. Aliases and `<<` are resolved. */
import { isAlias, isMap, isScalar, LineCounter, type ParsedNode, parseDocument, type YAMLMap } from 'yaml';
import type { Problem } from '../apply-error.ts';
import { clusterFileValuesMax } from '../limits.ts';

/** `text` is a scalar as it was typed, so the topic `007` and the number 9223372036854775807 keep their digits. */
export type Tree = { readonly line: number } & (
  | { readonly kind: 'empty' }
  | { readonly kind: 'scalar'; readonly text: string; readonly value: unknown }
  | { readonly kind: 'list'; readonly items: readonly Tree[] }
  | { readonly kind: 'map'; readonly entries: ReadonlyMap<string, Tree> }
);

const quoteAdvice = 'put a value that begins with * or @ in quotes';

export function parseTree(text: string, problems: Problem[]): Tree {
  const lineCounter = new LineCounter();
  const { contents, errors, warnings } = parseDocument(text, { lineCounter, prettyErrors: false, uniqueKeys: false });
  // Further errors mostly follow from the first one.
  const [error] = [...errors, ...warnings];
  if (error === undefined) return new TreeBuilder(lineCounter, problems).build(contents, 1);
  const { line } = lineCounter.linePos(error.pos[0]);
  const message =
    error.code === 'MULTIPLE_DOCS'
      ? 'a second document begins here; join the two, or apply them as two files'
      : `this is not valid YAML: ${error.message}${syntaxAdvice(text.split('\n')[line - 1] ?? '')}`;
  problems.push({ line, message });
  return { kind: 'empty', line };
}

function syntaxAdvice(line: string): string {
  if (/^ *[\t\u00a0]/.test(line)) return '; indent with plain spaces';
  if (/[:,[-]\s*[*@]/.test(line)) return `; ${quoteAdvice}`;
  return '; check the indentation, and that each key is followed by a colon and a space';
}

class TreeBuilder {
  readonly #lines: LineCounter;
  readonly #problems: Problem[];
  /** An anchor is added when its value is complete, so no value can contain itself. */
  readonly #anchors = new Map<string, { readonly tree: Tree; readonly values: number }>();
  #valueCount = 0;

  constructor(lines: LineCounter, problems: Problem[]) {
    this.#lines = lines;
    this.#problems = problems;
  }

  build(node: ParsedNode | null, line: number): Tree {
    if (node === null || this.#valueCount > clusterFileValuesMax) return { kind: 'empty', line };
    const before = this.#valueCount;
    this.#valueCount += isAlias(node) ? (this.#anchors.get(node.source)?.values ?? 1) : 1;
    if (this.#valueCount > clusterFileValuesMax)
      return this.#refuse(line, `the file has more than ${clusterFileValuesMax} values; split it`);
    const tree = this.#convert(node, line);
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, { tree, values: this.#valueCount - before });
    return tree;
  }

  #convert(node: ParsedNode, line: number): Tree {
    if (isAlias(node)) {
      const tree = this.#anchors.get(node.source)?.tree;
      return tree ? { ...tree, line } : this.#refuse(line, `there is no anchor &${node.source} above; ${quoteAdvice}`);
    }
    if (isMap(node)) return { kind: 'map', line, entries: this.#entriesOf(node) };
    if (!isScalar(node))
      return { kind: 'list', line, items: node.items.map((item) => this.build(item, this.#lineOf(item))) };
    if (node.value === null && node.source === '') return { kind: 'empty', line };
    if (node.type === 'PLAIN' && /^[\u00a0\u2018\u201c\u201e]/.test(node.source))
      return this.#refuse(line, 'this line has a typographic quote or a no-break space; use plain quotes and spaces');
    return { kind: 'scalar', line, text: node.source, value: node.value };
  }

  #entriesOf(map: YAMLMap.Parsed): ReadonlyMap<string, Tree> {
    const entries = new Map<string, Tree>();
    const merged: Tree[] = [];
    for (const pair of map.items) {
      const line = this.#lineOf(pair.key);
      const key = this.build(pair.key, line);
      const value = this.build(pair.value, line);
      if (key.kind !== 'scalar') {
        if (this.#problems.length === 0) this.#refuse(line, 'a key must be text');
      } else if (key.text === '<<' && isScalar(pair.key) && pair.key.type === 'PLAIN')
        merged.push(...(value.kind === 'list' ? value.items : [value]));
      else if (entries.has(key.text))
        this.#refuse(line, `${key.text} is already in line ${entries.get(key.text)?.line ?? line}; keep one of them`);
      else entries.set(key.text, value);
    }
    for (const source of merged) {
      if (source.kind !== 'map') this.#refuse(source.line, '<< needs the alias of a map');
      else for (const [key, value] of source.entries) if (!entries.has(key)) entries.set(key, value);
    }
    return entries;
  }

  #lineOf(node: ParsedNode): number {
    return this.#lines.linePos(node.range[0]).line;
  }

  #refuse(line: number, message: string): Tree {
    this.#problems.push({ line, message });
    return { kind: 'empty', line };
  }
}
