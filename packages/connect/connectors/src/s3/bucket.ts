/** The requests that the sink makes. Errors become retriable ones, or sentences about the setting to change. */
import {
  DeleteObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import { isError, messageOf } from '@ottla/base';
import { ConnectConfigError, RetriableError } from '@ottla/connect';
import { s3ListKeysMax, s3SilenceMsMax } from '../limits.ts';
import { md5Of } from '../main.ts';
import type { Config } from './settings.ts';

export type Metadata = Readonly<Record<string, string | undefined>>;

export class Bucket {
  readonly #client: S3Client;
  readonly #config: Config;
  readonly #name: string;
  readonly #signal: AbortSignal;

  constructor(config: Config, signal: AbortSignal) {
    const {
      'store.url': endpoint,
      'aws.access.key.id': accessKeyId,
      'aws.secret.access.key': secretAccessKey,
    } = config;
    this.#config = config;
    this.#name = config['s3.bucket.name'];
    this.#signal = signal;
    this.#client = new S3Client({
      region: config['s3.region'],
      ...(endpoint ? { endpoint } : { followRegionRedirects: true }),
      ...(accessKeyId && secretAccessKey ? { credentials: { accessKeyId, secretAccessKey } } : {}),
      // Many compatible stores refuse the SDK's checksums. All know `Content-MD5`.
      ...(endpoint && { requestChecksumCalculation: 'WHEN_REQUIRED', responseChecksumValidation: 'WHEN_REQUIRED' }),
      forcePathStyle: config['s3.path.style.access.enabled'] ?? Boolean(endpoint),
      // The mode `auto`, which the environment could choose, asks the metadata service for the region.
      defaultsMode: 'standard',
      requestHandler: { connectionTimeout: s3SilenceMsMax, socketTimeout: s3SilenceMsMax },
    });
  }

  /** Returns false, and changes nothing, if the object exists. */
  async create(key: string, body: Uint8Array, type: string, metadata: Record<string, string>): Promise<boolean> {
    const command = new PutObjectCommand({
      Bucket: this.#name,
      Key: key,
      Body: body,
      ContentType: type,
      Metadata: metadata,
      ContentMD5: this.#config['store.url'] ? md5Of(body) : undefined,
      IfNoneMatch: '*',
      ACL: this.#config['s3.acl.canned'],
      ServerSideEncryption: this.#config['s3.ssea.name'],
      SSEKMSKeyId: this.#config['s3.sse.kms.key.id'] || undefined,
    });
    try {
      await this.#request((options) => this.#client.send(command, options));
      return true;
    } catch (error) {
      if (statusOf(error) === 412) return false;
      throw this.#explain(error, 'write to', 's3:PutObject');
    }
  }

  async metadataOf(key: string): Promise<Metadata> {
    const command = new HeadObjectCommand({ Bucket: this.#name, Key: key });
    try {
      return (await this.#request((options) => this.#client.send(command, options))).Metadata ?? {};
    } catch (error) {
      if (statusOf(error) === 404) throw new RetriableError(`The object ${key} was deleted during a write.`);
      throw this.#explain(error, 'read from', 's3:GetObject');
    }
  }

  /** Returns false if the store refuses. The sink itself deletes nothing. */
  delete(key: string): Promise<boolean> {
    const command = new DeleteObjectCommand({ Bucket: this.#name, Key: key });
    return this.#request((options) => this.#client.send(command, options)).then(
      () => true,
      () => false,
    );
  }

  /** One page of keys, in ascending order. */
  async list(prefix: string, after?: string): Promise<{ readonly keys: string[]; readonly hasMore: boolean }> {
    const command = new ListObjectsV2Command({
      Bucket: this.#name,
      Prefix: prefix,
      StartAfter: after,
      MaxKeys: s3ListKeysMax,
    });
    try {
      const { Contents = [], IsTruncated } = await this.#request((options) => this.#client.send(command, options));
      return { keys: Contents.flatMap(({ Key }) => Key ?? []), hasMore: IsTruncated === true };
    } catch (error) {
      throw this.#explain(error, 'list', 's3:ListBucket');
    }
  }

  /** Whether an error of these methods says that the keys lack a right. */
  isDenial(error: unknown): boolean {
    return isError(error) && statusOf(error.cause) === 403;
  }

  /** Also ends the requests in flight. */
  close(): void {
    this.#client.destroy();
  }

  #request<Result>(send: (options: { abortSignal: AbortSignal }) => Promise<Result>): Promise<Result> {
    this.#signal.throwIfAborted();
    return send({ abortSignal: this.#signal });
  }

  #explain(cause: unknown, action: string, right: string): Error {
    const status = statusOf(cause);
    const name = isError(cause) ? cause.name : '';
    const text = `Cannot ${action} the bucket ${this.#name}: ${messageOf(cause).replace(/\.$/, '') || name}.`;
    const refuse = (advice: string): Error => new ConnectConfigError(`${text} ${advice}`, { cause });
    if (name === 'CredentialsProviderError')
      return new Error(`${text} Set aws.access.key.id and its secret.`, { cause });
    const isPassing = ['RequestTimeout', 'ExpiredToken'].includes(name) || [408, 409, 429].includes(status ?? 0);
    if (status === undefined || isPassing || (status >= 500 && status !== 501))
      return new RetriableError(text, { cause });
    if (status === 404) return refuse('Create it, or correct s3.bucket.name.');
    if (status === 401 || status === 403) return refuse(`Check the keys, and that they have the right ${right}.`);
    return refuse('Check s3.region and store.url. The store must support conditional writes.');
  }
}

function statusOf(error: unknown): number | undefined {
  return (error as { $metadata?: { httpStatusCode?: number } } | undefined)?.$metadata?.httpStatusCode;
}
