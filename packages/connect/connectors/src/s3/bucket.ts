/** The requests that the sink makes. Errors become retriable ones, or sentences about the setting to change. */
import type * as s3 from '@aws-sdk/client-s3';
import {
  isError,
  type S3Action,
  type S3Refusal,
  s3CredentialsErrorOf,
  s3FailureOf,
  s3PageOf,
  s3Permissions,
  s3StatusOf,
} from '@ottla/base';
import { ConnectConfigError, RetriableError } from '@ottla/connect';
import { s3ListKeysMax, s3SilenceMsMax } from '../limits.ts';
import { environment, md5Of } from '../main.ts';
import type { Config } from './settings.ts';

export type Metadata = Readonly<Record<string, string | undefined>>;

export class Bucket {
  readonly #sdk: typeof s3;
  readonly #client: s3.S3Client;
  readonly #config: Config;
  readonly #name: string;
  readonly #signal: AbortSignal;

  constructor(sdk: typeof s3, config: Config, signal: AbortSignal) {
    const {
      'store.url': endpoint,
      'aws.access.key.id': accessKeyId,
      'aws.secret.access.key': secretAccessKey,
    } = config;
    this.#config = config;
    this.#name = config['s3.bucket.name'];
    this.#signal = signal;
    this.#sdk = sdk;
    this.#client = new sdk.S3Client({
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

  /** Creates an object with a conditional write. Returns false, and changes nothing, if it exists. */
  async create(key: string, body: Uint8Array, type: string, metadata: Record<string, string>): Promise<boolean> {
    const command = new this.#sdk.PutObjectCommand({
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
      if (s3FailureOf(error).kind === 'objectExists') return false;
      throw this.#explain(error, 'write');
    }
  }

  async metadataOf(key: string): Promise<Metadata> {
    const command = new this.#sdk.HeadObjectCommand({ Bucket: this.#name, Key: key });
    try {
      return (await this.#request((options) => this.#client.send(command, options))).Metadata ?? {};
    } catch (error) {
      const status = s3StatusOf(error);
      if (status === 404) throw new RetriableError(`The object ${key} was deleted during a write.`);
      // A response to HEAD has no body that could say `ExpiredToken`. The repetition begins with a listing, whose response has one.
      if (status === 400) throw new RetriableError(`The store has rejected a request for ${key}.`, { cause: error });
      throw this.#explain(error, 'read');
    }
  }

  /** Deletes the test object of a check; the sink itself deletes nothing. Returns false if that fails. */
  delete(key: string): Promise<boolean> {
    const command = new this.#sdk.DeleteObjectCommand({ Bucket: this.#name, Key: key });
    return this.#request((options) => this.#client.send(command, options)).then(
      () => true,
      () => false,
    );
  }

  /** One page of keys, in ascending order. It is empty only at the end of the listing. */
  async list(prefix: string, after?: string): Promise<{ readonly keys: string[]; readonly hasMore: boolean }> {
    const request = { Bucket: this.#name, Prefix: prefix, StartAfter: after, MaxKeys: s3ListKeysMax };
    try {
      for (let ContinuationToken: string | undefined; ;) {
        const command = new this.#sdk.ListObjectsV2Command({ ...request, ContinuationToken });
        const response = await this.#request((options) => this.#client.send(command, options));
        const { objects, hasMore, repeatWith } = s3PageOf(response, ContinuationToken);
        if (repeatWith === undefined) return { keys: objects.map(({ key }) => key), hasMore };
        ContinuationToken = repeatWith;
      }
    } catch (error) {
      throw this.#explain(error, 'list');
    }
  }

  /** Whether an error of these methods means that the keys lack a right. */
  isDenial(error: unknown): boolean {
    return error instanceof ConnectConfigError && s3StatusOf(error.cause) === 403;
  }

  /** Whether an error of these methods means that the store or the issuer of credentials needs time. */
  isBusy(error: unknown): boolean {
    return isError(error) && s3FailureOf(error.cause).kind === 'busy';
  }

  /** Also ends the requests in flight. */
  close(): void {
    this.#client.destroy();
  }

  async #request<Result>(send: (options: { abortSignal: AbortSignal }) => Promise<Result>): Promise<Result> {
    this.#signal.throwIfAborted();
    await this.#client.config.credentials().catch((error: unknown) => {
      throw s3CredentialsErrorOf(error, environment);
    });
    this.#signal.throwIfAborted();
    return send({ abortSignal: this.#signal });
  }

  #explain(cause: unknown, action: keyof typeof verbs): Error {
    const { kind, reason } = s3FailureOf(cause);
    const text = `Cannot ${verbs[action]} the bucket ${this.#name}: ${reason}.`;
    if (kind === 'busy' || kind === 'transient' || kind === 'noObject' || kind === 'objectExists')
      return new RetriableError(text, { cause });
    const message = `${text} ${adviceFor(action)[kind]}`;
    // An outage of the machine's metadata service looks like missing keys, so the task may start again.
    return kind === 'noCredentials' ? new Error(message, { cause }) : new ConnectConfigError(message, { cause });
  }
}

const verbs = { write: 'write to', read: 'read from', list: 'list' };

function adviceFor(action: S3Action): Record<S3Refusal, string> {
  return {
    noCredentials: 'Set aws.access.key.id and its secret.',
    roleRefused: "Check the worker's AWS_ROLE_ARN, and that the trust policy of this role allows its service account.",
    noRegion: 'Set s3.region.',
    unknownCa: "Start the worker with NODE_EXTRA_CA_CERTS, the path of the certificate of the store's CA.",
    wrongHostName: "Write store.url with a name from the store's certificate.",
    archived: 'Bring the object back from its archive class with "aws s3api restore-object".',
    kms: 'Check s3.sse.kms.key.id, and that the keys have the rights kms:GenerateDataKey and kms:Decrypt for it.',
    notImplemented: 'The store must support conditional writes.',
    noBucket: 'Create it, or correct s3.bucket.name.',
    denied: `Check the keys, and that they have the right ${s3Permissions[action]}.`,
    badRequest: 'Check s3.region and store.url. The store must support conditional writes.',
  };
}
