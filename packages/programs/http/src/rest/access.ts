/** Users and ACLs. */
import type { AccessQuestion, Acl, NewAcl } from '@ottla/admin';
import { choice, flag, list, members, type Operation, text } from './operation.ts';

/** The SDK rejects an unknown operation or resource type. */
const request = {
  principal: text('`User:alice`, `Group:ops`, or `User:*` for all users.'),
  operation: text('For example `read`, `write`, `describeConfigs` or `all`.'),
  resourceType: text('For example `topic`, `group`, `cluster`, `subject` or `key`.'),
  resourceName: text('`*` means all. The cluster is named `kafka-cluster`.'),
};
const permission = choice(['allow', 'deny']);
const pattern = choice(['literal', 'prefixed']);
const host = text('The IP address of the client, or `*`.');
const acl = { ...request, permission, pattern, host };

export const accessOperations: readonly Operation[] = [
  {
    id: 'listUsers',
    method: 'get',
    path: '/users',
    rights: ['describe cluster'],
    summary: 'Lists the users that have a password.',
    response: members({ users: list(members({ name: text(), mechanisms: list(text()) })) }),
    run: async ({ c }) => ({ users: await c.var.clients.admin.users.list() }),
  },
  {
    id: 'createUser',
    method: 'post',
    path: '/users',
    rights: ['alter cluster'],
    summary: 'Creates a user without rights.',
    body: members({ name: text(), password: text() }),
    run: ({ c, input }) => c.var.clients.admin.users.create(input.name, input.password),
  },
  {
    id: 'changePassword',
    method: 'patch',
    path: '/users/{user}',
    rights: ['alter cluster'],
    summary: 'Replaces the password of a user.',
    body: members({ password: text() }),
    run: ({ c, param, input }) => c.var.clients.admin.users.changePassword(param('user'), input.password),
  },
  {
    id: 'deleteUser',
    method: 'delete',
    path: '/users/{user}',
    rights: ['alter cluster'],
    summary: 'Deletes a user, and ends its connections. Its ACLs and quotas stay.',
    run: ({ c, param }) => c.var.clients.admin.users.delete(param('user')),
  },
  {
    id: 'listAcls',
    method: 'get',
    path: '/acls',
    rights: ['describe cluster'],
    summary: 'Lists the ACLs.',
    response: members({ acls: list(members(acl)) }),
    run: async ({ c }) => ({ acls: await c.var.clients.admin.acls.list() }),
  },
  {
    id: 'createAcl',
    method: 'post',
    path: '/acls',
    rights: ['alter cluster'],
    summary: 'Creates an ACL. The defaults are `allow`, `literal` and every host.',
    body: members({ ...request, 'permission?': permission, 'pattern?': pattern, 'host?': host }),
    run: ({ c, input }) => c.var.clients.admin.acls.create([input as NewAcl]),
  },
  {
    id: 'deleteAcl',
    method: 'delete',
    path: '/acls',
    rights: ['alter cluster'],
    summary: 'Deletes the ACL that has exactly these values.',
    query: acl,
    run: ({ c, input }) => c.var.clients.admin.acls.delete([input as Acl]),
  },
  {
    id: 'checkAccess',
    method: 'get',
    path: '/acls/decision',
    rights: ['describe cluster'],
    summary: 'Says whether a user may do something, and which rule decides that.',
    query: { ...request, 'host?': host },
    response: members({
      allowed: flag(),
      reason: choice(['acl', 'noMatch', 'noAcls', 'superUser', 'notEnforced']),
      'acl?': members(acl),
    }),
    run: ({ c, input }) => c.var.clients.admin.acls.check(input as AccessQuestion),
  },
];
