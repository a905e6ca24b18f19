/** The caller's login and permissions, and the sessions of browsers. */
import { HttpError } from '@ottla/http-guards';
import { AclResourceType } from '@ottla/metadata-core';
import { choice, flag, integer, list, members, type Operation, text } from './operation.ts';

const operations = [
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'describeConfigs',
  'alterConfigs',
] as const;

export const loginOperations: readonly Operation[] = [
  {
    id: 'describeLogin',
    method: 'get',
    path: '/login',
    rights: [],
    summary: 'Names the caller, and the node that responds.',
    response: members({
      'user?': text('Absent without a login.'),
      'groups?': list(text('A group from the token, as ACLs name it after `Group:`.')),
      isSession: flag('Whether the login is that of a cookie.'),
      nodeId: integer(),
      version: text(),
    }),
    run: async ({ c }) => {
      const { caller, node, authorization } = c.var;
      return {
        user: caller.principal.kind === 'user' ? caller.principal.name : undefined,
        groups: caller.principal.groups,
        isSession: authorization !== c.req.header('authorization'),
        nodeId: node.nodeId,
        version: node.version,
      };
    },
  },
  {
    id: 'listOwnPermissions',
    method: 'get',
    path: '/login/permissions',
    rights: [],
    summary: 'Lists the operations that the caller may perform on a resource, whether or not it exists.',
    query: {
      resourceType: choice(Object.keys(AclResourceType)),
      'resourceName?': text('The cluster is named `kafka-cluster`. Default: at least one resource of the type.'),
    },
    response: members({ operations: list(choice(operations)) }),
    run: async ({ c, input: { resourceType, resourceName } }) => {
      const permitted = await c.var.node.permits(c.var.caller, operations, resourceType, resourceName);
      return { operations: operations.filter((_, index) => permitted[index]) };
    },
  },
  {
    id: 'logIn',
    method: 'post',
    path: '/login',
    rights: [],
    summary: 'Sets a cookie that stands for the header `Authorization` of this request, on this node.',
    run: async ({ c }) => {
      const { caller, sessions, node } = c.var;
      if (!node.requiresLogin) return;
      const authorization = c.req.header('authorization');
      if (authorization === undefined) throw new HttpError(400, 'a session needs a login in the header Authorization');
      c.header('set-cookie', await sessions.open(c.env.incoming, caller.principal.name, { authorization }));
    },
  },
  {
    id: 'logOut',
    method: 'delete',
    path: '/login',
    rights: [],
    summary: 'Ends the session of the cookie.',
    run: async ({ c }) => c.header('set-cookie', c.var.sessions.end(c.env.incoming)),
  },
];
