/** What a cluster otherwise provides: a node in this process and, with a database, the connectors in a child process. */
import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type Node, startNode } from 'ottla';

export async function startEmbedded(dataDir: string, port: number): Promise<{ node: Node; stop(): Promise<void> }> {
  const node = await startNode({
    dataDir: `${dataDir}/node`,
    apply: new URL('cluster.yaml', import.meta.url),
    settings: {
      'http.token.secrets': randomBytes(32).toString('hex'),
      'http.allowed.origins': `http://127.0.0.1:${port},http://localhost:${port}`,
    },
  });
  void node.failed.then((error) => {
    console.error('Ottla has failed:', error);
    process.exit(1);
  });
  if (process.env['PGHOST'] === undefined) return { node, stop: () => node.stop() };

  const flags = ['--bootstrap-server', node.grpcBootstrap, '--log-level', 'warn'];
  // Detached, so that Ctrl-C reaches only the shop, which then stops its parts in order.
  const options = { cwd: new URL('.', import.meta.url), execArgv: [], detached: true };
  const connectors = fork('ottla-child.js', ['connect', 'run', 'capture.yaml', 'sink.yaml', ...flags], options);
  let isStopping = false;
  const exited = once(connectors, 'exit').then(() => {
    if (isStopping) return;
    console.error('The connectors have ended, so the report would fall behind.');
    process.exit(1);
  });
  return {
    node,
    async stop() {
      isStopping = true;
      connectors.kill();
      await exited;
      await node.stop();
    },
  };
}
