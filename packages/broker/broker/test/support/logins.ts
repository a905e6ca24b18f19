/** The client's side of SASL, written from the RFCs, and users for tests. */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { ApiKey, type SaslAuthenticateResponse, type SaslHandshakeResponse } from '@ottla/kafka-protocol';
import { refused, type VerifyToken } from '../../src/index.ts';
import { TestClient } from './test-client.ts';
import { type TestNode, testCaller } from './test-node.ts';

/** The port of the listener with SASL. */
export const saslPort = 9192;

/** Accepts `user@expiry`. The program `node` tests real tokens. */
export const verifyToken: VerifyToken = async (token) => {
  const [user = '', expiry] = token.split('@');
  return expiry === undefined ? refused('Authentication failed: no token.') : { user, expiresAtMs: Number(expiry) };
};

export const allMechanisms = { 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER' };

export async function createUser(node: TestNode, user: string, password: string): Promise<void> {
  const { code, message } = await node.settle(
    node.broker.services.users.setPassword(testCaller, user, password, 'new'),
  );
  if (code !== 0) throw new Error(message);
}

export async function listenWithSasl(node: TestNode): Promise<void> {
  const advertised = { host: undefined, port: undefined };
  const address = { through: undefined, advertised, securityProtocol: 'SASL_PLAINTEXT' as const };
  await node.settle(node.broker.listenKafka('0.0.0.0', saslPort, address));
}

/** The messages of SCRAM that a test changes. */
export interface ScramChanges {
  readonly header?: string;
  readonly nonce?: (nonce: string) => string;
  readonly binding?: string;
}

export const clientNonce = 'client-nonce';

export class SaslClient {
  readonly kafka: TestClient;
  readonly #node: TestNode;
  /** The last messages of SCRAM. */
  serverFirst = '';
  clientFinal = '';
  expectedServerFinal = '';

  private constructor(node: TestNode, kafka: TestClient) {
    this.#node = node;
    this.kafka = kafka;
  }

  static async connect(node: TestNode, host = 'client'): Promise<SaslClient> {
    const to = { host: 'node', port: saslPort };
    return new SaslClient(node, await node.settle(TestClient.connect(node.network.host(host), to)));
  }

  handshake(mechanism: string, version = 1): Promise<SaslHandshakeResponse> {
    return this.#node.settle(this.kafka.send(ApiKey.SaslHandshake, version, { mechanism }));
  }

  send(message: string): Promise<SaslAuthenticateResponse> {
    return this.#node.settle(this.kafka.send(ApiKey.SaslAuthenticate, 2, { authBytes: Buffer.from(message) }));
  }

  async plain(user: string, password: string, actsAs = ''): Promise<SaslAuthenticateResponse> {
    await this.handshake('PLAIN');
    return this.send(`${actsAs}\0${user}\0${password}`);
  }

  async bearer(token: string, header = 'n,,'): Promise<SaslAuthenticateResponse> {
    await this.handshake('OAUTHBEARER');
    return this.send(`${header}\x01auth=Bearer ${token}\x01\x01`);
  }

  async scram(
    bits: 256 | 512,
    user: string,
    password: string,
    changes: ScramChanges = {},
  ): Promise<SaslAuthenticateResponse> {
    const { header = 'n,,', binding = header, nonce = (same) => same } = changes;
    await this.handshake(`SCRAM-SHA-${bits}`);
    const bare = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${clientNonce}`;
    const first = await this.send(header + bare);
    if (first.errorCode !== 0) return first;
    this.serverFirst = Buffer.from(first.authBytes).toString();
    const [whole = '', salt = '', iterations] = this.serverFirst.split(',').map((part) => part.slice(2));
    const algorithm = `sha${bits}`;
    const hmac = (key: Uint8Array, text: string): Buffer => createHmac(algorithm, key).update(text).digest();
    const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), bits / 8, algorithm);
    const unsigned = `c=${Buffer.from(binding).toString('base64')},r=${nonce(whole)}`;
    const signed = `${bare},${this.serverFirst},${unsigned}`;
    const key = hmac(salted, 'Client Key');
    const signature = hmac(createHash(algorithm).update(key).digest(), signed);
    this.clientFinal = `${unsigned},p=${Buffer.from(key.map((byte, at) => byte ^ signature[at]!)).toString('base64')}`;
    this.expectedServerFinal = `v=${hmac(hmac(salted, 'Server Key'), signed).toString('base64')}`;
    return this.send(this.clientFinal);
  }

  /** Whether a request that needs a login gets a response. */
  isServed(): Promise<boolean> {
    if (this.kafka.isClosed) return Promise.resolve(false);
    const response = this.kafka.send(ApiKey.Metadata, 9, { topics: [] });
    return this.#node.settle(response.then(() => true).catch(() => false));
  }
}
