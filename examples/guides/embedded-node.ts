import { createServer } from 'node:http';
import { Server } from 'node:net';
import { startNode } from 'ottla';

const node = await startNode({ dataDir: process.env['DATA_DIR'] ?? 'ottla-data', shared: true });
void node.failed.then((error) => {
  console.error('Ottla has failed:', error);
  process.exit(1);
});

const client = await node.connect();
const emails = await client.queue<{ to: string }>('emails');

const server = createServer((_request, response) => {
  emails.add({ to: 'ada@example.com' }).then(
    (id) => response.end(`added job ${id}\n`),
    () => response.writeHead(503).end(),
  );
});

function shutDown(): void {
  // Only stop listening: `server.close` would also drop new connections whose request is still on its way.
  // In PM2's cluster mode, a process does not end by itself.
  Server.prototype.close.call(server, () => void node.stop().then(() => process.exit(0)));
  setTimeout(() => server.closeIdleConnections(), 1000).unref();
  // A response that never ends, such as an event stream, would keep the server open.
  setTimeout(() => server.closeAllConnections(), 5000).unref();
}
// Not `once`: under a file watcher, Ctrl-C arrives twice, and the second signal would end the process.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, shutDown);
server.listen(3000, () => {
  emails.work((job) => console.log(`sent to ${job.data.to}`));
  console.log('ready');
});
