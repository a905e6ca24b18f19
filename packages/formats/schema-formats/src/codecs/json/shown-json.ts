/** Formats a stored JSON value as one line for display. It does not recurse, so any depth works. */
import { messageOf } from '@ottla/base';
import { fail } from '../codec.ts';

/** Python writes NaN and Infinity without quotes. They become strings, as in the JSON of Avro and Protobuf. */
export function shownJson(stored: string): string {
  const text = stored.replace(/^\ufeff/, '');
  const [checked, shown] = [[] as string[], [] as string[]];
  try {
    for (let at = 0; at < text.length;) {
      const start = indexOrEnd(text, at);
      const between = text.slice(at, start);
      at = endOfString(text, start);
      const string = text.slice(start, at);
      checked.push(between.replace(special, 'null'), string);
      shown.push(between.replace(special, '"$&"').replace(/\s+/g, ''));
      // A search finds "é" also if its producer has escaped it.
      shown.push(string.includes('\\') ? JSON.stringify(JSON.parse(string)) : string);
    }
    JSON.parse(checked.join(''));
  } catch (thrown) {
    fail(`it is not valid JSON: ${messageOf(thrown)}`);
  }
  return shown.join('');
}

const special = /NaN|-?Infinity/g;

function indexOrEnd(text: string, from: number): number {
  const index = text.indexOf('"', from);
  return index < 0 ? text.length : index;
}

function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}
