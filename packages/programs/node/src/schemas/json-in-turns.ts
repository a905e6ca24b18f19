/** Writes the input of a job as JSON. The schemas of one check can have many megabytes, so the event loop gets a turn between them. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SerialQueue } from '@ottla/base';
import { jobTextCharsPerTurnMax } from '../limits.ts';

/** One input is written at a time, because the work of several would add up in each turn. */
const inputs = new SerialQueue();

export function jsonInTurns(input: unknown): Promise<Uint8Array> {
  return inputs.run(() => write(input));
}

async function write(input: unknown): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let text = '';
  for (const piece of piecesOf(input)) {
    text += piece;
    if (text.length < jobTextCharsPerTurnMax) continue;
    parts.push(Buffer.from(text));
    text = '';
    await nextTurn();
  }
  const json = Buffer.concat([...parts, Buffer.from(text)]);
  // The pool of threads copies it once more.
  if (parts.length > 0) await nextTurn();
  return json;
}

function* piecesOf(value: unknown): Generator<string> {
  if (typeof value !== 'object' || value === null) {
    yield JSON.stringify(value ?? null);
    return;
  }
  const isList = Array.isArray(value);
  let before = '';
  yield isList ? '[' : '{';
  for (const [name, member] of Object.entries(value)) {
    if (member === undefined && !isList) continue;
    yield isList ? before : `${before}${JSON.stringify(name)}:`;
    yield* piecesOf(member);
    before = ',';
  }
  yield isList ? ']' : '}';
}
