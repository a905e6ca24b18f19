import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ObjectStore } from '@ottla/base';
import { openObjectStore } from '@ottla/object-stores';
import { nodeCrc32c } from '@ottla/platform-node';
import type { SeaweedFs } from '../lib/seaweedfs.ts';

/** The bucket of SeaweedFS behind a proxy on loopback. Its URLs have an endpoint and a region, and its clients get keys, so they ask nobody else. */
export class DistantBucket {
  /** The keys, as the variables of a node or of `ottla restore`. */
  readonly keys: {
    readonly OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID: string;
    readonly OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY: string;
  };
  readonly #config: SeaweedFs['config'];
  readonly #proxy: Server;

  private constructor({ config }: SeaweedFs, delayMs: number) {
    this.#config = config;
    this.keys = {
      OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID: config['aws.access.key.id']!,
      OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY: config['aws.secret.access.key']!,
    };
    const { port } = new URL(config['store.url']!);
    this.#proxy = createServer((asked, response) => {
      const { method, url: path, headers } = asked;
      const passed = request({ host: '127.0.0.1', port, method, path, headers }, (answer) => {
        answer.on('error', () => response.destroy());
        setTimeout(() => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)), delayMs);
      });
      passed.on('error', () => response.destroy());
      asked.on('error', () => passed.destroy());
      asked.pipe(passed);
    });
  }

  static async before(server: SeaweedFs, delayMs: number): Promise<DistantBucket> {
    const bucket = new DistantBucket(server, delayMs);
    await once(bucket.#proxy.listen(0, '127.0.0.1'), 'listening');
    return bucket;
  }

  url(prefix: string): string {
    const { port } = this.#proxy.address() as AddressInfo;
    return `s3://${this.#config['s3.bucket.name']}/${prefix}?endpoint=http://127.0.0.1:${port}&region=${this.#config['s3.region']}`;
  }

  /** The variables of a node. */
  env(prefix: string): Record<string, string> {
    return { ...this.keys, OTTLA_REMOTE_STORAGE_URL: this.url(prefix) };
  }

  open(prefix: string): Promise<ObjectStore> {
    const { OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID: accessKeyId, OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY: secretAccessKey } =
      this.keys;
    return openObjectStore({ url: this.url(prefix), accessKeyId, secretAccessKey, crc32c: nodeCrc32c });
  }

  close(): void {
    this.#proxy.closeAllConnections();
    this.#proxy.close();
  }
}
