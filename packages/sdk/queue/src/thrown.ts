/** Reads what a handler has thrown. That can be any value, also one whose getters or `toString` throw. */
import { isError } from '@ottla/base';
import { RejectJobError, RetryLaterError } from './job.ts';
import { reasonCharsMax } from './limits.ts';

/** The name also finds an error of another copy of this package. */
export function isRejection(thrown: unknown): boolean {
  return (
    tryTo(() => thrown instanceof RejectJobError || (isError(thrown) && thrown.name === 'RejectJobError')) === true
  );
}

/** Undefined unless the handler asks to get the job again later. */
export function postponementMsOf(thrown: unknown): number | undefined {
  return tryTo(() => (thrown instanceof RetryLaterError ? thrown.delayMs : undefined));
}

/** A text for the log and the dead letter, with the causes of an error. It is never empty. */
export function reasonOf(thrown: unknown): string {
  return tryTo(() => textOf(thrown, 3).slice(0, reasonCharsMax)) || 'a value without a readable message was thrown';
}

function textOf(thrown: unknown, causesMax: number): string {
  if (typeof thrown === 'string') return thrown;
  if (typeof thrown !== 'object' || thrown === null) return `${String(thrown)} was thrown`;
  const { message, cause, errors } = thrown as Partial<Record<string, unknown>>;
  const text = typeof message === 'string' && message !== '' ? message : withoutMessage(thrown);
  // A failed `fetch` has its reason in `cause`, and a failed connection to several addresses in `errors`.
  const inner: unknown = cause ?? (Array.isArray(errors) ? errors[0] : undefined);
  const innerText = inner === undefined || causesMax === 0 ? '' : (tryTo(() => textOf(inner, causesMax - 1)) ?? '');
  return text.includes(innerText) ? text : `${text}: ${innerText}`;
}

function withoutMessage(thrown: object): string {
  if (isError(thrown)) return thrown.name;
  return tryTo(() => JSON.stringify(thrown)) ?? `an object with ${Object.keys(thrown).join(', ')} was thrown`;
}

/** Undefined if `read` throws. */
export function tryTo<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    // Each caller has a result for a value that cannot be read.
    return undefined;
  }
}
