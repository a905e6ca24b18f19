/** The routes of the REST API. */
import type { Timers } from '@ottla/base';
import { HttpError, RequestBudget } from '@ottla/http-guards';
import type { Ajv, ErrorObject } from 'ajv';
import { type Context, Hono } from 'hono';
import type { HttpEnv } from '../context.ts';
import { sameChangesAtOnceMax, sameReadsAtOnceMax, slowRequestMs } from '../limits.ts';
import { accessOperations } from './access.ts';
import { balancerOperations } from './balancer.ts';
import { browseRecords } from './browse-records.ts';
import { clusterOperations } from './cluster.ts';
import { configOperations } from './configs.ts';
import { coordinationOperations } from './coordination.ts';
import { encodeValue } from './decoding.ts';
import { followKey, issueKeyToken } from './follow-key.ts';
import { groupOperations } from './groups.ts';
import { jobStepOperations } from './job-steps.ts';
import { jobOperations } from './jobs.ts';
import { jsonBytes, jsonText } from './json-text.ts';
import { keyRecordOperations } from './key-records.ts';
import { loginOperations } from './login.ts';
import { mirrorOperations } from './mirrors.ts';
import { monitoringOperations } from './monitoring.ts';
import { openApiDocument } from './open-api.ts';
import { members, type Operation, type Shape } from './operation.ts';
import { queueOperations } from './queues.ts';
import { readOperations } from './read-records.ts';
import { standbyOperations } from './standby.ts';
import { storageOperations } from './storage.ts';
import { topicOperations } from './topics.ts';
import { transactionOperations } from './transactions.ts';
import { addJob, writeRecords } from './write-records.ts';

export const restPrefix = '/api/v1';

/** These have limits of their own. */
const recordOperations: readonly Operation[] = [writeRecords, addJob, ...readOperations, browseRecords, followKey];

export const restOperations: readonly Operation[] = [
  ...recordOperations,
  encodeValue,
  ...topicOperations,
  ...keyRecordOperations,
  ...configOperations,
  ...groupOperations,
  ...queueOperations,
  ...jobOperations,
  ...jobStepOperations,
  ...clusterOperations,
  ...balancerOperations,
  ...mirrorOperations,
  ...standbyOperations,
  ...storageOperations,
  ...monitoringOperations,
  ...transactionOperations,
  ...coordinationOperations,
  ...accessOperations,
  ...loginOperations,
  issueKeyToken,
];

export function restRoutes(timers: Timers): Hono<HttpEnv> {
  const routes = new Hono<HttpEnv>();
  routes.get('/openapi.json', (c) => c.json(openApiDocument(restOperations, restPrefix, c.var.node)));
  for (const operation of restOperations) {
    const query = members(operation.query ?? {});
    // A node responds to all calls that wait for the metadata leader in one turn of its event loop. So only a few of one kind wait there.
    const turns = new RequestBudget(operation.method === 'get' ? sameReadsAtOnceMax : sameChangesAtOnceMax, timers);
    routes.on(operation.method, routeOf(operation.path), (c) => {
      const work = (): Promise<Response> => perform(c, operation, query);
      return recordOperations.includes(operation) ? work() : turns.briefly(slowRequestMs, work);
    });
  }
  for (const path of new Set(restOperations.map((operation) => operation.path))) {
    const allow = restOperations.flatMap((one) => (one.path === path ? [one.method.toUpperCase()] : [])).join(', ');
    routes.all(routeOf(path), () => {
      throw new HttpError(405, `this path takes only ${allow}`, { headers: { allow } });
    });
  }
  return routes;
}

/** As the router lists it, such as `GET /api/v1/topics/:topic`. */
export function routeNameOf({ method, path }: Operation): string {
  return `${method.toUpperCase()} ${restPrefix}${routeOf(path)}`;
}

function routeOf(path: string): string {
  return path.replace(/\{(\w+)\}/g, ':$1');
}

async function perform(c: Context<HttpEnv>, operation: Operation, queryShape: Shape): Promise<Response> {
  const checkers = await loadCheckers();
  const given = Object.entries(c.req.queries()).map(([name, all]) => [name, all?.length === 1 ? all[0] : all] as const);
  const query = checked(checkers.query, queryShape, Object.fromEntries(given), 'the query');
  const text = operation.body === undefined ? '' : jsonText(c.var.body);
  const input = operation.body === undefined ? query : checked(checkers.body, operation.body, parsed(text), 'the body');
  // An event stream reads them after its handler has returned, when Hono no longer knows the route.
  const params = c.req.param();
  const response = await operation.run({ c, param: (name) => params[name] ?? '', input: input as never, text });
  if (operation.isStream === true) return response as Response;
  if (operation.response === undefined) return c.body(null, 204);
  const body = ArrayBuffer.isView(response) ? response : jsonBytes(response);
  return c.body(body as Uint8Array<ArrayBuffer>, operation.status ?? 200, { 'content-type': 'application/json' });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const reason = text.trim() === '' ? 'it is empty' : (error as SyntaxError).message;
    throw new HttpError(400, `the body is not JSON: ${reason}`);
  }
}

let loaded: Promise<Readonly<Record<'query' | 'body', Ajv>>> | undefined;

/** Requests to the Schema Registry do not need the library. */
function loadCheckers(): Promise<Readonly<Record<'query' | 'body', Ajv>>> {
  const options = { meta: false, validateSchema: false, strict: false, ownProperties: true, verbose: true };
  loaded ??= import('ajv').then((library) => ({
    query: new library.Ajv({ ...options, coerceTypes: 'array' }),
    body: new library.Ajv(options),
  }));
  return loaded;
}

function checked(checker: Ajv, shape: Shape, value: unknown, what: string): unknown {
  const check = checker.compile(shape);
  if (check(value)) return value;
  // Of the alternatives of a shape, the one that came furthest is the one that was meant.
  const depthOf = ({ instancePath, keyword }: ErrorObject): number =>
    instancePath.split('/').length + (keyword === 'type' || keyword === 'anyOf' ? 0 : 0.5);
  const [error] = [...(check.errors ?? [])].sort((one, other) => depthOf(other) - depthOf(one));
  throw new HttpError(400, error === undefined ? `${what} is invalid` : problemOf(error, what));
}

function problemOf({ instancePath, keyword, params, message = '', parentSchema }: ErrorObject, what: string): string {
  const location = instancePath === '' ? what : `${instancePath.slice(1, 200)} in ${what}`;
  if (keyword === 'enum') return `${location} must be one of ${(params['allowedValues'] as string[]).join(', ')}`;
  if (keyword !== 'additionalProperties') return `${location} ${message}`;
  const known = Object.keys((parentSchema?.['properties'] ?? {}) as object).join(', ') || 'none';
  return `${location} has the unknown name "${String(params['additionalProperty']).slice(0, 100)}"; its names are: ${known}`;
}
