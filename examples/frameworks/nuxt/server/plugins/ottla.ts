import { getOttla } from '../lib/ottla';
import { startWorkers } from '../lib/workers';

export default defineNitroPlugin((nitro) => {
  if (import.meta.prerender) return;
  const started = startWorkers();
  nitro.hooks.hook('close', async () => {
    await Promise.allSettled([started]);
    await (await getOttla()).node.stop();
  });
});
