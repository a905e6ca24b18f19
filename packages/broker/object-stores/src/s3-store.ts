import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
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
  isError,
  messageOf,
  type ObjectRange,
  type ObjectStore,
  ObjectStoreError,
  systemCodeOf,
} from '@ottla/base';
import { listedKeysMax, s3SilenceMsMax } from './limits.ts';

interface S3Options {
  readonly bucket: string;
  /** Empty, or ends with `/`. */
  readonly prefix: string;
  readonly region: string | undefined;
  readonly endpoint: string | undefined;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly crc32c: Crc32c;
}

const rights = { write: 's3:PutObject', read: 's3:GetObject', list: 's3:ListBucket', delete: 's3:DeleteObject' };
const nothing = (): void => undefined;
const endedBy = (signal: CancelSignal | undefined): { abortSignal?: AbortSignal } =>
  signal === undefined ? {} : { abortSignal: signal as AbortSignal };

/** Objects in S3, or in a compatible server. */
export class S3Store implements ObjectStore {
  readonly url: string;
  readonly #client: S3Client;
  readonly #options: S3Options;

  constructor(options: S3Options) {
    const { bucket, prefix, endpoint, accessKeyId, secretAccessKey } = options;
    const region = options.region ?? (endpoint === undefined ? undefined : 'us-east-1');
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1);
    this.#options = options;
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
      requestHandler: { connectionTimeout: s3SilenceMsMax, socketTimeout: s3SilenceMsMax },
    });
  }

  put(key: string, parts: readonly Uint8Array[], signal?: CancelSignal): Promise<void> {
    return this.#write(key, parts, undefined, signal);
  }

  create(key: string, parts: readonly Uint8Array[], signal?: CancelSignal): Promise<void> {
    return this.#write(key, parts, '*', signal);
  }

  get(key: string, range?: ObjectRange, signal?: CancelSignal): Promise<Uint8Array> {
    const Range = range && `bytes=${range.position}-${range.position + range.length - 1}`;
    return this.#request('read', key, async (object) => {
      const { Body, ContentLength } = await this.#client.send(
        new GetObjectCommand({ ...object, Range }),
        endedBy(signal),
      );
      return ContentLength === undefined ? buffer(Body as Readable) : bytesOf(Body as Readable, ContentLength);
    });
  }

  list(folder: string, after?: string, signal?: CancelSignal): Promise<readonly string[]> {
    const { prefix } = this.#options;
    return this.#request('list', folder, async ({ Bucket, Key: Prefix }) => {
      const request = { Bucket, Prefix, StartAfter: after && prefix + after, MaxKeys: listedKeysMax };
      // A page may be empty although keys follow.
      for (let ContinuationToken: string | undefined; ; ) {
        const page = await this.#client.send(
          new ListObjectsV2Command({ ...request, ContinuationToken }),
          endedBy(signal),
        );
        const keys = (page.Contents ?? []).flatMap(({ Key }) => Key?.slice(prefix.length) ?? []);
        ContinuationToken = page.NextContinuationToken;
        if (keys.length > 0 || ContinuationToken === undefined) return keys;
      }
    });
  }

  delete(key: string, signal?: CancelSignal): Promise<void> {
    return this.#request('delete', key, async (object) => {
      await this.#client.send(new DeleteObjectCommand(object), endedBy(signal));
    });
  }

  close(): void {
    this.#client.destroy();
  }

  /** The SDK does not hash a stream for the signature. The server verifies the CRC instead, before it stores the object. */
  #write(
    key: string,
    parts: readonly Uint8Array[],
    IfNoneMatch: string | undefined,
    signal?: CancelSignal,
  ): Promise<void> {
    const buffers = parts.map((part) => Buffer.from(part.buffer, part.byteOffset, part.length));
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(parts.reduce((crc, part) => this.#options.crc32c(part, crc), 0));
    return this.#request('write', key, async (object) => {
      const command = new PutObjectCommand({
        ...object,
        Body: Readable.from(buffers),
        ContentLength: parts.reduce((sum, { length }) => sum + length, 0),
        ChecksumCRC32C: checksum.toString('base64'),
        IfNoneMatch,
      });
      await this.#client.send(command, endedBy(signal));
    });
  }

  async #request<Result>(
    action: keyof typeof rights,
    key: string,
    send: (object: { readonly Bucket: string; readonly Key: string }) => Promise<Result>,
  ): Promise<Result> {
    const { bucket, prefix, endpoint } = this.#options;
    try {
      return await send({ Bucket: bucket, Key: prefix + key });
    } catch (cause) {
      const status = (cause as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode;
      const name = isError(cause) ? cause.name : '';
      const reason = messageOf(cause).replace(/\.$/, '') || systemCodeOf(cause) || name;
      const text = `cannot ${action} ${this.url}/${key}${endpoint === undefined ? '' : ` at ${endpoint}`}: ${reason}`;
      const refused = (advice: string): Error => new ObjectStoreError('refused', `${text}; ${advice}`, { cause });
      if (name === 'NoSuchKey') throw new ObjectStoreError('notFound', text, { cause });
      if (status === 412) throw new ObjectStoreError('alreadyExists', text, { cause });
      if (name === 'CredentialsProviderError')
        throw refused('set remote.storage.access.key.id and remote.storage.secret.access.key');
      if (reason === 'Region is missing') throw refused('add ?region=NAME to the URL');
      if (status === 501) throw refused('the server must support conditional writes and CRC-32C checksums');
      const isPassing =
        ['RequestTimeout', 'ExpiredToken', 'BadDigest', 'RequestTimeTooSkewed'].includes(name) || status === 409;
      if (status === undefined || isPassing || status === 408 || status === 429 || status >= 500)
        throw new ObjectStoreError('unavailable', text, { cause });
      if (status === 404) throw refused(`create the bucket ${bucket}, or correct the URL`);
      if (status === 401 || status === 403)
        throw refused(`check the keys, and that they have the right ${rights[action]}`);
      throw refused('check the region and the endpoint in the URL');
    }
  }
}

/** Each piece is copied at once. Pieces that are kept outlive the young generation, and cause full collections. */
async function bytesOf(body: Readable, length: number): Promise<Uint8Array> {
  const bytes = Buffer.allocUnsafeSlow(length);
  let at = 0;
  await finished(body.on('data', (piece: Buffer) => (at += piece.copy(bytes, at))));
  return bytes.subarray(0, at);
}
