/** The program of the process of a node's HTTP routes. */
import type { Batch } from '../http/link.ts';
import { serveRoutes } from '../http/serve-routes.ts';

process.title = 'ottla-http';
// Terminals and service managers signal all processes of a node. The node ends this one after its last request.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
process.on('disconnect', () => process.exit());

const link = serveRoutes((batch, sent) => void process.send?.(batch, sent));
process.on('message', (batch) => link.receive(batch as Batch));
// The node may have ended while this program was loaded.
if (!process.connected) process.exit();
