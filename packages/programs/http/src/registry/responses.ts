/** The responses of Confluent's API. */
import type { RegisteredSchema, RegistryView } from '@ottla/broker';
import type { Call } from './requests.ts';

/** Confluent's content type, unless the client accepts only plain JSON. */
function headersFor(c: Call): Record<string, string> {
  const accepted = c.req.header('accept') ?? '';
  const isPlain = accepted.includes('application/json') && !accepted.includes('schemaregistry');
  return { 'content-type': isPlain ? 'application/json' : 'application/vnd.schemaregistry.v1+json' };
}

export function respond(c: Call, value: unknown): Response {
  return c.body(JSON.stringify(value), 200, headersFor(c));
}

/** The registry for the caller of this request, with all acknowledged changes. */
export function viewOf(c: Call): Promise<RegistryView> {
  return c.var.node.services.schemas.view(c.var.caller);
}

export async function respondWithSchema(c: Call, schema: RegisteredSchema, more: object = {}): Promise<Response> {
  return respond(c, { ...schemaFields(schema), schema: await textOf(c, schema), ...more });
}

/** The text alone, without a JSON object around it. */
export async function respondWithText(c: Call, schema: RegisteredSchema): Promise<Response> {
  return c.body(await textOf(c, schema), 200, headersFor(c));
}

/** Encodes each schema when the client is ready for it, because all together can be very large. */
export function respondWithSchemas(c: Call, schemas: readonly RegisteredSchema[]): Response {
  let index = 0;
  const stream = new ReadableStream<Uint8Array>({
    pull(controller) {
      const schema = schemas[index];
      const before = index === 0 ? '[' : schema === undefined ? '' : ',';
      const text = schema === undefined ? ']' : JSON.stringify(schemaFields(schema));
      controller.enqueue(new TextEncoder().encode(before + text));
      if (schema === undefined) controller.close();
      index += 1;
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
}: RegisteredSchema): object {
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
  return c.var.node.services.schemas.formatted(c.var.caller, schema, format);
}
