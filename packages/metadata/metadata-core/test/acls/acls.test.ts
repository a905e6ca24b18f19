/** FAULT-150 and FAULT-151: authorization by ACLs gives the same result as a linear search through all ACLs. */
import { ErrorCode } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type Acl,
  AclIndex,
  AclOperation,
  AclPattern,
  AclPermission,
  type AclQuestion,
  AclResourceType,
  aclKey,
  emptyImage,
  isAllowing,
  levelOf,
  type MetadataImage,
  type NamedAcl,
  replay,
} from '../../src/index.ts';
import { run, withSessions } from '../cluster-of-tests.ts';

const acl: fc.Arbitrary<Acl> = fc.record({
  resourceType: fc.constantFrom(AclResourceType.topic, AclResourceType.key),
  resourceName: fc.constantFrom('*', 'a', 'ab', 'abc', 'b', '"', 'a"'),
  pattern: fc.constantFrom(...Object.values(AclPattern)),
  principal: fc.constantFrom('User:*', 'User:x', 'User:y', 'Group:x', 'Group:y'),
  host: fc.constantFrom('*', '1.2.3.4', '::1'),
  operation: fc.constantFrom(...Object.values(AclOperation)),
  permission: fc.constantFrom(...Object.values(AclPermission)),
});
const question: fc.Arbitrary<AclQuestion> = fc.record({
  principal: fc.constantFrom('User:x', 'User:y', 'User:z'),
  groups: fc.option(
    fc.subarray(['Group:x', 'Group:y', 'Group:z']).map((names) => new Set(names)),
    { nil: undefined },
  ),
  host: fc.constantFrom('1.2.3.4', '::1', '9.9.9.9'),
  operation: fc.constantFrom(...Object.values(AclOperation).filter((operation) => operation !== AclOperation.all)),
  resourceType: fc.constantFrom(AclResourceType.topic, AclResourceType.key),
  resourceName: fc.constantFrom('a', 'ab', 'abc', 'abcd', 'b', 'c', '*', 'a"b'),
});

function isAbout(one: Acl, { resourceType, resourceName }: AclQuestion): boolean {
  if (one.resourceType !== resourceType) return false;
  if (one.pattern === AclPattern.prefixed) return resourceName.startsWith(one.resourceName);
  return one.resourceName === resourceName || one.resourceName === '*';
}

function indexOf(acls: readonly Acl[]): AclIndex {
  const image = acls.reduce((state, acl) => replay(state, { kind: 'aclSet', acl, present: true }), emptyImage);
  const index = new AclIndex();
  index.apply(emptyImage.acls.changesTo(image.acls));
  return index;
}

/** Kafka's rules, written as a linear search. */
function modelAllows(acls: readonly Acl[], requested: AclQuestion): boolean {
  const matching = acls.filter((one) => {
    const isWho = [requested.principal, 'User:*', ...(requested.groups ?? [])].includes(one.principal);
    return isAbout(one, requested) && isWho && (one.host === requested.host || one.host === '*');
  });
  const { all, read, write, describe, alter, describeConfigs, alterConfigs } = AclOperation;
  const denying: number[] = [requested.operation, all];
  const allowing: number[] = [requested.operation, all];
  if (requested.operation === describe) allowing.push(read, write, AclOperation.delete, alter);
  if (requested.operation === describeConfigs) allowing.push(alterConfigs);
  if (matching.some((one) => one.permission === AclPermission.deny && denying.includes(one.operation))) return false;
  return matching.some((one) => one.permission === AclPermission.allow && allowing.includes(one.operation));
}

test('FAULT-150: changes of ACLs do not affect the other ones', async () => {
  const change = fc.record({ acl, present: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(fc.tuple(change, question), { maxLength: 100, size: 'max' }), (steps) => {
      let image = withSessions(0);
      const model = new Map<string, Acl>();
      const index = new AclIndex();
      for (const [one, requested] of steps) {
        const before = image.acls;
        image = replay(image, { kind: 'aclSet', ...one });
        index.apply(before.changesTo(image.acls));
        if (one.present) model.set(aclKey(one.acl), one.acl);
        else model.delete(aclKey(one.acl));
        const acls = [...model.values()];
        const decision = index.decide(requested);
        expect(isAllowing(decision)).toBe(modelAllows(acls, requested));
        expect(decision === 'noAcls').toBe(!acls.some((other) => isAbout(other, requested)));
      }
    }),
    { numRuns: 300 },
  );
});

test('FAULT-151: for every combination of one ACL and one request, the result is that of the model', () => {
  const { read, write, all, describe } = AclOperation;
  let cases = 0;
  for (const resourceName of ['*', 'ab', 'a', 'x'])
    for (const pattern of Object.values(AclPattern))
      for (const principal of ['User:*', 'User:x', 'User:y'])
        for (const host of ['*', '::1', '::2'])
          for (const operation of [read, write, all, describe])
            for (const permission of Object.values(AclPermission))
              for (const requested of [read, write, describe]) {
                const resourceType = AclResourceType.topic;
                const one: Acl = { resourceType, resourceName, pattern, principal, host, operation, permission };
                const open: Acl = {
                  ...one,
                  resourceName: '*',
                  pattern: AclPattern.literal,
                  principal: 'User:*',
                  host: '*',
                  operation: all,
                  permission: AclPermission.allow,
                };
                const want = {
                  principal: 'User:x',
                  host: '::1',
                  operation: requested,
                  resourceType,
                  resourceName: 'ab',
                };
                for (const acls of [[one], [one, open]]) {
                  expect(isAllowing(indexOf(acls).decide(want))).toBe(modelAllows(acls, want));
                  cases += 1;
                }
              }
  expect(cases).toBe(4 * 2 * 3 * 3 * 4 * 2 * 3 * 2);
});

const rule: NamedAcl = {
  resourceType: AclResourceType.topic,
  resourceName: 'orders',
  pattern: AclPattern.literal,
  principal: 'User:alice',
  host: '*',
  operation: AclOperation.read,
  permission: AclPermission.allow,
};
const ofAlice: AclQuestion = { ...(rule as Acl), host: '10.0.0.1' };

test.each([
  ['0:0:0:0:0:0:0:1', '::1', true],
  ['10.0.0.1', '::ffff:10.0.0.1', true],
  ['FE80:0000::00A', 'fe80::a%eth0', true],
  ['1::', '::1', false],
  ['10.0.0.1', '10.0.0.10', false],
])('whether a rule for the host %s applies to a client at %s is %s', (host, client, applies) => {
  expect(isAllowing(indexOf([{ ...(rule as Acl), host }]).decide({ ...ofAlice, host: client }))).toBe(applies);
});

test('a right on any resource counts unless a deny rule covers all names that it allows', () => {
  const allowing = { ...(rule as Acl), pattern: AclPattern.prefixed };
  const denying = { ...allowing, permission: AclPermission.deny };
  const allowsAny = (...acls: Acl[]): boolean => indexOf(acls).allowsAny(ofAlice);

  expect(allowsAny()).toBe(false);
  expect(allowsAny({ ...allowing, operation: AclOperation.write })).toBe(false);
  expect(allowsAny(allowing, { ...denying, resourceName: 'orders-eu' })).toBe(true);
  expect(allowsAny(allowing, { ...denying, pattern: AclPattern.literal })).toBe(true);
  expect(allowsAny(allowing, { ...denying, resourceName: 'ord' })).toBe(false);
});

const create = (...acls: NamedAcl[]) => ({ kind: 'createAcls', acls }) as const;
const any = {
  resourceType: undefined,
  resourceName: undefined,
  pattern: undefined,
  principal: undefined,
  host: undefined,
  operation: undefined,
  permission: undefined,
};

test.each<[string, Partial<NamedAcl>]>([
  ['an unknown resource', { resourceType: 99 }],
  ['an unknown pattern', { pattern: 2 }],
  ['an unknown operation', { operation: 1 }],
  ['an unknown permission', { permission: 1 }],
  ['an empty name', { resourceName: '' }],
  ['an empty host', { host: '' }],
  ['an invalid principal', { principal: 'alice' }],
  ['a nameless principal', { principal: 'User:' }],
  ['a name that is too long', { resourceName: 'x'.repeat(1_025) }],
  ['another name for the cluster', { resourceType: AclResourceType.cluster }],
])('an ACL with %s is refused with a sentence, and the others of its request are created', (_, more) => {
  const { reply, records } = run(withSessions(0), create({ ...rule, ...more }, rule));

  expect(reply.acls.map(({ outcome }) => outcome.code)).toEqual([ErrorCode.INVALID_REQUEST, 0]);
  expect(reply.acls[0]?.outcome.message).toMatch(/^.{10,}\.$/);
  expect(records).toHaveLength(1);
});

test('an existing ACL can be created again, without a change', () => {
  const { image } = run(withSessions(0), create(rule, rule));

  expect(image.acls.size).toBe(1);
  expect(run(image, create(rule)).records).toEqual([]);
});

test('filters match by their fields, and match finds all ACLs that apply to a resource', () => {
  const prefixed = { ...rule, resourceName: 'ord', pattern: AclPattern.prefixed };
  const every = { ...rule, resourceName: '*' };
  const { image } = run(withSessions(0), create(rule, prefixed, every, { ...rule, resourceName: 'other' }));
  const names = (filter: object): string[] =>
    run(image, { kind: 'deleteAcls', filters: [{ ...any, ...filter }] })
      .reply.filters.flatMap(({ deleted }) => deleted.map((one) => one.resourceName))
      .sort();

  expect(names({ resourceName: 'orders', pattern: 'match' })).toEqual(['*', 'ord', 'orders']);
  expect(names({ resourceName: 'orders' })).toEqual(['orders']);
  expect(names({ pattern: AclPattern.prefixed })).toEqual(['ord']);
  expect(names({ principal: 'User:bob' })).toEqual([]);
  expect(names({})).toHaveLength(4);
});

test('an ACL that matches two filters is deleted once, for the first one', () => {
  const { image }: { image: MetadataImage } = run(withSessions(0), create(rule));

  const { reply, image: after } = run(image, { kind: 'deleteAcls', filters: [any, any] });

  expect(reply.filters.map(({ deleted }) => deleted.length)).toEqual([1, 0]);
  expect(after.acls.size).toBe(0);
});

test('a rule for a group waits for the level at which all nodes apply it', () => {
  const acls = [
    {
      resourceType: AclResourceType.topic,
      resourceName: 'a',
      pattern: AclPattern.literal,
      principal: 'Group:x',
      host: '*',
      operation: AclOperation.read,
      permission: AclPermission.deny,
    },
  ];
  const codeAt = (metadataLevel: number): number | undefined =>
    run({ ...emptyImage, cluster: { clusterId: 'c', metadataLevel } }, { kind: 'createAcls', acls }).reply.acls[0]
      ?.outcome.code;

  expect(codeAt(levelOf('groupAcls') - 1)).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect(codeAt(levelOf('groupAcls'))).toBe(ErrorCode.NONE);
});
