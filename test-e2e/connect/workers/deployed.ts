/** The commands and variables of the Compose service and of the Deployment start a worker whose probes succeed. */
import { strictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { startConnectWorker } from '../../support/connect-worker.ts';
import { root } from '../../support/processes.ts';
import type { Environment } from './common.ts';

export async function deployedWorkers({ grpc, folder }: Environment): Promise<void> {
  const read = (path: string): string =>
    readFileSync(join(root, 'deploy', path), 'utf8').replaceAll('/var/lib/ottla', folder);
  const service = parse(read('compose.connect.yaml')).services.connect;
  const [container] = parseAllDocuments(read('kubernetes/overlays/connect/workers.yaml'))[0]!.toJS().spec.template.spec
    .containers;
  const variables = Object.fromEntries(
    container.env.map(({ name, value }: { name: string; value: string }) => [name, value]),
  );
  const paths = [container.readinessProbe.httpGet.path, container.livenessProbe.httpGet.path, '/connectors'];
  for (const [command, env] of [
    [service.command, service.environment],
    [container.args, variables],
  ]) {
    strictEqual(command.slice(0, 2).join(' '), 'connect worker');
    const worker = await startConnectWorker({
      grpc,
      flags: [...command.slice(2), '--host', '127.0.0.1', '--group', 'deployed'],
      env,
    });
    for (const path of paths) strictEqual((await fetch(`${worker.url}${String(path)}`)).status, 200, path);
    strictEqual(await worker.stop(), 0, worker.output());
  }
}
