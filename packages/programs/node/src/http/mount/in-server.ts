/** The mounted console for a request of Node's HTTP server, which the middleware of Express may have seen before. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { below, bodyIsGone, handleIfAdmitted, linkPrefixOf, outside, refusal } from './admission.ts';
import type { AdmittedRequest, Mount } from './mount-point.ts';

/** Express removes the path of `app.use` from `url`. Its parsers set `body`, and those of NestJS can keep `rawBody`. */
type AppMessage = IncomingMessage & {
  readonly originalUrl?: string;
  readonly body?: unknown;
  readonly rawBody?: unknown;
};

/** Fastify wraps the objects of Node, and has parsed the body before it calls a route. */
interface FastifyRequest {
  readonly raw: AppMessage;
  readonly body?: unknown;
  readonly rawBody?: unknown;
}

interface FastifyReply {
  readonly raw: ServerResponse;
  hijack(): void;
  getHeaders(): Record<string, number | string | string[] | undefined>;
}

/** `admit` gets `appRequest` as it is. */
export async function serveInServer<AppRequest>(
  mount: Mount<AppRequest>,
  appRequest: AppRequest,
  appResponse: object,
  next: (() => void) | undefined,
): Promise<void> {
  const parsed = appRequest as AppMessage | FastifyRequest;
  const reply = appResponse as ServerResponse | FastifyReply;
  const request = 'raw' in parsed ? parsed.raw : parsed;
  const response = 'raw' in reply ? reply.raw : reply;
  const { method = 'GET', url: given = '/', originalUrl: target = given } = request;
  const url = mount.path === undefined ? given : below(mount.path, target);
  if (url === undefined && next !== undefined) {
    next();
    return;
  }
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  if (response.destroyed) return;
  const result = await handleIfAdmitted(mount, appRequest, () => {
    if (url === undefined) return outside(mount.path ?? '', target);
    const content = contentOf(request, parsed.rawBody ?? parsed.body);
    if ('status' in content) return content;
    return { method, url, ...content, linkPrefix: linkPrefixOf(target), signal: gone.signal };
  });
  if ('raw' in reply && !response.headersSent) takeOver(reply);
  await write(result, response);
}

/** Keeps Fastify from responding too. The headers that its hooks have set, such as the cookie of a session, are kept. */
function takeOver(reply: FastifyReply): void {
  for (const [name, value] of Object.entries(reply.getHeaders()))
    if (value !== undefined) reply.raw.setHeader(name, value);
  reply.hijack();
}

function contentOf(request: AppMessage, parsedBody: unknown): Pick<AdmittedRequest, 'headers' | 'body'> | Response {
  const headers: Record<string, string> = {};
  // HTTP/2 has the host in a pseudo header.
  for (const [name, value] of Object.entries({ host: request.headers[':authority'] ?? '', ...request.headers }))
    if (!name.startsWith(':')) headers[name] = String(value);
  // The routes can refuse a body before its end, and that response needs the connection.
  if (!request.readableDidRead) return { headers, body: request.iterator({ destroyOnReturn: false }) };
  const bytes = bytesOfParsed(parsedBody);
  if (!Buffer.isBuffer(bytes)) return bytes;
  const { 'content-encoding': _inflated, 'transfer-encoding': _complete, ...kept } = headers;
  return { headers: { ...kept, 'content-length': String(bytes.length) }, body: [bytes] };
}

/** Refuses a number that the parser may have rounded, such as the id 9007199254740993 in the data of a job. */
function bytesOfParsed(body: unknown): Buffer | Response {
  if (body === undefined) return bodyIsGone();
  if (Buffer.isBuffer(body)) return body;
  if (typeof body === 'string') return Buffer.from(body);
  let largest = 0;
  const text = JSON.stringify(body, (_name, value: unknown) => {
    if (typeof value === 'number') largest = Math.max(largest, Math.abs(value));
    return value;
  });
  const message =
    "the body has a number that is too large for the application's JSON parser; write it as a string, or mount the console before that parser";
  return largest > Number.MAX_SAFE_INTEGER ? refusal(400, 'BAD_REQUEST', message) : Buffer.from(text);
}

export async function write({ status, headers, body }: Response, response: ServerResponse): Promise<void> {
  // `admit` may have responded itself, for example with a redirect to the login page.
  if (response.headersSent) return body?.cancel();
  response.statusCode = status;
  for (const [name, value] of headers) {
    // The application may have set a cookie of its own.
    if (name === 'set-cookie') response.appendHeader(name, value);
    else response.setHeader(name, value);
  }
  // `server.close` ends only idle connections, and the console would keep polling on this one.
  if (response.req.socket.server?.listening === false) response.shouldKeepAlive = false;
  // After a failure, the connection is closed, so the client cannot take a part of the response for all of it.
  await pipeline(body ?? [], response).catch(() => undefined);
}
