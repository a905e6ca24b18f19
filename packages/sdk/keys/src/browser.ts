/**
 * `ottla/browser`: a web page follows a key. The build makes one file of it, which a server can send. It uses `fetch`, because
 * `EventSource` hides why a request was refused, and can send a token only in the URL, which proxies log.
 */
import { backoffMs, type Timers, wait } from '@ottla/base';

/** A record of the key. */
export interface LiveRecord {
  readonly partition: number;
  readonly position: number;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  /** Text, or base64 if the bytes are not UTF-8. Null for a tombstone. */
  readonly value: string | null;
  readonly valueEncoding?: 'base64';
  readonly headers: readonly {
    readonly key: string;
    readonly value: string | null;
    readonly valueEncoding?: 'base64';
  }[];
  /** Pass this as the `cursor` option to continue after this record. */
  readonly cursor: string;
}

/** Options of `followKey`. */
export interface FollowKeyOptions {
  /**
   * The HTTP addresses of some nodes or of a proxy, such as `https://ottla.example.com`. If the connection drops, the
   * next address is used.
   */
  readonly urls: readonly string[];
  /** A topic with `key.index.enable=true`. */
  readonly topic: string;
  /** The key to follow. It is encoded as UTF-8. */
  readonly key: string;
  /**
   * Gets a token from your backend, at the start and whenever the token expires. If it rejects, it is called again
   * after a delay.
   */
  readonly token: () => string | Promise<string>;
  /** Returns only records after this position. If it is omitted or null, all stored records are returned. */
  readonly after?: number | null | undefined;
  /** The `lifeId` that came with `after`. Default: the topic's current incarnation. */
  readonly lifeId?: string | undefined;
  /**
   * Continues after the record with this cursor. A cursor contains the record's position and the topic's incarnation.
   */
  readonly cursor?: string | undefined;
  /** Follows only this partition, if the key has records in several. Default: the key's partition. */
  readonly partition?: number | undefined;
  /**
   * Continues even if retention has deleted offsets after `after` or the cursor. Default: the loop throws
   * `OFFSET_OUT_OF_RANGE`.
   */
  readonly skipDeleted?: boolean | undefined;
  /**
   * Called if the records may be incomplete, because older ones have been deleted. Default: a warning on the console.
   */
  readonly onDeleted?: (() => unknown) | undefined;
  /**
   * Called with `live` when the stored records have arrived, and with `reconnecting` and the reason whenever the
   * connection drops.
   */
  readonly onStatus?: ((status: 'live' | 'reconnecting', reason?: string) => unknown) | undefined;
  /** Ends the loop without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** The fields of an `OttlaClientError`, and the mark by which `instanceof` of that class recognizes an error of this file. */
const clientError = { [Symbol.for('ottla.clientError')]: true, retriable: false, outcome: 'definitelyFailed' };

const invalidOption = (message: string): TypeError =>
  Object.assign(new TypeError(message), clientError, { code: 'invalidOption' });

/** A node rejected the request, and retrying would not help. */
export class FollowKeyError extends Error {
  override readonly name = 'FollowKeyError';
  /** The error code, such as `FORBIDDEN` or `OFFSET_OUT_OF_RANGE`. */
  readonly code: string;
  declare readonly retriable: false;
  declare readonly outcome: 'definitelyFailed';

  constructor(message: string, code: string) {
    super(message);
    this.code = code;
    Object.assign(this, clientError, { [Symbol.for('ottla.followKeyError')]: true });
  }

  /** Makes `instanceof` work even if a bundle contains several copies of this class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: a subclass is compared as usual
    if (this !== FollowKeyError) return Function.prototype[Symbol.hasInstance].call(this, value);
    return Symbol.for('ottla.followKeyError') in Object(value);
  }
}

interface Failure {
  readonly error: string;
  readonly code: string;
  readonly retriable: boolean;
}

type ServerEvent = Readonly<Partial<Record<'event' | 'id' | 'data', string>>>;

interface Progress {
  token: string | undefined;
  cursor: string | undefined;
  /** False after the first stream or warning, and for a page that shows the status itself. */
  mayWarn: boolean;
}

/** A node sends a keep-alive at least every 20 seconds. After this time without a byte, its connection counts as dead. */
const silenceMsMax = 45_000;
const firstResponseMs = 1_650;
const pauses = { firstMs: 250, maxMs: 15_000, jitter: [0.5, 1.5] } as const;

const optionNames: Record<keyof FollowKeyOptions, true> = {
  urls: true,
  topic: true,
  key: true,
  token: true,
  after: true,
  lifeId: true,
  cursor: true,
  partition: true,
  skipDeleted: true,
  onDeleted: true,
  onStatus: true,
  signal: true,
};

/**
 * Yields a key's stored records and then each new one, once and in order. If it cannot continue, the loop throws a
 * `FollowKeyError`.
 *
 * @example
 * const token = async () => (await fetch('/token')).text();
 * for await (const { value } of followKey({ urls: ['https://ottla.example.com'], topic: 'orders', key: 'ada', token }))
 *   console.log(value);
 */
export async function* followKey(options: FollowKeyOptions): AsyncGenerator<LiveRecord, void> {
  const {
    signal,
    onStatus,
    onDeleted = () => console.warn(`ottla: older records of ${options.key} may be deleted`),
  } = options;
  const urls = urlsOf(options);
  for (const name of Object.keys(options))
    if (!(name in optionNames))
      console.warn(
        `ottla: followKey ignores the option ${name}; its options are ${Object.keys(optionNames).join(', ')}`,
      );
  const progress: Progress = { token: undefined, cursor: options.cursor, mayWarn: onStatus === undefined };
  const isStopped = (): boolean => signal?.aborted === true;
  let failures = 0;
  let invalidTokens = 0;
  for (let turn = Math.floor(Math.random() * urls.length); !isStopped(); turn += 1) {
    let failure: Failure = { error: 'the connection has ended', code: 'UNAVAILABLE', retriable: true };
    for await (const { event, id, data } of attempt(urls[turn % urls.length] as string, progress, options)) {
      if (isStopped()) return;
      progress.cursor = id ?? progress.cursor;
      if (data === undefined) continue;
      if (event === undefined) yield { ...(JSON.parse(data) as LiveRecord), cursor: id ?? '' };
      else if (event === 'deleted') await onDeleted();
      else if (event === 'failure') failure = JSON.parse(data) as Failure;
      else if (event === 'live') {
        failures = 0;
        invalidTokens = 0;
        logRejection(onStatus?.('live'));
      }
    }
    // After a rotation of the secret, a new token helps.
    if (failure.code === 'TOKEN_EXPIRED' || (failure.code === 'TOKEN_INVALID' && invalidTokens++ < urls.length))
      progress.token = undefined;
    else if (!failure.retriable) throw new FollowKeyError(failure.error, failure.code);
    logRejection(onStatus?.('reconnecting', failure.error));
    if (failure.code === 'UNAVAILABLE' && !isStopped()) warnOnce(progress, failure.error);
    failures += 1;
    await wait(pageTimers, backoffMs(pauses, failures, Math.random()), signal);
  }
}

/** Checks the options, whose mistakes would otherwise look like a network that is down. */
function urlsOf({ urls, topic, key, token, after, lifeId, partition, skipDeleted }: FollowKeyOptions): string[] {
  if (!Array.isArray(urls) || urls.length === 0 || !urls.every((url: string) => /^(https?:\/)?\//i.test(url)))
    throw invalidOption("urls must be a list of addresses, such as ['https://ottla.example.com']");
  if (typeof topic !== 'string' || typeof key !== 'string') throw invalidOption('topic and key must be text');
  if (typeof token !== 'function') throw invalidOption('token must be a function that gets a new token');
  const query = new URLSearchParams({ key });
  for (const [name, value] of Object.entries({ after, lifeId, partition, skipDeleted }))
    if (value !== undefined && value !== null) query.set(name, String(value));
  return urls.map(
    (url: string) =>
      `${url.replace(/\/+$/, '')}/api/v1/topics/${encodeURIComponent(topic)}/key/events?${query.toString()}`,
  );
}

/** The events of one request. A refusal and an error of the network become an event `failure`. */
async function* attempt(
  url: string,
  progress: Progress,
  { token, signal }: FollowKeyOptions,
): AsyncGenerator<ServerEvent> {
  const request = new AbortController();
  let abandon = (_reason: Error): void => undefined;
  const stop = (): void => {
    abandon(new Error(`no response within ${silenceMsMax / 1000} s`));
    request.abort();
  };
  const inTime = <Result>(result: Result | Promise<Result>): Promise<Result> => {
    const timer = setTimeout(stop, silenceMsMax);
    return new Promise<Result>((resolve, reject) => {
      abandon = reject;
      Promise.resolve(result).then(resolve, reject);
    }).finally(() => clearTimeout(timer));
  };
  signal?.addEventListener('abort', stop);
  try {
    progress.token ??= await inTime(token());
    const { cursor } = progress;
    // If the backend has sent a page instead of a token, the node says that it is invalid.
    const headers = {
      'ottla-token': /^\s*([\w.-]+)\s*$/.exec(progress.token)?.[1] ?? 'invalid',
      ...(cursor === undefined ? {} : { 'last-event-id': cursor }),
    };
    const slow = setTimeout(() => warnOnce(progress, doubt(url, 'has not responded yet')), firstResponseMs);
    const response = await inTime(fetch(url, { headers, credentials: 'omit', signal: request.signal }))
      .catch((cause: unknown) => {
        throw new Error(doubt(url, `cannot be reached (${String(cause)})`), { cause });
      })
      .finally(() => clearTimeout(slow));
    const isStream = response.headers.get('content-type')?.startsWith('text/event-stream') === true;
    if (isStream) progress.mayWarn = false;
    const reader = isStream ? response.body?.pipeThrough(new TextDecoderStream()).getReader() : undefined;
    if (reader === undefined) yield failureEvent(await inTime(refusalOf(response)));
    else yield* eventsOf(async () => (await inTime(reader.read())).value);
  } catch (error) {
    yield failureEvent({ error: String(error), code: 'UNAVAILABLE', retriable: true });
  } finally {
    signal?.removeEventListener('abort', stop);
    request.abort();
  }
}

/** An incomplete event at the end is dropped with its id, so the next request gets it again. */
async function* eventsOf(read: () => Promise<string | undefined>): AsyncGenerator<ServerEvent> {
  let rest = '';
  for (let text = await read(); text !== undefined; text = await read()) {
    const blocks = (rest + text).split('\n\n');
    rest = blocks.pop() ?? '';
    for (const block of blocks)
      yield Object.fromEntries(block.split('\n').map((line) => line.split(/: (.*)/s))) as ServerEvent;
  }
}

async function refusalOf(response: Response): Promise<Failure> {
  const { status, url } = response;
  // The response of a proxy may be no JSON.
  const { error = `${url} responded with status ${status} and no events`, code = 'UNAVAILABLE' } = (await response
    .json()
    .catch(() => ({}))) as Partial<Failure>;
  return { error, code, retriable: status >= 500 || status === 408 || status === 429 };
}

const doubt = (url: string, problem: string): string =>
  `${url.replace(/\/api\/v1\/topics\/.*/, '/')} ${problem}; is this the HTTP port of a node (9095 unless set otherwise)?`;

function warnOnce(progress: Progress, reason: string): void {
  if (progress.mayWarn) console.warn(`ottla: followKey keeps trying: ${reason}`);
  progress.mayWarn = false;
}

const failureEvent = (failure: Failure): ServerEvent => ({ event: 'failure', data: JSON.stringify(failure) });

const pageTimers: Pick<Timers, 'after'> = {
  after: (delayMs, fire) => {
    const handle = setTimeout(fire, delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
};

/** The loop does not wait for `onStatus`, which may show a dialog. */
function logRejection(result: unknown): void {
  Promise.resolve(result).catch((thrown: unknown) => console.warn(`ottla: onStatus has failed: ${String(thrown)}`));
}
