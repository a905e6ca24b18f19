/** The bare server as a candidate. It takes the records of any client, and leaves topics and metadata to a node behind it. */
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { withProgram } from '../lib/programs.ts';
import type { BareOrder } from '../limits/bare-server.ts';
import { type Candidate, oneNode } from './candidate.ts';

export function withBareServer<Result>(use: (bare: Candidate) => Promise<Result>): Promise<Result> {
  const folder = makeFolder('bare');
  return withProgram('limits/bare-server.ts', async (server) => {
    const port = await server.call<number>({ folder } satisfies BareOrder);
    return withNode(
      async ({ process: { ports } }) => {
        await server.call({ brokerPort: ports.kafka } satisfies BareOrder);
        return use(oneNode('the bare server', port, server.pid));
      },
      ['--set', `advertised.port=${port}`],
    );
  }).finally(() => removeFolder(folder));
}
