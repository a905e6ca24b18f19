/** The responses of Confluent's API. */
import type { RegisteredSchema } from '@ottla/registry';
import type { Listing } from '../node-access.ts';
import type { SchemaVersion } from '../response-types.ts';
import { schemasPerListMax } from './limits.ts';
import { type Call, pageIn } from './requests.ts';

/** Confluent's content type, unless the client accepts only plain JSON. */
function headersFor(c: Call): Record<string, string> {
  const accepted = c.req.header('accept') ?? '';
  const isPlain = accepted.includes('application/json') && !accepted.includes('schemaregistry');
  return { 'content-type': isPlain ? 'application/json' : 'application/vnd.schemaregistry.v1+json' };
}

export function respond(c: Call, value: unknown): Response {
  return c.body(JSON.stringify(value), 200, headersFor(c));
}

export async function respondWithSchema(c: Call, schema: RegisteredSchema, more: object = {}): Promise<Response> {
  return respond(c, { ...schemaFields(schema), schema: await textOf(c, schema), ...more });
}

/** The text alone, without a JSON object around it. */
export async function respondWithText(c: Call, schema: RegisteredSchema): Promise<Response> {
  return c.body(await textOf(c, schema), 200, headersFor(c));
}

/** Gets each part of the list when the client is ready for it, because all together can be very large. */
export async function respondWithList(c: Call, listing: Listing): Promise<Response> {
  const isOfSchemas = listing.kind === 'schemas';
  const page = pageIn(c, isOfSchemas ? schemasPerListMax : undefined);
  const parts = c.var.node.registry.list(c.env.incoming, c.var.caller, listing, page);
  const textOf = (items: readonly unknown[]): string =>
    JSON.stringify(isOfSchemas ? (items as RegisteredSchema[]).map(schemaFields) : items).slice(1, -1);
  // A refusal comes before the first part.
  const { value: first = [] } = await parts.next();
  const { value: second } = await parts.next();
  if (second === undefined) return c.body(`[${textOf(first)}]`, 200, headersFor(c));
  const stream = new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(Buffer.from(`[${textOf(first)},${textOf(second)}`)),
    pull: async (controller) => {
      const { value } = await parts.next();
      controller.enqueue(Buffer.from(value === undefined ? ']' : `,${textOf(value)}`));
      if (value === undefined) controller.close();
    },
  });
  return c.body(stream, 200, headersFor(c));
}

function schemaFields({
  subject,
  version,
  id,
  guid,
  type,
  references,
  metadata,
  text,
  deleted,
}: RegisteredSchema): SchemaVersion {
  return {
    subject,
    version,
    id,
    guid,
    schemaType: type,
    references: references.length === 0 ? undefined : references,
    metadata: metadata === '' ? undefined : (JSON.parse(metadata) as unknown),
    schema: text,
    deleted,
  };
}

/** Other formats leave the text as it is. */
const formats = new Set(['AVRO resolved', 'PROTOBUF serialized']);

async function textOf(c: Call, schema: RegisteredSchema): Promise<string> {
  const format = c.req.query('format')?.trim().toLowerCase() ?? '';
  if (!formats.has(`${schema.type} ${format}`)) return schema.text;
  return c.var.node.registry.formatted(c.var.caller, schema, format);
}
