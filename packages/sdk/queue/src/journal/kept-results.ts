/**
 * The result of a step or a child. Its work has succeeded, so a part that JSON cannot hold must not fail it: a step often returns a
 * `Response` that nobody reads. The result is stored without such parts, and the handler gets an error when it reads one.
 */
import { describeLoss, writeJsonReporting } from '@ottla/base';
import { RejectJobError, reasonOf } from '@ottla/client-core';
import { lostPartsCharsMax } from '../limits.ts';
import { withinValueLimit } from '../records/step-values.ts';
import type { LostPart } from './entries.ts';

export interface KeptResult {
  readonly json: string | undefined;
  readonly lost: readonly LostPart[] | undefined;
}

/** These come back from their names. `Promise.all` has undefined in its array for a call without a result. */
const primitives = new Map([undefined, Number.NaN, Infinity, -Infinity].map((value) => [String(value), value]));

/** Never throws. */
export function keepResult(result: unknown): KeptResult {
  const lost: LostPart[] = [];
  let chars = 0;
  try {
    const json = writeJsonReporting(result, (loss) => {
      const reason = describeLoss('result', loss);
      // The path is stored twice.
      chars += 2 * reason.length;
      if (chars > lostPartsCharsMax) throw new RangeError(lost[0]?.reason ?? 'it has a part that JSON cannot hold');
      lost.push({ path: loss.path, reason, ...(primitives.has(loss.what) && { primitive: loss.what }) });
    });
    return { json: withinValueLimit(json), lost: lost.length === 0 ? undefined : lost };
  } catch (error) {
    return lostResult(reasonOf(error));
  }
}

export function lostResult(reason: string): KeptResult {
  return { json: undefined, lost: [{ path: [], reason: reason.slice(0, lostPartsCharsMax) }] };
}

/** The first part that a reader does not get back. */
export function unreadablePart(lost: readonly LostPart[] | undefined): LostPart | undefined {
  return lost?.find(({ primitive }) => primitive === undefined);
}

/** Changes `value`, so that reading a lost part throws. `owner` is the step or the child, for the message. */
export function guardLostParts(owner: string, value: unknown, lost: readonly LostPart[] = []): unknown {
  for (const { path, reason, primitive } of lost) {
    // Another attempt would get the same stored result.
    const refuse = (): never => {
      throw new RejectJobError(
        `the handler has used a result of ${owner} that was not stored: ${reason}. Its work is done; let it return what the handler needs, as plain JSON`,
      );
    };
    const name = path.at(-1);
    if (name === undefined) return primitive === undefined ? unusable(refuse) : primitives.get(primitive);
    const parent = path.slice(0, -1).reduce(ownMember, value);
    if (typeof parent !== 'object' || parent === null) continue;
    const member = primitive === undefined ? { get: refuse } : { value: primitives.get(primitive), writable: true };
    Object.defineProperty(parent, name, { ...member, enumerable: true, configurable: true });
  }
  return value;
}

/** Whoever may add a child can write its message, so a path must not lead to a prototype. */
function ownMember(parent: unknown, name: string | number): unknown {
  return Object.getOwnPropertyDescriptor(Object(parent), name)?.value;
}

/** A promise reads `then` of the value that resolves it. */
function unusable(refuse: () => never): object {
  return new Proxy(
    {},
    { get: (_target, name) => (name === 'then' ? undefined : refuse()), has: refuse, ownKeys: refuse },
  );
}
