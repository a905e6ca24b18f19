/** The HTTP client with which a link reads the registry of its source. `fetch` cannot be given a CA. */
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure } from 'node:https';
import type { HttpGet } from '@ottla/mirror';
import { sourceRegistryBytesMax, sourceRegistryMsMax } from '../limits.ts';

export const httpGet: HttpGet = async (url, { authorization, ca }) => {
  const signal = AbortSignal.timeout(sourceRegistryMsMax);
  const accept = 'application/vnd.schemaregistry.v1+json, application/json';
  const headers = authorization === undefined ? { accept } : { accept, authorization };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      (url.startsWith('https:') ? getSecure : getPlain)(url, { headers, signal, ca }, resolve).on('error', reject);
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > sourceRegistryBytesMax) throw new Error(`a response has more than ${sourceRegistryBytesMax} bytes`);
      chunks.push(chunk);
    }
    return {
      status: response.statusCode ?? 0,
      body: Buffer.concat(chunks).toString(),
      retryAfter: response.headers['retry-after'],
    };
  } catch (error) {
    if (signal.aborted) throw new Error(`no response within ${sourceRegistryMsMax} ms`, { cause: error });
    // A host with several addresses fails with an error that has no message of its own.
    throw (error as { readonly errors?: readonly unknown[] }).errors?.[0] ?? error;
  }
};
