/**
 * The rights that each route needs. The services check them. This table states them, for the reference page and for a test
 * that sends every route with and without them. A REST operation declares its own. Any other route without a row fails that test.
 */
import type { RequestRight, RequestRules } from '@ottla/admission';
import type { Operation } from './rest/operation.ts';
import { restOperations, routeNameOf } from './rest/routes.ts';

type Rule = RequestRules[string] & {
  /** The route needs no login. */
  readonly isPublic?: true;
};

const needs = (...rights: readonly RequestRight[]): Rule => ({ rights, isListing: false });
const lists = (right: RequestRight): Rule => ({ rights: [right], isListing: true });

const open = needs();
const readsById = { ...lists('read subject'), note: '`read` on any one subject that has the schema is enough.' };

/** By method and path. A text behind a colon and a space selects a variant that has other rights. */
export const httpRules: Readonly<Record<string, Rule>> = {
  'GET /api/v1/openapi.json': open,
  ...Object.fromEntries(restOperations.flatMap(rulesOf)),

  'GET /': open,
  'GET /contexts': open,
  'GET /v1/metadata/version': open,
  'GET /subjects': lists('describe subject'),
  'POST /subjects/:subject': needs('read subject'),
  'DELETE /subjects/:subject': needs('delete subject'),
  'GET /subjects/:subject/metadata': needs('read subject'),
  'GET /subjects/:subject/versions': needs('describe subject'),
  'POST /subjects/:subject/versions': needs('write subject'),
  'GET /subjects/:subject/versions/:version': needs('read subject'),
  'DELETE /subjects/:subject/versions/:version': needs('delete subject'),
  'GET /subjects/:subject/versions/:version/schema': needs('read subject'),
  'GET /subjects/:subject/versions/:version/referencedby': needs('read subject'),
  'POST /compatibility/subjects/:subject/versions': needs('read subject'),
  'POST /compatibility/subjects/:subject/versions/:version': needs('read subject'),
  'GET /schemas': lists('read subject'),
  'GET /schemas/types': open,
  'GET /schemas/ids/:id': readsById,
  'GET /schemas/ids/:id/schema': readsById,
  'GET /schemas/ids/:id/subjects': readsById,
  'GET /schemas/ids/:id/versions': readsById,
  'GET /schemas/guids/:guid': readsById,
  'GET /schemas/guids/:guid/ids': readsById,
  ...settingsRules('config'),
  ...settingsRules('mode'),
};

function rulesOf(operation: Operation): (readonly [string, Rule])[] {
  const { rights, isListing = false, rightsNote: note, variantRights = {} } = operation;
  const name = routeNameOf(operation);
  return [
    [name, { rights, isListing, ...(note !== undefined && { note }) }],
    ...Object.entries(variantRights).map(([variant, others]) => [`${name}: ${variant}`, needs(...others)] as const),
  ];
}

function settingsRules(name: 'config' | 'mode'): Readonly<Record<string, Rule>> {
  return Object.fromEntries(
    ['GET', 'PUT', 'DELETE'].flatMap((method) => {
      const operation = method === 'GET' ? 'describeConfigs' : 'alterConfigs';
      return [
        [`${method} /${name}/:subject?`, needs(`${operation} subject`)],
        [`${method} /${name}/:subject?: without a subject`, needs(`${operation} cluster`)],
      ];
    }),
  );
}
