/** A client of the Kubernetes API: JSON over HTTPS with a token. */
import { Agent, request } from 'node:https';

/** The address and credentials of an API server. */
export interface ApiAddress {
  readonly host: string;
  readonly port: number;
  readonly certificateAuthority: string;
  readonly token: string;
}

export class KubernetesApi {
  readonly #address: ApiAddress;
  readonly #agent = new Agent({ keepAlive: true });

  constructor(address: ApiAddress) {
    this.#address = address;
  }

  get<Result>(path: string): Promise<Result> {
    return this.#send('GET', path);
  }

  /** Returns the items of a list. */
  async list<Item>(path: string): Promise<readonly Item[]> {
    return (await this.get<{ readonly items: readonly Item[] }>(path)).items;
  }

  post<Result>(path: string, body: object): Promise<Result> {
    return this.#send('POST', path, body);
  }

  close(): void {
    this.#agent.destroy();
  }

  #send<Result>(method: 'GET' | 'POST', path: string, body?: object): Promise<Result> {
    const { host, port, certificateAuthority, token } = this.#address;
    const sentBody = body === undefined ? '' : JSON.stringify(body);
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const options = { host, port, path, method, headers, ca: certificateAuthority, agent: this.#agent };
    return new Promise((resolve, reject) => {
      const sent = request(options, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', reject);
        response.on('end', () => {
          const text = Buffer.concat(chunks).toString('utf8');
          const status = response.statusCode ?? 0;
          if (status < 300) resolve(JSON.parse(text) as Result);
          else reject(new Error(`${method} ${path} got the status ${status}: ${text.slice(0, 500)}`));
        });
      });
      sent.on('error', reject);
      sent.end(sentBody);
    });
  }
}
