/** A model of the keys: the new state after each call, and whether the response matches it. */
import type {
  CallCondition,
  CallOperation,
  KeyCall,
  KeyRequest,
  KeyResult,
  KeyView,
  TransactCall,
} from './key-call.ts';

/** A key of the model. `writer` and `creator` are the numbers of calls. */
export interface ModelKey {
  readonly value: string;
  readonly version: number;
  readonly writer: number;
  readonly creator: number;
}

/** By path. Never changed in place. */
export type ModelState = ReadonlyMap<string, ModelKey>;

export class KeyModel {
  readonly #calls: readonly KeyCall[];
  /** The revision of a call's write; undefined if no response contains it. */
  readonly #revisionOf: (call: number) => number | undefined;

  constructor(calls: readonly KeyCall[], revisionOf: (call: number) => number | undefined) {
    this.#calls = calls;
    this.#revisionOf = revisionOf;
  }

  /**
   * The state after this call. It is the same object if nothing changes, and undefined if the response does not match.
   */
  after(state: ModelState, number: number): ModelState | undefined {
    const call = this.#calls[number];
    if (call === undefined) return undefined;
    const { request, returned } = call;
    if (request.kind !== 'transact')
      return returned === undefined || this.#matchesRead(state, request, returned.answer) ? state : undefined;
    const held = request.conditions.every((condition) => this.#holds(state.get(condition.path), condition));
    const chosen = held ? request.operations : request.otherwise;
    if (returned !== undefined && !this.#matchesTransaction(state, { held, chosen }, returned.answer)) return undefined;
    return carriedOut(state, chosen, number);
  }

  #matchesRead(state: ModelState, request: Exclude<KeyRequest, TransactCall>, result: KeyResult): boolean {
    if (request.kind === 'get') return result.kind === 'get' && this.#matchesView(state.get(request.path), result.key);
    if (result.kind !== 'list') return false;
    const present = [...state.keys()].filter((path) => path.startsWith(request.prefix));
    return (
      present.length === result.keys.length &&
      result.keys.every((view) => view.path.startsWith(request.prefix) && this.#matchesView(state.get(view.path), view))
    );
  }

  #matchesTransaction(
    state: ModelState,
    { held, chosen }: { readonly held: boolean; readonly chosen: readonly CallOperation[] },
    result: KeyResult,
  ): boolean {
    if (result.kind !== 'transact' || result.held !== held || result.before.length !== chosen.length) return false;
    return chosen.every(({ path }, at) => this.#matchesView(state.get(path), result.before[at] ?? null));
  }

  /** Whether `view` in a response matches this key. */
  #matchesView(key: ModelKey | undefined, view: KeyView | null): boolean {
    if (key === undefined || view === null) return key === undefined && view === null;
    return (
      key.value === view.value &&
      key.version === view.version &&
      isRevision(this.#revisionOf(key.writer), view.modRevision) &&
      isRevision(this.#revisionOf(key.creator), view.createRevision)
    );
  }

  #holds(key: ModelKey | undefined, condition: CallCondition): boolean {
    const isEqual =
      condition.of === 'value'
        ? key?.value === condition.value
        : this.#numberOf(key, condition.of) === condition.number;
    return isEqual === (condition.is === 'equal');
  }

  /** The number that a condition compares; 0 for a missing key. Undefined if no client has seen the revision, so no condition has it. */
  #numberOf(key: ModelKey | undefined, of: 'version' | 'createRevision' | 'modRevision'): number | undefined {
    if (key === undefined) return 0;
    if (of === 'version') return key.version;
    return this.#revisionOf(of === 'modRevision' ? key.writer : key.creator);
  }
}

function isRevision(known: number | undefined, reported: number): boolean {
  return known === undefined || known === reported;
}

function carriedOut(state: ModelState, operations: readonly CallOperation[], number: number): ModelState {
  let next: Map<string, ModelKey> | undefined;
  for (const operation of operations) {
    if (operation.kind === 'get') continue;
    const before = state.get(operation.path);
    if (operation.kind === 'delete' && before === undefined) continue;
    next ??= new Map(state);
    if (operation.kind === 'delete') next.delete(operation.path);
    if (operation.kind === 'put')
      next.set(operation.path, {
        value: operation.value,
        version: (before?.version ?? 0) + 1,
        writer: number,
        creator: before?.creator ?? number,
      });
  }
  return next ?? state;
}
