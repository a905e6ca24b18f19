/** Opens the object store that a URL names. */
import { fileURLToPath } from 'node:url';
import { type Crc32c, messageOf, type ObjectStore, ObjectStoreError, systemCodeOf } from '@ottla/base';
import { DirectoryStore } from './directory-store.ts';

export interface StoreOptions {
  /** `file:///directory`, or `s3://bucket/prefix` with the optional parameters `region` and `endpoint`. */
  readonly url: string;
  /** Empty: the AWS SDK looks for keys in its usual places. */
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly crc32c: Crc32c;
}

const forms =
  'write file:///directory, s3://bucket/prefix?region=NAME or s3://bucket/prefix?endpoint=https://host:port';

/** Sends no request. Throws an `ObjectStoreError` if the options are invalid. */
export async function openObjectStore(options: StoreOptions): Promise<ObjectStore> {
  // The messages leave the URL out, because a mistaken one may contain a key.
  const url = URL.canParse(options.url) ? new URL(options.url) : undefined;
  if (url?.protocol === 'file:' && url.host === '' && url.search + url.hash === '' && /^file:\//i.test(options.url))
    return new DirectoryStore(fileURLToPath(url));
  if (url === undefined ? /^[./~]/.test(options.url) : url.protocol === 'file:')
    throw invalid(
      'the URL of the bucket has a wrong form; write file:// and an absolute path, with %23 for # and %3F for ?',
    );
  if (url?.protocol !== 's3:' || url.hostname === '' || url.port + url.hash !== '')
    throw invalid(`the URL of the bucket has a wrong form; ${forms}`);
  if (url.username !== '') throw invalid('the URL of the bucket must contain no keys, because it appears in logs');
  const { region, endpoint, ...others } = Object.fromEntries(url.searchParams);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw invalid(`the URL of the bucket has the unknown parameter ${unknown}; ${forms}`);
  if (endpoint !== undefined && !(/^https?:\/\/[^@]+$/.test(endpoint) && URL.canParse(endpoint)))
    throw invalid('the endpoint of the bucket must have the form https://host:port or http://host:port');
  if (!/^[\w./=-]*$/.test(url.pathname))
    throw invalid('the prefix in the URL of the bucket may have only letters, digits and the characters . - _ = /');
  if ((options.accessKeyId === '') !== (options.secretAccessKey === ''))
    throw invalid('set both remote.storage.access.key.id and remote.storage.secret.access.key, or none of them');
  const { S3Store } = await import('./s3-store.ts').catch((error: unknown) => {
    if (!systemCodeOf(error).endsWith('MODULE_NOT_FOUND')) throw error;
    throw invalid(`an s3:// URL needs one more package; run "npm install @aws-sdk/client-s3" (${messageOf(error)})`);
  });
  const folders = url.pathname.split('/').filter((folder) => folder !== '');
  const prefix = folders.map((folder) => `${folder}/`).join('');
  return new S3Store({ ...options, bucket: url.hostname, prefix, region, endpoint });
}

function invalid(message: string): ObjectStoreError {
  return new ObjectStoreError('refused', message);
}
