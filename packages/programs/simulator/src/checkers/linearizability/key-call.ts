/**
 * Calls of clients about keys and their responses: the only input of the checkers in this directory. It does not depend
 * on the simulation. A recorder of real processes writes the same format.
 *
 * Values are unique: no two puts of a history write the same text. Numbers in conditions are 0 or come from a response
 * in the history.
 */

/** A key in a response. */
export interface KeyView {
  readonly value: string;
  /** The number of writes since the key was created, including the first one. */
  readonly version: number;
  readonly createRevision: number;
  readonly modRevision: number;
}

/** A missing key has the numbers 0 and no value. */
export type CallCondition =
  | {
      readonly path: string;
      readonly of: 'version' | 'createRevision' | 'modRevision';
      readonly is: 'equal' | 'notEqual';
      readonly number: number;
    }
  | { readonly path: string; readonly of: 'value'; readonly is: 'equal' | 'notEqual'; readonly value: string };

export type CallOperation =
  | { readonly kind: 'put'; readonly path: string; readonly value: string }
  | { readonly kind: 'delete' | 'get'; readonly path: string };

/** A transaction: it runs one list if all conditions hold, and otherwise the other one, atomically. */
export interface TransactCall {
  readonly kind: 'transact';
  readonly conditions: readonly CallCondition[];
  readonly operations: readonly CallOperation[];
  readonly otherwise: readonly CallOperation[];
}

/** Reads at one moment. `stale`: the local state of any node, which may be old. */
export type ReadCall =
  | { readonly kind: 'get'; readonly path: string; readonly stale: boolean }
  | { readonly kind: 'list'; readonly prefix: string; readonly stale: boolean };

export type KeyRequest = TransactCall | ReadCall;

export interface TransactResult {
  readonly kind: 'transact';
  readonly held: boolean;
  /** The revision of the write; without a write, the revision of the state that was read. */
  readonly revision: number;
  /** The previous state of each key, in the order of the list that was run; null if the key did not exist. */
  readonly before: readonly (KeyView | null)[];
}

export type KeyResult =
  | TransactResult
  | { readonly kind: 'get'; readonly revision: number; readonly key: KeyView | null }
  | {
      readonly kind: 'list';
      readonly revision: number;
      readonly keys: readonly (KeyView & { readonly path: string })[];
    };

/**
 * One request from its start to its end. All times are from one observer; an end and a start at the same time count as
 * concurrent. A call without a response may have taken effect at any time or never. Refused calls are not in a history,
 * because they have no effect.
 */
export interface KeyCall {
  readonly client: string;
  readonly calledAt: number;
  readonly request: KeyRequest;
  /** Undefined: the outcome is unknown. */
  readonly returned: { readonly at: number; readonly answer: KeyResult } | undefined;
}

/** Whether a request can change keys. */
export function mayWrite(request: KeyRequest): request is TransactCall {
  return (
    request.kind === 'transact' && [...request.operations, ...request.otherwise].some(({ kind }) => kind !== 'get')
  );
}

/** The paths in a request. For a list, the caller handles the prefix. */
export function pathsOf(request: KeyRequest): readonly string[] {
  if (request.kind === 'get') return [request.path];
  if (request.kind === 'list') return [];
  return [...request.conditions, ...request.operations, ...request.otherwise].map(({ path }) => path);
}

/** A call as text. */
export function describeCall({ client, calledAt, request, returned }: KeyCall): string {
  const result = returned === undefined ? 'no answer' : `${returned.at}: ${JSON.stringify(returned.answer)}`;
  return `${client} at ${calledAt}: ${JSON.stringify(request)}; ${result}`;
}
