import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Agent, createServer, request, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Minio } from '../../support/programs/minio.ts';
import { sleep } from '../../support/wait.ts';

/** An error of S3 in place of the response, or a response that falls silent or breaks off in its middle. */
export type Fault = { readonly status: number; readonly code: string } | 'stalls' | 'breaks';

/** A proxy with TLS on loopback before MinIO. All responses share one link with a limited rate. */
export class FaultyProxy {
  /** Decides about each request. */
  faultOf: (asked: IncomingMessage) => Fault | undefined = () => undefined;
  bytesPerSecond: number = Infinity;
  /** The bytes of all bodies that were sent to clients. */
  sentBytes = 0;
  readonly #minio: Minio;
  readonly #server: Server;
  readonly #agent: Agent;
  /** The time at which the link has sent all that it has got. */
  #freeAtMs = 0;

  private constructor(minio: Minio) {
    this.#minio = minio;
    this.#agent = new Agent({ ca: minio.tls.ca, keepAlive: true });
    this.#server = createServer(minio.tls, (asked, response) => {
      this.#serve(asked, response).catch(() => response.destroy());
    });
  }

  static async before(minio: Minio): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(minio);
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  url(prefix: string): string {
    return this.#minio.url(prefix, (this.#server.address() as AddressInfo).port);
  }

  close(): void {
    this.#server.close().closeAllConnections();
    this.#agent.destroy();
  }

  async #serve(asked: IncomingMessage, response: ServerResponse): Promise<void> {
    const fault = this.faultOf(asked);
    if (typeof fault === 'object') {
      await once(asked.resume(), 'end');
      response.writeHead(fault.status).end(`<Error><Code>${fault.code}</Code><Message>${fault.code}</Message></Error>`);
      return;
    }
    const { method, url: path, headers } = asked;
    const passed = request({ host: '127.0.0.1', port: this.#minio.port, agent: this.#agent, method, path, headers });
    passed.on('error', () => response.destroy());
    const [result] = (await once(asked.pipe(passed), 'response')) as [IncomingMessage];
    response.writeHead(result.statusCode ?? 502, result.headers);
    let bytesLeft = fault === undefined ? Infinity : Number(result.headers['content-length'] ?? 0) / 2;
    for await (const piece of result as AsyncIterable<Buffer>) {
      bytesLeft -= piece.length;
      if (bytesLeft < 0 || response.destroyed) break;
      await this.#transmit(piece.length);
      response.write(piece);
    }
    if (fault === undefined) response.end();
    else if (fault === 'breaks') response.destroy();
  }

  async #transmit(bytes: number): Promise<void> {
    const nowMs = performance.now();
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + (1000 * bytes) / this.bytesPerSecond;
    if (this.#freeAtMs - nowMs > 5) await sleep(this.#freeAtMs - nowMs);
    this.sentBytes += bytes;
  }
}
