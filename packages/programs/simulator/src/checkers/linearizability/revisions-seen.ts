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
  for (const { view } of calls.flatMap(viewsIn)) {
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

/** All keys in a response, with their paths. */
export function viewsIn({ request, returned }: KeyCall): readonly { readonly path: string; readonly view: KeyView }[] {
  const result = returned?.answer;
  if (result === undefined) return [];
  if (result.kind === 'list') return result.keys.map((view) => ({ path: view.path, view }));
  if (result.kind === 'get')
    return request.kind === 'get' && result.key !== null ? [{ path: request.path, view: result.key }] : [];
  if (request.kind !== 'transact') return [];
  const chosen = result.held ? request.operations : request.otherwise;
  return chosen.flatMap(({ path }, at) => {
    const view = result.before[at];
    return view === undefined || view === null ? [] : [{ path, view }];
  });
}
