import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import {
  type CancelSignal,
  type Crc32c,
  type ListedObject,
  type ObjectRange,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreTools,
  type S3Action,
  s3CredentialsErrorOf,
  s3FailureOf,
  s3PageOf,
  s3StatusOf,
} from '@ottla/base';
import { listedKeysMax, s3RequestsMax } from './limits.ts';
import { piecesOf, RequestQueue, type Watch } from './request-queue.ts';
import { mayRefuseHeader, storeErrorOf } from './s3-errors.ts';

/** The options in the query of the URL. */
export interface S3Parameters {
  readonly region: string | undefined;
  readonly endpoint: string | undefined;
  /** The certificates of the trusted CAs, as PEM. Undefined: those of Node. */
  readonly ca: string | undefined;
  /** Undefined: the default encryption of the bucket applies. */
  readonly kmsKey: string | undefined;
  readonly hasConditionalWrites: boolean;
}

interface S3Options extends S3Parameters, ObjectStoreTools {
  readonly bucket: string;
  /** Empty, or ends with `/`. */
  readonly prefix: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

type Checksum = 'crc32c' | 'md5';

const nothing = (): void => undefined;
const endedBy = (signal: CancelSignal | undefined): { abortSignal?: AbortSignal } =>
  signal === undefined ? {} : { abortSignal: signal as AbortSignal };

/** Objects in S3, or in a compatible server. */
export class S3Store implements ObjectStore {
  readonly url: string;
  expiry: ObjectStore['expiry'];
  readonly #client: S3Client;
  readonly #options: S3Options;
  readonly #requests = new RequestQueue(s3RequestsMax);
  /** Undefined until a compatible server has accepted a write. */
  #checksum: Checksum | undefined;

  constructor(options: S3Options) {
    const { bucket, prefix, endpoint, ca, accessKeyId, secretAccessKey } = options;
    const region = options.region ?? (endpoint === undefined ? undefined : 'us-east-1');
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1);
    this.#options = options;
    if (endpoint === undefined) this.#checksum = 'crc32c';
    // Google has a header of its own for CRC-32C, and might store an object without checking ours.
    else if (new URL(endpoint).hostname.endsWith('.googleapis.com')) this.#checksum = 'md5';
    this.#client = new S3Client({
      ...(region !== undefined && { region }),
      ...(endpoint !== undefined && { endpoint, forcePathStyle: true }),
      ...(accessKeyId !== '' && { credentials: { accessKeyId, secretAccessKey } }),
      // The SDK computes checksums in JavaScript.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      // The mode `auto`, which the environment could choose, asks the metadata service for the region.
      defaultsMode: 'standard',
      maxAttempts: 1,
      // With that header, the SDK opens a new connection for each large upload, and waits for a round trip.
      expectContinueHeader: false,
      // Without a logger, the SDK prints to the console when an upload fails.
      logger: { debug: nothing, info: nothing, warn: nothing, error: nothing },
      // The caller limits the time, with its signal.
      requestHandler: {
        connectionTimeout: 0,
        socketTimeout: 0,
        httpAgent: { maxSockets: s3RequestsMax },
        httpsAgent: { maxSockets: s3RequestsMax, ...(ca !== undefined && { ca }) },
      },
    });
  }

  put(key: string, parts: readonly Uint8Array[], signal?: CancelSignal, progressed?: () => void): Promise<void> {
    return this.#write(key, parts, undefined, { signal, progressed });
  }

  async create(
    key: string,
    parts: readonly Uint8Array[],
    signal?: CancelSignal,
    progressed?: () => void,
  ): Promise<void> {
    if (this.#options.hasConditionalWrites) return this.#write(key, parts, '*', { signal, progressed });
    // Not atomic: another writer may create the object between the two requests.
    const found = await this.get(key, { position: 0, length: 1 }, signal, progressed).catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError) || error.code !== 'notFound') throw error;
    });
    if (found !== undefined) throw new ObjectStoreError('alreadyExists', `${this.url}/${key} exists`);
    return this.put(key, parts, signal, progressed);
  }

  get(key: string, range?: ObjectRange, signal?: CancelSignal, progressed?: () => void): Promise<Uint8Array> {
    const Range = range && `bytes=${range.position}-${range.position + range.length - 1}`;
    return this.#request('read', key, { signal, progressed }, async (object, moved) => {
      try {
        const command = new GetObjectCommand({ ...object, Range });
        const { Body, ContentLength, Expiration } = await this.#client.send(command, endedBy(signal));
        this.#noteExpiry(key, Expiration);
        moved();
        return await bytesOf(Body as Readable, ContentLength, moved);
      } catch (error) {
        // An archived, deleted or empty object would never show that its rule was removed.
        if ([403, 404, 416].includes(s3StatusOf(error) ?? 0)) this.#noteExpiry(key, undefined);
        // The object ends before the range.
        if (s3StatusOf(error) === 416) return new Uint8Array(0);
        throw error;
      }
    });
  }

  list(
    folder: string,
    after?: string,
    signal?: CancelSignal,
    progressed?: () => void,
  ): Promise<readonly ListedObject[]> {
    const { prefix } = this.#options;
    return this.#request('list', folder, { signal, progressed }, async ({ Bucket, Key: Prefix }, moved) => {
      const request = { Bucket, Prefix, StartAfter: after && prefix + after, MaxKeys: listedKeysMax };
      for (let ContinuationToken: string | undefined; ;) {
        const command = new ListObjectsV2Command({ ...request, ContinuationToken });
        const { objects, repeatWith } = s3PageOf(await this.#client.send(command, endedBy(signal)), ContinuationToken);
        if (repeatWith === undefined)
          return objects.map(({ key, bytes }) => ({ key: key.slice(prefix.length), bytes }));
        ContinuationToken = repeatWith;
        moved();
      }
    });
  }

  delete(key: string, signal?: CancelSignal, progressed?: () => void): Promise<void> {
    return this.#request('delete', key, { signal, progressed }, async (object) => {
      await this.#client.send(new DeleteObjectCommand(object), endedBy(signal)).catch((error: unknown) => {
        // S3 confirms the deletion of a missing object, and Google returns 404.
        if (s3FailureOf(error).kind !== 'noObject') throw error;
      });
    });
  }

  close(): void {
    this.#client.destroy();
  }

  /**
   * The SDK does not hash a stream for the signature. The server verifies a checksum instead, before it stores the object. All servers know
   * MD5, but it takes far more processor time than CRC-32C.
   */
  #write(key: string, parts: readonly Uint8Array[], IfNoneMatch: string | undefined, watch: Watch): Promise<void> {
    const { kmsKey, crc32c, md5 } = this.#options;
    return this.#request('write', key, watch, async (object, moved) => {
      const send = async (checksum: Checksum): Promise<void> => {
        const command = new PutObjectCommand({
          ...object,
          Body: Readable.from(piecesOf(parts, moved), { highWaterMark: 1 }),
          ContentLength: parts.reduce((sum, { length }) => sum + length, 0),
          ...(checksum === 'md5' ? { ContentMD5: md5(parts) } : { ChecksumCRC32C: crcOf(parts, crc32c) }),
          ...(kmsKey !== undefined && { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: kmsKey }),
          IfNoneMatch,
        });
        if (IfNoneMatch !== undefined) closeConnectionAfter(command);
        const { Expiration } = await this.#client.send(command, endedBy(watch.signal));
        this.#noteExpiry(key, Expiration);
        this.#checksum = checksum;
      };
      if (this.#checksum !== undefined) return send(this.#checksum);
      return send('crc32c').catch((error: unknown) => {
        if (!mayRefuseHeader(error)) throw error;
        return send('md5');
      });
    });
  }

  /**
   * Notes the lifecycle rule that will delete an object, from its `x-amz-expiration` header. Unlike the rules themselves, the header needs
   * no further permission. Directory buckets fill it with "NotImplemented".
   */
  #noteExpiry(key: string, header: string | undefined): void {
    const rule = /rule-id="([^"]*)"/.exec(header ?? '')?.[1];
    if (rule !== undefined) this.expiry = { key, rule };
    else if (key === this.expiry?.key) this.expiry = undefined;
  }

  async #request<Result>(
    action: S3Action,
    key: string,
    watch: Watch,
    send: (object: { readonly Bucket: string; readonly Key: string }, moved: () => void) => Promise<Result>,
  ): Promise<Result> {
    const { bucket, prefix, endpoint } = this.#options;
    try {
      return await this.#requests.run(watch, async (moved) => {
        await this.#loadCredentials();
        return send({ Bucket: bucket, Key: prefix + key }, moved);
      });
    } catch (cause) {
      throw storeErrorOf(cause, action, `${this.url}/${key}${endpoint === undefined ? '' : ` at ${endpoint}`}`);
    }
  }

  async #loadCredentials(): Promise<void> {
    const { config } = this.#client;
    // A missing region is reported first, because STS needs it too.
    await config.region();
    await config.credentials().catch((error: unknown) => {
      throw s3CredentialsErrorOf(error, this.#options.environment);
    });
  }
}

/** MinIO drops the connection after a 412 without notice, and the next request on it would fail. */
function closeConnectionAfter(command: PutObjectCommand): void {
  command.middlewareStack.add(
    (next) => (call) => {
      (call.request as { readonly headers: Record<string, string> }).headers['connection'] = 'close';
      return next(call);
    },
    { step: 'build' },
  );
}

function crcOf(parts: readonly Uint8Array[], crc32c: Crc32c): string {
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(parts.reduce((crc, part) => crc32c(part, crc), 0));
  return checksum.toString('base64');
}

/** Reads a body. With a length, each piece is copied at once: kept pieces would outlive the young generation and cause full collections. */
async function bytesOf(body: Readable, length: number | undefined, moved: () => void): Promise<Uint8Array> {
  body.on('data', moved);
  if (length === undefined) {
    const pieces: Buffer[] = [];
    await finished(body.on('data', (piece: Buffer) => pieces.push(piece)));
    return Buffer.concat(pieces);
  }
  const bytes = Buffer.allocUnsafeSlow(length);
  let at = 0;
  await finished(body.on('data', (piece: Buffer) => (at += piece.copy(bytes, at))));
  return bytes.subarray(0, at);
}
