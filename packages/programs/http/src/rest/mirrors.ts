/** Mirrors of other clusters. Their secrets never pass HTTP, so only the command line and the admin SDK create them. */
import { list, members, type Operation, sdkObject } from './operation.ts';

export const mirrorOperations: readonly Operation[] = [
  {
    id: 'listMirrors',
    method: 'get',
    path: '/mirrors',
    rights: ['describe cluster'],
    summary:
      'Describes the mirrors of other clusters with their lag and their problems, as `mirrors.list` of the admin SDK does.',
    response: members({ links: list(sdkObject('MirrorStatus')) }),
    run: async ({ c }) => ({ links: await c.var.clients.admin.mirrors.list() }),
  },
];
