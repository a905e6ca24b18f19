/** Converts options between the syntax tree and the messages of a descriptor, by way of Protobuf's text format. */

import { type DescMessage, fromBinary, type Message, type Registry, toBinary } from '@bufbuild/protobuf';
import { fromText, toText } from '@bufbuild/protobuf/txtpb';
import { messageOf } from '@ottla/base';
import { excerpt } from '../schema-error.ts';
import { printValue } from './print.ts';
import type { FileSymbols } from './symbols.ts';
import type { OptionNode, OptionValue } from './syntax.ts';
import { Tokens } from './tokens.ts';

/** The options of one declaration. */
export interface OptionSite {
  readonly nodes: readonly OptionNode[];
  readonly scope: string;
  /** Such as `FieldOptions`. */
  readonly schema: DescMessage;
  readonly target: { options?: Message | undefined };
}

/**
 * Sets the options of a descriptor; without a registry, only those that use no extension. Returns the options with unknown
 * names. Confluent's registry accepts them, so they stay in the text and are missing from the descriptor.
 */
export function interpretOptions(site: OptionSite, symbols: FileSymbols, registry?: Registry): OptionNode[] {
  const { nodes, schema, target } = site;
  const unknown: OptionNode[] = [];
  const encoded: Uint8Array[] = [];
  for (const node of nodes) {
    const text = statementOf(node, site, symbols);
    const extensions = text?.match(/\[[\w.]+\]:/g)?.length ?? 0;
    if (text === undefined || (registry === undefined && extensions > 0)) {
      unknown.push(node);
      continue;
    }
    // The library encodes an extension again each time that the text names it.
    symbols.table.budget.spend(4 + ((extensions * text.length) >> 5));
    try {
      encoded.push(toBinary(schema, fromText(schema, text, registry === undefined ? {} : { registry })));
    } catch (thrown) {
      symbols.refuse(node.at, `the option ${excerpt(node.name.join('.'))} is invalid: ${excerpt(messageOf(thrown))}`);
    }
  }
  if (encoded.length > 0) target.options = fromBinary(schema, Buffer.concat(encoded));
  return unknown;
}

function statementOf(
  { name, value }: OptionNode,
  { scope, schema }: OptionSite,
  symbols: FileSymbols,
): string | undefined {
  const isStandard = name[0] !== 'uninterpreted_option' && schema.fields.some((field) => field.name === name[0]);
  if (!isStandard && name[0]?.startsWith('(') !== true) return undefined;
  const extensionOf = (text: string): string | undefined => symbols.find(text, scope, ['extension'])?.[0];
  const keys: string[] = [];
  for (const part of name) {
    const key = part.startsWith('(') ? extensionOf(part.slice(1, -1)) : part;
    if (key === undefined) return undefined;
    keys.push(part.startsWith('(') ? `[${key}]` : key);
  }
  const qualified = (inner: OptionValue): OptionValue => {
    if (inner.kind === 'list') return { kind: 'list', items: inner.items.map(qualified) };
    if (inner.kind !== 'message') return inner;
    const fields = Array.from(inner.fields, ([key, field]): [string, OptionValue] => [
      key.startsWith('[') ? `[${extensionOf(key.slice(1, -1)) ?? key.slice(1, -1)}]` : key,
      qualified(field),
    ]);
    return { kind: 'message', fields: new Map(fields) };
  };
  return `${keys.join(': { ')}: ${printValue(qualified(value))}${' }'.repeat(keys.length - 1)}`;
}

/** The options of a descriptor as nodes. Extensions that the registry does not know are left out. */
export function optionNodesOf(schema: DescMessage, options: Message | undefined, registry?: Registry): OptionNode[] {
  if (options === undefined) return [];
  const { fields } = new Tokens(toText(schema, options, { registry })).messageValue('', 0);
  fields.delete('uninterpreted_option');
  return [...fields].flatMap(([key, value]) => {
    const name = [key.startsWith('[') ? `(${key.slice(1, -1)})` : key];
    return (value.kind === 'list' ? value.items : [value]).map((item) => ({ name, value: item, at: 0 }));
  });
}
