/** The revision of each write as far as clients know it: from its own response, or from a read of its value. */
import { type KeyCall, type KeyView, mayWrite } from './key-call.ts';

/** By the number of the call in its history. Writes with an unknown revision are missing. */
export function revisionsSeen(calls: readonly KeyCall[]): ReadonlyMap<number, number> {
  const writers = writersOf(calls);
  const seen = new Map<number, number>();
  for (const [number, call] of calls.entries()) {
    const result = call.returned?.answer;
    if (result?.kind === 'transact' && mayWrite(call.request)) seen.set(number, result.revision);
  }
  for (const { view } of calls.flatMap(observationsOf)) {
    if (view === null) continue;
    const writer = writers.get(view.value);
    if (writer !== undefined && !seen.has(writer)) seen.set(writer, view.modRevision);
  }
  return seen;
}

/** The call that writes each value. */
export function writersOf(calls: readonly KeyCall[]): ReadonlyMap<string, number> {
  const writers = new Map<string, number>();
  for (const [number, { request }] of calls.entries())
    if (request.kind === 'transact')
      for (const operation of [...request.operations, ...request.otherwise])
        if (operation.kind === 'put') writers.set(operation.value, number);
  return writers;
}

/** One key in a response, as it was after revision `upTo`. */
export interface Observation {
  readonly path: string;
  readonly view: KeyView | null;
  /** The last revision that the response includes. */
  readonly upTo: number;
}

/** The keys in a response. For a list, only existing keys: the search checks whether others are missing. */
export function observationsOf(call: KeyCall): readonly Observation[] {
  const { request, returned } = call;
  const result = returned?.answer;
  if (result === undefined) return [];
  if (result.kind === 'list') return result.keys.map((view) => ({ path: view.path, view, upTo: result.revision }));
  if (result.kind === 'get')
    return request.kind === 'get' ? [{ path: request.path, view: result.key, upTo: result.revision }] : [];
  if (request.kind !== 'transact') return [];
  const chosen = result.held ? request.operations : request.otherwise;
  const upTo = hasWritten(call) ? result.revision - 1 : result.revision;
  return chosen.map(({ path }, at) => ({ path, view: result.before[at] ?? null, upTo }));
}

/** Whether the call changed something and so has its own revision. Deleting a missing key changes nothing. */
export function hasWritten({ request, returned }: KeyCall): boolean {
  if (request.kind !== 'transact') return false;
  const result = returned?.answer;
  if (result?.kind !== 'transact') return true;
  const chosen = result.held ? request.operations : request.otherwise;
  return chosen.some(({ kind }, at) => kind === 'put' || (kind === 'delete' && (result.before[at] ?? null) !== null));
}
