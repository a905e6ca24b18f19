/** The OpenAPI document of the REST API. */
import type { NodeAccess } from '../node-access.ts';
import { type Operation, type Shape, text } from './operation.ts';

const failure: Shape = {
  type: 'object',
  properties: { error: text('What happened, and what to do.'), code: text("A name for programs, such as Kafka's.") },
  required: ['error', 'code'],
};

export function openApiDocument(operations: readonly Operation[], prefix: string, node: NodeAccess): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const operation of operations)
    paths[operation.path] = { ...paths[operation.path], [operation.method]: entryOf(operation) };
  return {
    openapi: '3.1.0',
    info: {
      title: 'Ottla',
      version: node.version,
      description:
        'Records, and the administration of a cluster. In a path, the names `.` and `..` are written `=.` and `=..`.',
    },
    servers: [{ url: prefix }],
    security: node.requiresLogin ? [{ basic: [] }, { bearer: [] }] : [],
    paths,
    components: {
      schemas: { Failure: failure },
      securitySchemes: { basic: { type: 'http', scheme: 'basic' }, bearer: { type: 'http', scheme: 'bearer' } },
    },
  };
}

/** Later versions add members to responses, which a generated client must accept. */
function extensible(shape: Shape): Shape {
  const open = (name: string, value: unknown): unknown =>
    name === 'additionalProperties' && value === false ? undefined : value;
  return JSON.parse(JSON.stringify(shape, open)) as Shape;
}

function entryOf({ id, path, summary, query = {}, body, response, status, isStream }: Operation): object {
  const json = (schema: Shape): object => ({ 'application/json': { schema } });
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => ({
    name,
    in: 'path',
    required: true,
    schema: text(),
  }));
  const inQuery = Object.entries(query).map(([name, { description, ...schema }]) => ({
    name: name.replace('?', ''),
    in: 'query',
    required: !name.endsWith('?'),
    description,
    schema,
  }));
  const schema = response && extensible(response);
  const content = schema && (isStream === true ? { 'text/event-stream': { schema } } : json(schema));
  return {
    operationId: id,
    summary,
    parameters: [...inPath, ...inQuery],
    requestBody: body && { required: true, content: json(body) },
    responses: {
      [response === undefined ? 204 : (status ?? 200)]: { description: 'Success.', content },
      default: { description: 'Failure.', content: json({ $ref: '#/components/schemas/Failure' }) },
    },
  };
}
