/** Opens the object store that a URL names. */
import { fileURLToPath } from 'node:url';
import { messageOf, type ObjectStore, ObjectStoreError, type ObjectStoreTools, systemCodeOf } from '@ottla/base';
import { DirectoryStore } from './directory-store.ts';
import type { S3Parameters } from './s3-store.ts';

export interface StoreOptions extends ObjectStoreTools {
  /** `file:///directory`, or `s3://bucket/prefix` with any of `parameterNames`. */
  readonly url: string;
  /** Empty: the AWS SDK takes keys from its default sources. */
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

const parameterNames = ['region', 'endpoint', 'ca-file', 'kms-key', 'conditional-writes'];

const forms =
  'write file:///directory, s3://bucket/prefix?region=NAME or s3://bucket/prefix?endpoint=https://host:port';

/** Sends no request. Throws an `ObjectStoreError` if the options are invalid. */
export async function openObjectStore(options: StoreOptions): Promise<ObjectStore> {
  // The messages leave the URL out, because a mistaken one may contain a key.
  const url = URL.canParse(options.url) ? new URL(options.url) : undefined;
  if (url?.protocol === 'file:' && url.host === '' && url.search + url.hash === '' && /^file:\//i.test(options.url))
    return new DirectoryStore(fileURLToPath(url), options);
  if (/^[a-z]:[\\/]/i.test(options.url))
    throw invalid('the URL of the bucket has a wrong form; write a directory of Windows as file:///C:/directory');
  if (url === undefined ? /^[./~]/.test(options.url) : url.protocol === 'file:')
    throw invalid(
      'the URL of the bucket has a wrong form; write file:// and an absolute path, with %23 for # and %3F for ?',
    );
  if (url?.protocol !== 's3:' || url.hostname === '' || url.port + url.hash !== '')
    throw invalid(`the URL of the bucket has a wrong form; ${forms}`);
  if (url.username !== '') throw invalid('the URL of the bucket must contain no keys, because it appears in logs');
  const parameters = await parametersOf(url, options);
  if (!/^[\w./=-]*$/.test(url.pathname))
    throw invalid('the prefix in the URL of the bucket may have only letters, digits and the characters . - _ = /');
  if ((options.accessKeyId === '') !== (options.secretAccessKey === ''))
    throw invalid('set both remote.storage.access.key.id and remote.storage.secret.access.key, or none of them');
  const { S3Store } = await import('./s3-store.ts').catch((error: unknown) => {
    if (!systemCodeOf(error).endsWith('MODULE_NOT_FOUND')) throw error;
    throw invalid(`an s3:// URL needs one more package (${messageOf(error)}); run npm install @aws-sdk/client-s3`);
  });
  const folders = url.pathname.split('/').filter((folder) => folder !== '');
  const prefix = folders.map((folder) => `${folder}/`).join('');
  return new S3Store({ ...options, ...parameters, bucket: url.hostname, prefix });
}

async function parametersOf({ searchParams }: URL, tools: ObjectStoreTools): Promise<S3Parameters> {
  for (const [name, value] of searchParams) {
    if (!parameterNames.includes(name))
      throw invalid(
        `the URL of the bucket has the unknown parameter ${name}; it may have ${parameterNames.join(', ')}`,
      );
    if (value === '') throw invalid(`the parameter ${name} in the URL of the bucket has no value`);
  }
  const {
    region,
    endpoint,
    'ca-file': caFile,
    'kms-key': kmsKey,
    'conditional-writes': conditional = 'true',
  } = Object.fromEntries(searchParams);
  if (endpoint !== undefined && !(/^https?:\/\/[^@]+$/.test(endpoint) && URL.canParse(endpoint)))
    throw invalid('the endpoint of the bucket must have the form https://host:port or http://host:port');
  if (conditional !== 'true' && conditional !== 'false')
    throw invalid('conditional-writes in the URL of the bucket must be true or false');
  if (caFile !== undefined && endpoint?.startsWith('http:') === true)
    throw invalid('the URL of the bucket has ca-file, but its endpoint has no TLS; write https://');
  const ca = caFile === undefined ? undefined : await readCertificates(caFile, tools);
  return { region, endpoint, ca, kmsKey, hasConditionalWrites: conditional === 'true' };
}

async function readCertificates(path: string, { readText }: ObjectStoreTools): Promise<string> {
  const text = await readText(path).catch((error: unknown) => {
    throw invalid(`the ca-file in the URL of the bucket cannot be read: ${messageOf(error)}`);
  });
  if (text.includes('-----BEGIN CERTIFICATE-----')) return text;
  throw invalid(`the ca-file ${path} in the URL of the bucket has no certificate in the format PEM`);
}

function invalid(message: string): ObjectStoreError {
  return new ObjectStoreError('refused', message);
}
