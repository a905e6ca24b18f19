/**
 * Authorization by ACLs, with Kafka's rules. A deny rule takes precedence over allow rules. The permission to read,
 * write, delete or alter includes the permission to describe. Super users are not handled here.
 */
import type { MapChange } from '../collections/persistent-map.ts';
import {
  type Acl,
  AclOperation,
  AclPattern,
  AclPermission,
  type AclResourceType,
  anyPrincipal,
  wildcard,
} from './acl.ts';
import { canonicalHost } from './host.ts';

/** The operation to authorize, with its principal, host and resource. */
export interface AclQuestion {
  /** `User:name`. */
  readonly principal: string;
  /** `Group:name` for each group of the user. */
  readonly groups?: ReadonlySet<string> | undefined;
  /** The address of the client. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
}

/** The ACL that decides. `noMatch`: the resource has ACLs, but none for this question. `noAcls`: it has none at all. */
export type AclDecision = Acl | 'noMatch' | 'noAcls';

/** An ACL with the canonical form of its host. */
interface Rule {
  readonly acl: Acl;
  readonly host: string;
}

/** Rules by `aclKey`, by principal. No inner map is empty. */
type RulesByPrincipal = Map<string, Map<string, Rule>>;

/** The rules of one resource type. */
interface TypeRules {
  readonly literal: Map<string, RulesByPrincipal>;
  readonly prefixed: Map<string, RulesByPrincipal>;
  /** The number of prefixed rules of each length. A decision looks up only prefixes of these lengths. */
  readonly prefixLengths: Map<number, number>;
  readonly all: RulesByPrincipal;
}

/** The ACLs of an image, arranged so that a decision reads only the rules of its resource and its principal. */
export class AclIndex {
  readonly #types = new Map<AclResourceType, TypeRules>();

  /** Updates the index with the ACLs that were created or deleted. */
  apply(changes: readonly MapChange<string, Acl>[]): void {
    for (const { key, before, after } of changes) {
      if (before !== undefined) this.#set(key, before, undefined);
      if (after !== undefined) this.#set(key, after, { acl: after, host: canonicalHost(after.host) });
    }
  }

  decide(question: AclQuestion): AclDecision {
    const rules = this.#types.get(question.resourceType);
    if (rules === undefined) return 'noAcls';
    const name = question.resourceName;
    let decision = refined('noAcls', rules.literal.get(name), question);
    for (const length of rules.prefixLengths.keys())
      if (length <= name.length) decision = refined(decision, rules.prefixed.get(name.slice(0, length)), question);
    return refined(decision, rules.literal.get(wildcard), question);
  }

  /** Whether an ACL allows the operation on at least one resource of the type, and no other one denies it there. */
  allowsAny(question: Omit<AclQuestion, 'resourceName'>): boolean {
    const all = this.#types.get(question.resourceType)?.all;
    for (const principal of [question.principal, anyPrincipal, ...(question.groups ?? [])])
      for (const { acl } of all?.get(principal)?.values() ?? []) {
        if (acl.permission === AclPermission.deny || !includes(acl.operation, question.operation)) continue;
        // Test a name that is longer than the prefix, because a literal deny rule for the prefix itself does not deny such names.
        const resourceName = acl.pattern === AclPattern.prefixed ? `${acl.resourceName}\0` : acl.resourceName;
        if (isAllowing(this.decide({ ...question, resourceName }))) return true;
      }
    return false;
  }

  /** Adds the rule of an ACL, or removes it. */
  #set(key: string, acl: Acl, rule: Rule | undefined): void {
    const rules = this.#types.getOrInsertComputed(acl.resourceType, noRules);
    const byName = acl.pattern === AclPattern.literal ? rules.literal : rules.prefixed;
    const ofName = byName.get(acl.resourceName) ?? new Map<string, Map<string, Rule>>();
    for (const byPrincipal of [ofName, rules.all]) {
      const own = byPrincipal.get(acl.principal) ?? new Map<string, Rule>();
      setIf(own, key, rule);
      setIf(byPrincipal, acl.principal, own.size > 0 ? own : undefined);
    }
    setIf(byName, acl.resourceName, ofName.size > 0 ? ofName : undefined);
    if (acl.pattern === AclPattern.literal) return;
    const { length } = acl.resourceName;
    const count = (rules.prefixLengths.get(length) ?? 0) + (rule === undefined ? -1 : 1);
    setIf(rules.prefixLengths, length, count > 0 ? count : undefined);
  }
}

/** Whether the decision is an allow rule. */
export function isAllowing(decision: AclDecision): boolean {
  return typeof decision !== 'string' && decision.permission === AclPermission.allow;
}

/** The decision after the rules of one more pattern that matches the resource. */
function refined(decision: AclDecision, rules: RulesByPrincipal | undefined, question: AclQuestion): AclDecision {
  if (rules === undefined) return decision;
  const own = refinedBy(decision === 'noAcls' ? 'noMatch' : decision, rules.get(question.principal), question);
  let result = refinedBy(own, rules.get(anyPrincipal), question);
  const { groups } = question;
  if (groups === undefined) return result;
  // Iterate over the smaller set. A user may have hundreds of groups, and a topic hundreds of principals, but seldom both.
  for (const principal of (rules.size < groups.size ? rules : groups).keys())
    if (groups.has(principal)) result = refinedBy(result, rules.get(principal), question);
  return result;
}

function refinedBy(earlier: AclDecision, rules: Map<string, Rule> | undefined, question: AclQuestion): AclDecision {
  if (rules === undefined) return earlier;
  let decision = earlier;
  for (const { acl, host } of rules.values()) {
    if (host !== wildcard && host !== canonicalHost(question.host)) continue;
    if (acl.permission === AclPermission.deny) {
      if (acl.operation === question.operation || acl.operation === AclOperation.all) return acl;
    } else if (decision === 'noMatch' && includes(acl.operation, question.operation)) decision = acl;
  }
  return decision;
}

/** Operations whose permission includes the permission to describe. */
const describes: readonly AclOperation[] = [
  AclOperation.read,
  AclOperation.write,
  AclOperation.delete,
  AclOperation.alter,
];

function includes(granted: AclOperation, wanted: AclOperation): boolean {
  if (granted === wanted || granted === AclOperation.all) return true;
  if (wanted === AclOperation.describe) return describes.includes(granted);
  return wanted === AclOperation.describeConfigs && granted === AclOperation.alterConfigs;
}

function noRules(): TypeRules {
  return { literal: new Map(), prefixed: new Map(), prefixLengths: new Map(), all: new Map() };
}

function setIf<Key, Value>(map: Map<Key, Value>, key: Key, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}
