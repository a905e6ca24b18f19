/**
 * Applies the application's `formatters` to the responses of a mounted console. The routes run in another process, which cannot call them.
 *
 * A job is a record, so the routes for records, keys and schedules show its data too, and so does its copy in a dead-letter topic. Each
 * response is searched by its shape, and not by its route, so a further route with the same shapes is covered.
 */
import { unescape as decodePart } from 'node:querystring';
import { deadLetters, messageOf, readJson, spellingAdvice, writeJson } from '@ottla/base';
import type { AdmittedRequest, Formatters } from './mount-point.ts';

/** The members that records, schedules and the records of jobs have in common. */
interface Shown {
  topic?: string;
  value?: string | null;
  valueEncoding?: string | undefined;
  valueBytes?: number;
  decodedValue?: { readonly json?: string } | undefined;
  /** A schedule has its headers as an object. */
  readonly headers?: readonly Header[] | Readonly<Record<string, string>>;
}

interface Header {
  readonly key: string;
  readonly value: string | null;
}

interface Content extends Shown {
  readonly record?: Shown;
  readonly records?: readonly Shown[];
  readonly schedules?: readonly Shown[];
  readonly jobs?: readonly { readonly record?: Shown }[];
}

/** The broker stores each schedule, with its data, in a coordination key below this path. */
const schedulesPrefix = '/__schedules/';

/** The routes below a topic that show the data of jobs or records. */
const dataRoutes = ['jobs', 'records', 'browse', 'events', 'key', 'schedules'];

const hidden = '"(hidden)"';

/** The reason for which a request is refused, or undefined. */
export function whyRefused(formatters: Formatters, { method, url }: AdmittedRequest): string | undefined {
  const { topic, rest, query } = partsOf(url);
  const hasFormatter = Object.hasOwn(formatters, topic);
  // A dead-letter topic can have any name, so the search itself refuses the letters of these topics.
  if (query.get('filter')?.trim() && formatterNameOf(formatters, topic, []) !== undefined)
    return `a search of ${topic} would reveal data that the application hides`;
  if (query.get('path')?.startsWith(schedulesPrefix) === true)
    return 'the key of a schedule would reveal data that the application hides; see the list of schedules';
  // The console sends the data that it has shown when it adds a job again, or edits a schedule.
  const writesData =
    (method === 'POST' && ['records', 'key/records', 'jobs'].includes(rest.join('/'))) ||
    (method === 'PUT' && rest[0] === 'schedules');
  return hasFormatter && writesData
    ? `the application changes how the data of ${topic} is shown, so the console cannot write it; use the application or the ottla command`
    : undefined;
}

/**
 * Why a route with data is refused: a key of the formatters names none of `topics`. It is probably misspelled, so any topic without a
 * formatter may be the one that it should hide. The other routes work, because the application may only create that topic later.
 */
export function whyMisspelled(
  { url, formattedTopics }: AdmittedRequest,
  topics: readonly string[],
): string | undefined {
  const unknown = formattedTopics?.find((name) => !topics.includes(name));
  if (unknown === undefined) return undefined;
  const { isRest, kind, topic, rest } = partsOf(url);
  if (formattedTopics?.includes(topic) === true) return undefined;
  if (!isRest || !dataRoutes.includes(rest[0] ?? (kind === 'schedules' ? kind : ''))) return undefined;
  return `the option formatters has the key ${unknown}, but no queue or topic has that name, so the console shows only the data of topics that have a formatter. ${spellingAdvice(unknown, topics)} If the name is right, use that queue when the application starts, which creates it: await queue.counts() is enough.`;
}

export async function formatted(
  formatters: Formatters,
  { url }: AdmittedRequest,
  response: Response,
  onError: (reason: string) => void,
): Promise<Response> {
  const { topic, isRest } = partsOf(url);
  const { status, body } = response;
  if (!isRest || body === null || !response.ok) return response;
  const format = (json: string): string => {
    const content = (readJson(json) ?? {}) as Content;
    const { record, records = [], schedules = [], jobs = [] } = content;
    const own = 'offset' in Object(content) ? [content] : [];
    const all = [own, record, records, schedules, ...[jobs].flat().map((job) => job.record)].flat();
    const changed = all.filter(
      (one) => typeof one?.value === 'string' && formatRecord(formatters, one, one.topic ?? topic, onError),
    );
    return changed.length === 0 ? json : (writeJson(content) ?? '');
  };
  const headers = new Headers(response.headers);
  headers.delete('content-length');
  if (headers.get('content-type') === 'text/event-stream')
    return new Response(body.pipeThrough(new TextDecoderStream()).pipeThrough(eachData(format)), { status, headers });
  const text = await response.text();
  return new Response(text && format(text), { status, headers });
}

/** Returns whether the record has a formatter. Data that the formatter cannot get as a whole, or fails on, is hidden. */
function formatRecord(
  formatters: Formatters,
  record: Shown,
  topic: string,
  onError: (reason: string) => void,
): boolean {
  const headers: readonly Header[] = Array.isArray(record.headers) ? record.headers : [];
  const sources = headers.flatMap(({ key, value }) =>
    deadLetters.topicHeaders.includes(key) && value !== null ? [value, Buffer.from(value, 'base64').toString()] : [],
  );
  const name = formatterNameOf(formatters, topic, sources);
  if (name === undefined) return false;
  const data = dataOf(record);
  let text = hidden;
  try {
    if (data !== undefined) text = writeJson(formatters[name]?.(data as never)) ?? hidden;
  } catch (error) {
    onError(`the formatter of ${name} has failed: ${messageOf(error)}`);
  }
  record.value = record.valueEncoding === undefined ? text : Buffer.from(text).toString('base64');
  if (record.valueBytes !== undefined) record.valueBytes = Buffer.byteLength(text);
  delete record.decodedValue;
  return true;
}

/** `sources` are the topics in the headers of a dead letter. */
function formatterNameOf(formatters: Formatters, topic: string, sources: readonly string[]): string | undefined {
  return [topic, ...sources, topic.replace(/^dlq\./, '')].find((one) => Object.hasOwn(formatters, one));
}

/** Undefined unless the data is whole, and is JSON or was decoded by a schema. A list of jobs has only the start of each value. */
function dataOf({ value, valueEncoding, valueBytes, decodedValue }: Shown): unknown {
  const bytes = Buffer.from(value ?? '', valueEncoding === undefined ? 'utf8' : 'base64');
  if (bytes.length < (valueBytes ?? 0)) return undefined;
  try {
    return readJson(decodedValue?.json ?? bytes.toString());
  } catch {
    // The parser's message would quote the data.
    return undefined;
  }
}

/** Changes the data of each event. Its JSON is on one line. */
function eachData(format: (json: string) => string): TransformStream<string, Uint8Array> {
  let rest = '';
  return new TransformStream({
    transform: (chunk, controller) => {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      const changed = lines.map((line) =>
        line.startsWith('data: ') ? `data: ${format(line.slice(6))}\n` : `${line}\n`,
      );
      controller.enqueue(Buffer.from(changed.join('')));
    },
  });
}

/** Reads `/api/v1/topics/TOPIC/…` and `/api/v1/queues/QUEUE/topics/TOPIC/…` as the router does. */
function partsOf(url: string) {
  const { pathname, searchParams: query } = new URL(`http://node${url}`);
  const [api, , kind = '', ...names] = pathname
    .split('/')
    .filter(Boolean)
    .map((part) => decodePart(part));
  const [topic = '', ...rest] = kind === 'queues' ? names.slice(2) : names;
  return { isRest: api === 'api', kind, topic, rest, query };
}
