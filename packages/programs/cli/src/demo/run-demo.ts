/** Starts the parts of the demo, and stops them in the opposite order. */
import { once } from 'node:events';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf } from '@ottla/base';
import { startWorker } from '@ottla/connect-worker';
import { startCluster } from '@ottla/node';
import { UsageError } from '../usage-error.ts';
import { type Defer, openShop } from './shop.ts';

export interface DemoAddresses {
  readonly console: string;
  readonly kafka: string;
  readonly grpc: string;
  readonly directory: string;
}

const host = '127.0.0.1';

/** Resolves after the signal, when nothing is left of the demo. The console's port 0 is a free one. */
export async function runDemo(
  signal: AbortSignal,
  httpPort: number,
  ready: (addresses: DemoAddresses) => void,
): Promise<void> {
  await requireFree(httpPort);
  const deferred: Parameters<Defer>[0][] = [];
  try {
    const addresses = await start(httpPort, (undo) => deferred.push(undo));
    if (signal.aborted) return;
    const stopped = once(signal, 'abort');
    ready(addresses);
    await stopped;
  } finally {
    // A part may fail to close after the user has deleted its topic. The others must still end.
    for (const undo of deferred.reverse()) await Promise.allSettled([undo()]);
  }
}

async function requireFree(port: number): Promise<void> {
  const server = createServer().listen(port, host);
  await once(server, 'listening').catch((error: unknown) => {
    const reason =
      (error as NodeJS.ErrnoException).code === 'EADDRINUSE' ? 'is in use' : `cannot be opened (${messageOf(error)})`;
    throw new UsageError(`port ${port} of ${host} ${reason}; give another one with --port, or omit it for a free one`);
  });
  await once(server.close(), 'close');
}

async function start(httpPort: number, defer: Defer): Promise<DemoAddresses> {
  const directory = await mkdtemp(join(tmpdir(), 'ottla-demo-'));
  defer(() => rm(directory, { recursive: true, force: true }));
  // The nodes must know the worker's port, and the worker needs running nodes.
  const reserved = createServer().listen(0, host).unref();
  await once(reserved, 'listening');
  const { port } = reserved.address() as AddressInfo;
  const bucket = join(directory, 'bucket');
  await mkdir(bucket);
  const cluster = await startCluster({
    dataDir: join(directory, 'nodes'),
    httpPort,
    settings: {
      'http.connect.urls': `http://${host}:${port}`,
      'remote.storage.url': pathToFileURL(bucket).href,
      'backup.enable': true,
      'offsets.topic.num.partitions': 3,
      'transaction.state.log.num.partitions': 3,
    },
  });
  defer(() => cluster.stop());
  const url = `http://${host}:${cluster.nodes[0]?.ports.http ?? 0}`;
  const client = { bootstrapServers: cluster.grpcBootstrap };
  await openShop(client, url, defer);
  const files = join(directory, 'files');
  await mkdir(files);
  await once(reserved.close(), 'close');
  const worker = await startWorker({ client, host, port, directories: [files], registryUrl: url });
  defer(() => worker.close());
  await createConnector(worker.url);
  return { console: `${url}/`, kafka: cluster.kafkaBootstrap, grpc: cluster.grpcBootstrap, directory };
}

async function createConnector(workerUrl: string): Promise<void> {
  const config = {
    'connector.class': 'file-sink',
    topics: 'orders',
    file: 'orders.jsonl',
    'key.converter': 'string',
    'value.converter': 'avro',
    'errors.tolerance': 'all',
  };
  const request = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(config) };
  const response = await fetch(`${workerUrl}/connectors/orders-archive/config`, request);
  const result = await response.text();
  if (!response.ok) throw new Error(`the connector of the demo was refused: ${result}`);
}
