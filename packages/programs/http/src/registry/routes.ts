/** The REST API of Confluent's Schema Registry, without contexts, data rules and exporters. */
import { type RegisteredSchema, RegistryError } from '@ottla/broker';
import { RegistryCode } from '@ottla/metadata-core';
import { schemaTypes } from '@ottla/schema-formats';
import { Hono } from 'hono';
import type { HttpEnv } from '../context.ts';
import { schemasPerListMax } from './limits.ts';
import {
  type Call,
  deletedFilter,
  flag,
  idIn,
  page,
  schemaRequestIn,
  subjectIn,
  versionIn,
  withoutContext,
} from './requests.ts';
import { respond, respondWithSchema, respondWithSchemas, respondWithText, viewOf } from './responses.ts';
import { addSettingsRoutes } from './settings-routes.ts';

/** The handlers throw a `RegistryError` or an `HttpError`. */
export function registryRoutes(): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.get('/', (c) => respond(c, {}));
  app.get('/contexts', (c) => respond(c, ['.']));
  app.get('/v1/metadata/version', (c) => respond(c, { version: c.var.node.version, commitId: '' }));
  addSubjectReads(app);
  addSubjectWrites(app);
  addSchemaRoutes(app);
  addSettingsRoutes(app);
  app.post('/compatibility/subjects/:subject/versions', (c) => test(c, undefined));
  app.post('/compatibility/subjects/:subject/versions/:version', (c) => test(c, versionIn(c)));
  return app;
}

function addSubjectReads(app: Hono<HttpEnv>): void {
  const version = async (c: Call): Promise<RegisteredSchema> =>
    (await viewOf(c)).version(subjectIn(c), versionIn(c), flag(c, 'deleted') ? 'with' : 'without');
  app.get('/subjects', async (c) => respond(c, page(c, (await viewOf(c)).subjects(prefixIn(c), deletedFilter(c)))));
  app.get('/subjects/:subject/versions', async (c) => {
    const isSigned = flag(c, 'deletedAsNegative');
    const versions = (await viewOf(c)).versions(subjectIn(c), isSigned ? 'with' : deletedFilter(c));
    const numbers = versions.map((one) => (isSigned && one.deleted ? -one.version : one.version));
    return respond(c, page(c, numbers));
  });
  app.get('/subjects/:subject/versions/:version', async (c) => respondWithSchema(c, await version(c)));
  app.get('/subjects/:subject/versions/:version/schema', async (c) => respondWithText(c, await version(c)));
  app.get('/subjects/:subject/versions/:version/referencedby', async (c) =>
    respond(c, page(c, (await viewOf(c)).referrers(subjectIn(c), versionIn(c), deletedFilter(c)))),
  );
  app.get('/subjects/:subject/metadata', latestWithMetadata);
  app.post('/subjects/:subject', async (c) => {
    const request = { ...schemaRequestIn(c), id: undefined, version: undefined };
    return respondWithSchema(c, await c.var.node.services.schemas.lookUp(c.var.caller, request, deletedFilter(c)));
  });
}

function addSubjectWrites(app: Hono<HttpEnv>): void {
  app.post('/subjects/:subject/versions', async (c) =>
    respondWithSchema(c, await c.var.node.services.schemas.register(c.var.caller, schemaRequestIn(c))),
  );
  app.delete('/subjects/:subject', async (c) => {
    const change = { kind: 'deleteSubject', permanent: flag(c, 'permanent') } as const;
    return respond(c, (await c.var.node.services.schemas.change(c.var.caller, subjectIn(c), change)).versions);
  });
  app.delete('/subjects/:subject/versions/:version', async (c) => {
    const change = { kind: 'deleteVersion', version: versionIn(c), permanent: flag(c, 'permanent') } as const;
    return respond(c, (await c.var.node.services.schemas.change(c.var.caller, subjectIn(c), change)).versions[0]);
  });
}

function addSchemaRoutes(app: Hono<HttpEnv>): void {
  const schema = (c: Call, id: number | string): Promise<RegisteredSchema> =>
    c.var.node.services.schemas.schema(c.var.caller, id, withoutContext(c.req.query('subject') ?? ''));
  app.get('/schemas', async (c) => {
    const schemas = (await viewOf(c)).schemas(prefixIn(c), deletedFilter(c), flag(c, 'latestOnly'));
    return respondWithSchemas(c, page(c, schemas, schemasPerListMax));
  });
  app.get('/schemas/types', (c) => respond(c, schemaTypes));
  app.get('/schemas/ids/:id', async (c) => {
    const found = await schema(c, idIn(c));
    return respondWithSchema(c, found, flag(c, 'fetchMaxId') ? { maxId: (await viewOf(c)).state.nextId - 1 } : {});
  });
  app.get('/schemas/ids/:id/schema', async (c) => respondWithText(c, await schema(c, idIn(c))));
  app.get('/schemas/ids/:id/subjects', async (c) => {
    const uses = (await viewOf(c)).uses(idIn(c), deletedFilter(c));
    return respond(c, page(c, new Set(uses.map(({ subject }) => subject))));
  });
  app.get('/schemas/ids/:id/versions', async (c) => {
    const uses = (await viewOf(c)).uses(idIn(c), deletedFilter(c));
    const versions = uses.map(({ subject, version }) => ({ subject, version }));
    return respond(c, page(c, versions));
  });
  app.get('/schemas/guids/:guid', async (c) => respondWithSchema(c, await schema(c, c.req.param('guid'))));
  app.get('/schemas/guids/:guid/ids', async (c) => {
    const ids = (await viewOf(c)).idsOf(c.req.param('guid')).map((id) => ({ context: '.', id }));
    return respond(c, ids);
  });
}

function prefixIn(c: Call): string {
  return withoutContext(c.req.query('subjectPrefix') ?? '');
}

/** The newest version whose metadata has all the given properties. */
async function latestWithMetadata(c: Call): Promise<Response> {
  const view = await viewOf(c);
  const subject = subjectIn(c);
  view.require('read', subject);
  view.versions(subject, deletedFilter(c));
  const [keys = [], values = []] = [c.req.queries('key'), c.req.queries('value')];
  for (const schema of view.history(subject, deletedFilter(c)).reverse()) {
    const { properties = {} } = JSON.parse(schema.metadata || '{}') as { properties?: Record<string, string> };
    if (keys.every((key, index) => properties[key] === values[index])) return respondWithSchema(c, schema);
  }
  throw new RegistryError(RegistryCode.schemaNotFound, `Schema not found in subject '${subject}'.`);
}

/** With `verbose`, an invalid schema is an answer and no error. */
async function test(c: Call, version: number | undefined): Promise<Response> {
  const isVerbose = flag(c, 'verbose');
  const request = { ...schemaRequestIn(c), id: undefined, version: undefined };
  const messages = await c.var.node.services.schemas.test(c.var.caller, request, version).catch((error: unknown) => {
    if (isVerbose && error instanceof RegistryError && error.code === RegistryCode.invalidSchema)
      return [error.message];
    throw error;
  });
  return respond(c, { is_compatible: messages.length === 0, messages: isVerbose ? messages : undefined });
}
