/** The stack trace of what a handler has thrown, as one text of a bounded size. */
import { stackCharsMax, stackErrorsMax } from './limits.ts';
import { harmlessFieldOf, reasonOf, tryTo } from './thrown.ts';

const causeSeparator = '\nCaused by: ';
const frameStart = '\n    at ';
const cutMark = '\n    …';

/** With those of its causes. Undefined if none of them has one, as for a thrown string. */
export function stackOf(thrown: unknown): string | undefined {
  const errors = withCauses(thrown);
  const stacks = errors.slice(0, stackErrorsMax).map(ownStackOf);
  if (stacks.every((stack) => stack === undefined)) return undefined;
  const texts = stacks.map((stack, index) =>
    withCode(stack ?? reasonOf(errors[index], index === 0 ? 'thrown' : 'cause'), errors[index]),
  );
  if (errors.length > stackErrorsMax) texts.push('more errors, which are left out');
  const charsMax = shareOf(texts, stackCharsMax - causeSeparator.length * (texts.length - 1));
  return texts.map((text) => shortened(text, charsMax)).join(causeSeparator);
}

/** The first frame. It tells one bug from another, while their messages may differ for each job. */
export function originOf(stack: string): string | undefined {
  return /^ {4}at (.*)$/m.exec(stack)?.[1];
}

/** The error, its `cause`, and the `errors` of an `AggregateError`, each once. It has one more than fit, if there are more. */
function withCauses(thrown: unknown): unknown[] {
  const all = new Set([thrown]);
  for (const one of all) {
    const inner = tryTo(() => {
      const { cause, errors } = one as Partial<Record<string, unknown>>;
      return [cause, ...(Array.isArray(errors) ? (errors as unknown[]).slice(0, stackErrorsMax) : [])];
    });
    for (const next of inner ?? []) if (next !== undefined && all.size <= stackErrorsMax) all.add(next);
  }
  return [...all];
}

function ownStackOf(thrown: unknown): string | undefined {
  const stack = tryTo(() => (thrown as { readonly stack?: unknown }).stack);
  return typeof stack === 'string' && stack !== '' ? stack : undefined;
}

/** As Node prints its own errors: `Error [EIO]: the disk has failed`. There it also survives the cut of a long message. */
function withCode(text: string, thrown: unknown): string {
  const code = harmlessFieldOf(thrown, 'code');
  if (code === undefined || text.includes(`[${code}]`) || text.includes(`"code":${JSON.stringify(code)}`)) return text;
  return text.replace(/^[^:\n]*/, `$& [${code}]`);
}

/** The most characters that each text may have. Short ones leave their room to the long ones. */
function shareOf(texts: readonly string[], charsMax: number): number {
  let left = charsMax;
  for (const [index, length] of texts
    .map((text) => text.length)
    .sort((one, other) => one - other)
    .entries()) {
    const share = Math.floor(left / (texts.length - index));
    if (length > share) return share;
    left -= length;
  }
  return charsMax;
}

/** A long message, such as the body of a response, must leave room for the first frames. */
function shortened(stack: string, charsMax: number): string {
  if (stack.length <= charsMax) return stack;
  const framesAt = stack.indexOf(frameStart);
  const messageCharsMax = Math.max(Math.floor(charsMax / 2), charsMax - (stack.length - framesAt) - 1);
  const text = framesAt > messageCharsMax ? `${stack.slice(0, messageCharsMax)}…${stack.slice(framesAt)}` : stack;
  return text.length <= charsMax ? text : text.slice(0, charsMax - cutMark.length) + cutMark;
}
