/** One cluster for the tests of the REST API, and requests whose responses are checked against its OpenAPI document. */
import { request as httpRequest } from 'node:http';
import { Ajv } from 'ajv';
import { afterAll, beforeAll, expect } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

export type Json = Record<string, unknown>;
export interface HttpResult {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: Json;
}
interface Sending {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly port?: number;
}
interface Documented {
  readonly operationId: string;
  readonly parameters: readonly { readonly in: string; readonly required: boolean }[];
  readonly requestBody?: object;
  readonly responses: Record<string, { readonly content?: Record<string, { readonly schema: object }> }>;
}

export let cluster: Cluster;
export let paths: Record<string, Record<string, Documented>>;
const ajv = new Ajv({ strict: false });
export const used = new Set<string>();
export const portOf = (index: number): number => cluster.nodes[index]!.ports.http;

beforeAll(async () => {
  cluster = await startCluster({
    settings: {
      'http.token.secrets': 's'.repeat(32),
      'offsets.topic.num.partitions': 2,
      'transaction.state.log.num.partitions': 1,
    },
  });
  paths = (await send('GET', '/api/v1/openapi.json')).body['paths'] as typeof paths;
});
afterAll(() => cluster.stop());

/** Unlike `fetch`, it sends any header. */
export function send(
  method: string,
  path: string,
  { body, headers, port = portOf(0) }: Sending = {},
): Promise<HttpResult> {
  const bytes = body === undefined || typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
  const type = bytes === undefined ? {} : { 'content-type': 'application/json' };
  return new Promise((resolve, reject) => {
    httpRequest({ host: '127.0.0.1', port, method, path, headers: { ...type, ...headers } }, (response) => {
      response.toArray().then((parts) => {
        const json = JSON.parse(Buffer.concat(parts).toString() || '{}') as Json;
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: json });
      }, reject);
    })
      .on('error', reject)
      .end(bytes);
  });
}

/** Expects the success that the OpenAPI document describes. */
export async function ok(method: string, path: string, body?: unknown, port = portOf(0)): Promise<Json> {
  const response = await send(method, `/api/v1${path}`, { body, port });
  const [, entries] = Object.entries(paths).find(([one]) =>
    RegExp(`^${one.replace(/\{\w+\}/g, '[^/]+')}(\\?|$)`).test(path),
  )!;
  const { operationId, responses } = entries[method.toLowerCase()]!;
  expect(responses[response.status], JSON.stringify(response.body)).toBeDefined();
  const schema = responses[response.status]?.content?.['application/json']?.schema ?? {};
  expect(ajv.validate(schema, response.body), ajv.errorsText()).toBe(true);
  used.add(operationId);
  return response.body;
}

/** The operations that need nothing but a topic or a node in their path, and that return one response. */
export function plainOperations(topic: string): { id: string; method: string; path: string }[] {
  return Object.entries(paths).flatMap(([pattern, entries]) =>
    Object.entries(entries).flatMap(([method, { operationId: id, parameters, requestBody, responses }]) => {
      const path = pattern.replace('{topic}', topic).replace('{node}', '1');
      const needsInput = requestBody !== undefined || parameters.some((one) => one.in === 'query' && one.required);
      const isStream = responses[200]?.content?.['text/event-stream'] !== undefined;
      return needsInput || isStream || path.includes('{') ? [] : [{ id, method: method.toUpperCase(), path }];
    }),
  );
}

export async function refusal(method: string, path: string, body?: unknown): Promise<string> {
  const response = await send(method, `/api/v1${path}`, { body });
  return `${response.status} ${String(response.body['code'])} ${String(response.body['error'])}`;
}

export const valuesOf = (records: readonly Json[]): unknown[] => records.map((record) => record['value']);
