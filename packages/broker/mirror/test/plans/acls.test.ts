import {
  type Acl,
  AclIndex,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResourceType,
  aclKey,
  isAllowing,
} from '@ottla/metadata-core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Note } from '../../src/plans/choice.ts';
import { type AclsPlan, missingUsers, onlyRevocations, planAcls } from '../../src/plans/plan-acls.ts';
import { Target } from './target.ts';

const acl = (type: keyof typeof AclResourceType, resourceName: string, more: Partial<Acl> = {}): Acl => ({
  resourceType: AclResourceType[type],
  resourceName,
  pattern: AclPattern.literal,
  principal: 'User:app',
  host: '*',
  operation: AclOperation.all,
  permission: AclPermission.allow,
  ...more,
});
const prefixed = { pattern: AclPattern.prefixed };

function sync(target: Target, source: readonly Acl[], groupPrefixes = ['']): AclsPlan {
  const plan = planAcls(target.image, target.mirror, source, groupPrefixes);
  target.note(plan.create.map((one) => Note.acl + aclKey(one)));
  target.run({ kind: 'createAcls', acls: plan.create });
  target.run({ kind: 'deleteAcls', filters: plan.remove });
  target.note(
    plan.forget.map((key) => Note.acl + key),
    null,
  );
  return plan;
}

test('M25: ACLs of groups, prefixes, transactional ids and writes are copied unchanged, denials first', () => {
  const target = new Target({ topics: 'orders' });
  const allowed = [
    acl('topic', 'orders', { operation: AclOperation.write }),
    acl('topic', 'ord', prefixed),
    acl('group', 'g'),
    acl('transactionalId', '*'),
  ];
  const denied = acl('topic', 'orders', { permission: AclPermission.deny, host: '10.0.0.1' });
  const source = [...allowed, denied, acl('topic', 'other')];

  expect(sync(target, source).create).toEqual([denied, ...allowed]);
  expect(sync(target, source)).toMatchObject({ create: [], remove: [], notices: [] });
});

test('revocations add denials and remove grants, but open no resource to everybody', () => {
  const target = new Target();
  const deny = { permission: AclPermission.deny };
  const [last, other] = [acl('topic', 'a'), acl('topic', 'b')];
  sync(target, [last, other, acl('topic', 'b', { ...deny, principal: 'User:intern' })]);
  const denial = acl('topic', 'c', deny);
  const plan = planAcls(target.image, target.mirror, [denial, acl('topic', 'a', { principal: 'User:new' })]);

  const closed = onlyRevocations(target.image, plan, false);
  const open = onlyRevocations(target.image, plan, true);

  expect(closed).toMatchObject({ create: [denial], remove: [last, other], forget: [last, other].map(aclKey) });
  expect(open).toMatchObject({ create: [denial], remove: [other] });
  expect(open.notices[0]?.message).toMatch(/open their resources to all users: "allow User:app all on topic a"/);
});

test('M24: a revoked ACL is deleted here only if the mirror has created it', () => {
  const target = new Target();
  const own = acl('topic', 'a');
  target.run({ kind: 'createAcls', acls: [own] });
  sync(target, [own, acl('topic', 'b')]);

  sync(target, []);

  expect([[...target.image.acls.values()], target.mirror.notes.size]).toEqual([[own], 0]);
});

test('M18: the rights that clients of a promoted topic may need no longer follow', () => {
  const target = new Target();
  sync(target, [acl('topic', 'orders'), acl('topic', 'ord', prefixed), acl('group', 'g'), acl('topic', 'other')]);
  target.promote('orders');

  const plan = sync(target, [acl('topic', '*', { permission: AclPermission.deny })]);

  expect(plan).toMatchObject({
    create: [],
    remove: [acl('topic', 'other')],
    notices: [{ message: expect.stringContaining('4 ACLs') }],
  });
});

test('control of the cluster is not copied, and a denial that cannot be copied blocks', () => {
  const source = [
    acl('cluster', 'kafka-cluster'),
    acl('topic', 't', { principal: 'Group:x', permission: AclPermission.deny }),
  ];

  expect(sync(new Target(), source)).toMatchObject({ create: [], notices: [{ blocks: false }, { blocks: true }] });
});

test('a denial for a group counts only in a form that can match a token here', () => {
  const target = new Target();
  const denial = acl('topic', 't', { principal: 'Group:interns', permission: AclPermission.deny });
  const ofAll = acl('topic', 't', { principal: 'User:*' });
  const heldBack = (advice: string) => ({
    create: [],
    notices: [{ blocks: true, message: expect.stringContaining(advice) }, { warns: true }],
  });

  target.run({ kind: 'createAcls', acls: [denial] });
  expect(sync(target, [denial, ofAll], [])).toMatchObject(heldBack('groups.claim.names'));
  expect(sync(target, [denial, ofAll], ['sso:'])).toMatchObject(heldBack('for Group:sso:interns'));
  expect(sync(target, [denial, ofAll], ['', 'sso:'])).toMatchObject(heldBack('Group:interns and Group:sso:interns'));

  target.run({ kind: 'createAcls', acls: [{ ...denial, principal: 'Group:sso:interns' }] });
  expect(sync(target, [denial, ofAll], ['sso:'])).toMatchObject({ create: [ofAll], notices: [] });
});

test('rules for groups of users are reported until the operator creates them, and again when the source revokes them', () => {
  const target = new Target();
  const denial = acl('topic', 't', { principal: 'Group:interns', permission: AclPermission.deny });
  const ofGroup = acl('topic', 't', { principal: 'Group:staff' });
  const ofUser = acl('topic', 't');

  const before = sync(target, [denial, ofGroup, ofUser]);
  expect(before).toMatchObject({ create: [], notices: [{ blocks: true }, { warns: true }, { warns: true }] });

  target.run({ kind: 'createAcls', acls: [denial, ofGroup] });
  const after = sync(target, [denial, ofGroup, ofUser]);
  expect(after).toMatchObject({ create: [ofUser], notices: [] });
  expect(missingUsers(target.image, after.wanted, []).map(({ name }) => name)).toEqual(['app']);

  target.note(after.common.add);
  expect(sync(target, [denial, ofUser]).notices).toMatchObject([
    { message: expect.stringMatching(/revoked.*Group:staff/) },
  ]);
});

test('M26: users with a password or with rights at the source are named', () => {
  const notices = missingUsers(
    new Target().image,
    [acl('topic', 't'), acl('topic', 't', { principal: 'User:*' })],
    ['bob'],
  );

  expect(notices.map(({ name }) => name)).toEqual(['app', 'bob']);
});

const deny = { permission: AclPermission.deny };

test('the denial of an excluded topic follows only with a right that covers it', () => {
  const denial = acl('topic', 'salaries', deny);
  const target = new Target({ excludeTopics: 'salaries' });

  expect(sync(target, [denial, acl('topic', 'ord', prefixed)]).create).toHaveLength(1);
  expect(sync(target, [denial, acl('topic', '*')]).create).toEqual([denial, acl('topic', '*')]);
});

test('after a promotion, a right waits for its denial and is named, while those of other users follow', () => {
  const target = new Target();
  target.promote('orders');
  const ofBob = acl('topic', 'other', { principal: 'User:bob' });

  const { create, notices } = sync(target, [acl('topic', '*', deny), acl('topic', 'other'), ofBob]);

  expect(create).toEqual([ofBob]);
  expect(notices[1]?.message).toContain('that the source denies: "allow User:app all on topic other"');
});

const questions = [AclResourceType.topic, AclResourceType.group].flatMap((resourceType) =>
  ['a', 'ab', 'ac', 'b'].flatMap((resourceName) =>
    ['User:app', 'User:bob'].flatMap((principal) =>
      [AclOperation.read, AclOperation.write, AclOperation.describe].map((operation) => ({
        resourceType,
        resourceName,
        principal,
        operation,
        host: '127.0.0.1',
      })),
    ),
  ),
);

/** The questions that the authorizer allows. At the source, bob is the member of `Group:staff`. */
function rightsOf(acls: Iterable<Acl>): typeof questions {
  const index = new AclIndex();
  for (const one of acls) {
    const after = { ...one, principal: one.principal.replace('Group:staff', 'User:bob') };
    index.apply([{ key: aclKey(one), before: undefined, after }]);
  }
  return questions.filter((question) => isAllowing(index.decide(question)));
}

const anyAcl = fc
  .tuple(
    fc.constantFrom('topic', 'topic', 'topic', 'group'),
    fc.constantFrom('*', 'a*', 'a', 'ab', 'b'),
    fc.record({
      principal: fc.constantFrom('User:app', 'User:bob', 'User:bob', 'User:*', 'User:*', 'Group:staff'),
      operation: fc.constantFrom(AclOperation.all, AclOperation.read, AclOperation.write, AclOperation.describe),
      permission: fc.constantFrom(AclPermission.allow, AclPermission.deny),
    }),
  )
  .map(([type, name, more]) => (name === 'a*' ? acl(type, 'a', { ...more, ...prefixed }) : acl(type, name, more)));

const anyHistory = fc.record({
  choice: fc.record({ excludeTopics: fc.constantFrom('', 'ab', 'b'), groups: fc.constantFrom('.*', 'a') }),
  acls: fc.uniqueArray(anyAcl, { minLength: 8, maxLength: 8, selector: aclKey }),
  /** Bit n tells whether the source has ACL n in that sync. */
  syncs: fc.array(fc.noBias(fc.nat(255)), { minLength: 5, maxLength: 5 }),
  promotedAt: fc.nat(5),
});

test('no step of a sync gives a right that the source denies, and a revoked right stays only with a notice', async () => {
  await fc.assert(
    fc.property(anyHistory, ({ choice, acls, syncs, promotedAt }) => {
      const target = new Target(choice);
      for (const [round, bits] of syncs.entries()) {
        if (round === promotedAt) target.promote('a');
        const source = acls.filter((_, index) => (bits >> index) % 2 === 1);
        const allowed = new Set(rightsOf(source));
        const here = new Map([...target.image.acls.values()].map((one) => [aclKey(one), one]));
        const excess = () => rightsOf(here.values()).filter((right) => !allowed.has(right));
        const before = new Set(excess());

        const { create, remove, notices } = sync(target, source);

        for (const one of [...create, ...remove]) {
          if (!here.delete(aclKey(one))) here.set(aclKey(one), one);
          expect(excess().filter((right) => !before.has(right))).toEqual([]);
        }
        const isNamed = notices.some(({ blocks, message }) => blocks || message.includes('promoted topics'));
        // The rights on the promoted topic belong to this cluster.
        if (!isNamed)
          expect(excess().filter(({ resourceName }) => round < promotedAt || resourceName !== 'a')).toEqual([]);
      }
    }),
    { numRuns: 300 },
  );
});
