import { type Acl, AclOperation, AclPattern, AclPermission, AclResourceType, aclKey } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { Note } from '../../src/plans/choice.ts';
import { type AclsPlan, missingUsers, planAcls } from '../../src/plans/plan-acls.ts';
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

function sync(target: Target, source: readonly Acl[]): AclsPlan {
  const plan = planAcls(target.image, target.link, source);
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

test('M24: a revoked ACL is deleted here only if the link has created it', () => {
  const target = new Target();
  const own = acl('topic', 'a');
  target.run({ kind: 'createAcls', acls: [own] });
  sync(target, [own, acl('topic', 'b')]);

  sync(target, []);

  expect([[...target.image.acls.values()], target.link.notes.size]).toEqual([[own], 0]);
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

test('M26: users with a password or with rights at the source are named', () => {
  const notices = missingUsers(
    new Target().image,
    [acl('topic', 't'), acl('topic', 't', { principal: 'User:*' })],
    ['bob'],
  );

  expect(notices.map(({ name }) => name)).toEqual(['app', 'bob']);
});
