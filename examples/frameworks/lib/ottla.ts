import { isAbsolute } from 'node:path';
import { type Client, type Node, startNode } from 'ottla';

async function start(): Promise<{ node: Node; client: Client }> {
  const isDevelopment = process.env.NODE_ENV === 'development';
  const dataDir = isDevelopment ? 'ottla-data' : process.env.DATA_DIR;
  if (!dataDir || (!isDevelopment && !isAbsolute(dataDir)))
    throw new Error('set DATA_DIR to an absolute path outside the build');
  const node = await startNode({ dataDir });
  void node.failed.then(exit);
  return { node, client: await node.connect() };
}

function exit(error: unknown): never {
  console.error('Ottla has failed:', error);
  process.exit(1);
}

const shared = globalThis as { ottla?: ReturnType<typeof start> };

/** One node and one client for the process, however often this module is loaded. */
export function getOttla(): ReturnType<typeof start> {
  shared.ottla ??= start().catch(exit);
  return shared.ottla;
}
