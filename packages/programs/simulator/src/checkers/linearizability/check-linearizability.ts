/**
 * Checks whether a history of key operations is linearizable, from values and versions only: each call must appear to
 * happen at one moment between its start and its end. Groups of keys that no transaction or list connects are checked
 * separately: a history is linearizable if and only if each of these parts is (Herlihy and Wing, 1990).
 */
import { statesPerSearchMax } from '../../limits.ts';
import { describeCall, type KeyCall, mayWrite } from './key-call.ts';
import { KeyModel } from './key-model.ts';
import { partsOf } from './parts.ts';
import { revisionsSeen } from './revisions-seen.ts';
import { search } from './search.ts';

/** `undecided`: the search reached its limit. This proves nothing. */
export type Verdict =
  | { readonly kind: 'linearizable'; readonly parts: number }
  | { readonly kind: 'illegal'; readonly message: string }
  | { readonly kind: 'undecided'; readonly message: string };

export interface LinearizabilityOptions {
  /** States that the search of one part may store. Above: undecided. */
  readonly statesMax?: number;
}

/** Checks a history. Stale reads are ignored. */
export function checkLinearizability(history: readonly KeyCall[], options: LinearizabilityOptions = {}): Verdict {
  const calls = history.filter(matters).sort((one, other) => one.calledAt - other.calledAt);
  const seen = revisionsSeen(calls);
  const model = new KeyModel(calls, (number) => seen.get(number));
  const hint = (number: number): number => hintOf(calls[number], seen.get(number));
  const { statesMax = statesPerSearchMax } = options;
  const parts = partsOf(calls);
  let undecided: Verdict | undefined;
  for (const numbers of parts) {
    const result = search({ calls, numbers, model, hint, statesMax });
    if (result.kind === 'illegal') return illegal(calls[result.stuck], numbers.length);
    if (result.kind === 'undecided')
      undecided = { kind: 'undecided', message: `${numbers.length} calls lead to more than ${statesMax} states` };
  }
  return undecided ?? { kind: 'linearizable', parts: parts.length };
}

/** Whether the check includes this call. Stale reads promise nothing, and a read without a response proves nothing. */
function matters({ request, returned }: KeyCall): boolean {
  if (request.kind !== 'transact' && request.stale) return false;
  return returned !== undefined || mayWrite(request);
}

/** The rank at which the search first tries a call: the revision of its response. A write comes before the reads at its revision. */
function hintOf(call: KeyCall | undefined, seen: number | undefined): number {
  const revision = call?.returned?.answer.revision ?? seen ?? Number.POSITIVE_INFINITY;
  return call !== undefined && mayWrite(call.request) ? revision - 0.5 : revision;
}

function illegal(stuck: KeyCall | undefined, count: number): Verdict {
  const where = stuck === undefined ? '' : `, and least of all for ${describeCall(stuck)}`;
  return { kind: 'illegal', message: `no order of these ${count} calls explains all responses${where}` };
}
