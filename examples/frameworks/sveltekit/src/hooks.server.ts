import { building } from '$app/env';
import { getOttla } from './lib/server/ottla';
import { startWorkers } from './lib/server/workers';

export async function init(): Promise<void> {
  if (building) return;
  await startWorkers();
  const { node } = await getOttla();
  if (import.meta.env.PROD) process.once('sveltekit:shutdown', () => node.stop());
}
