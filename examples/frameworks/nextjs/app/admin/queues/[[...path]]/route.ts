import { consoleFetchHandler } from 'ottla';
import { isAdmin } from '@/lib/auth';
import { getOttla } from '@/lib/ottla';

async function handle(request: Request): Promise<Response> {
  const { node } = await getOttla();
  return consoleFetchHandler(node, { path: '/admin/queues', admit: isAdmin })(request);
}

export { handle as DELETE, handle as GET, handle as PATCH, handle as POST, handle as PUT };
