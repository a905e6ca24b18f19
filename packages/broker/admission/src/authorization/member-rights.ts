import type { Caller, Operation, Principal, Resource } from '@ottla/login';
import { memberRightsCharsMax } from '../limits.ts';

/** Remembers what users with groups may do, because a decision for them can read a rule for each of hundreds of groups. */
export class MemberRights {
  /** The allowed requests, by login and not by user name: the user's next token may have other groups. */
  #allowed = new WeakMap<Principal, Set<string>>();
  #chars = 0;

  /** Calls `decide` unless it has allowed the same before. */
  permits(
    { principal, host }: Pick<Caller, 'principal' | 'host'>,
    operation: Operation,
    resource: Resource,
    decide: () => boolean,
  ): boolean {
    const right = `${host} ${operation} ${resource.kind} ${resource.name}`;
    if (this.#allowed.get(principal)?.has(right) === true) return true;
    if (!decide()) return false;
    this.#allowed.getOrInsertComputed(principal, () => new Set()).add(right);
    this.#chars += right.length;
    if (this.#chars > memberRightsCharsMax) this.forget();
    return true;
  }

  forget(): void {
    this.#allowed = new WeakMap();
    this.#chars = 0;
  }
}
