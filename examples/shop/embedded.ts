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
      'http.allowed.origins': `http://127.0.0.1:${port}`,
    },
  });
  void node.failed.then((error) => {
    console.error('Ottla has failed:', error);
    process.exit(1);
  });
  if (process.env['PGHOST'] === undefined) return { node, stop: () => node.stop() };

  const ottla = new URL('packages/programs/cli/bin/ottla.js', import.meta.resolve('ottla/package.json'));
  const flags = ['--bootstrap-server', node.grpcBootstrap, '--log-level', 'warn'];
  const connectors = fork(ottla, ['connect', 'run', 'capture.yaml', 'sink.yaml', ...flags], {
    cwd: new URL('.', import.meta.url),
    execArgv: [],
  });
  const exited = once(connectors, 'exit');
  process.once('exit', () => connectors.kill());
  return {
    node,
    async stop() {
      connectors.kill();
      await exited;
      await node.stop();
    },
  };
}
