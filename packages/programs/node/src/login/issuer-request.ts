/** The one HTTP client for all requests to an issuer: with its CA, bounded in time and size, and without redirects. */
import { once } from 'node:events';
import { type IncomingMessage, request as requestPlain } from 'node:http';
import { request as requestSecure } from 'node:https';
import { messageOf, systemCodeOf } from '@ottla/base';
import type { TokenSettings } from '@ottla/broker';
import { materialOf, readPem, type TlsMaterial } from '@ottla/platform-node';
import { tokenKeysBytesMax, tokenKeysTimeoutMs } from '../limits.ts';

const truststoreSetting = 'sasl.oauthbearer.jwks.truststore.location';

interface IssuerRequest {
  readonly method?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

export async function requestIssuer(
  settings: TokenSettings,
  url: URL,
  { method = 'GET', headers, body }: IssuerRequest,
): Promise<{ readonly status: number; readonly type: string; readonly body: Uint8Array }> {
  const signal = AbortSignal.timeout(tokenKeysTimeoutMs);
  const options = { method, signal, headers: { ...headers, 'user-agent': 'ottla' }, ...trustOf(settings) };
  const request = (url.protocol === 'https:' ? requestSecure : requestPlain)(url, options);
  request.on('error', () => undefined).end(body);
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > tokenKeysBytesMax) throw new Error(`the response has more than ${tokenKeysBytesMax} bytes`);
      chunks.push(chunk);
    }
    return {
      status: response.statusCode ?? 0,
      type: response.headers['content-type'] ?? '',
      body: Buffer.concat(chunks),
    };
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new Error(`no complete response within ${tokenKeysTimeoutMs} ms${proxyAdvice()}`, { cause: error });
  } finally {
    request.destroy();
  }
}

/** The file is read for each request, so it can be replaced. */
export function trustOf({ keysTruststore }: TokenSettings): TlsMaterial['options'] {
  return keysTruststore === '' ? {} : materialOf({ authorities: readPem(truststoreSetting, keysTruststore) }).options;
}

/** Why a request has failed, for the log. */
export function reasonOf(error: unknown): string {
  const isUntrusted = /UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED/.test(systemCodeOf(error));
  const advice = isUntrusted ? `; put the CA of the issuer into ${truststoreSetting}` : '';
  const isUnreachable = /^E(NOTFOUND|AI_AGAIN|CONN|TIMEDOUT|\w+UNREACH)/.test(systemCodeOf(error));
  return (messageOf(error) || systemCodeOf(error)) + (isUnreachable ? proxyAdvice() : advice);
}

/** Unlike curl, Node.js ignores the proxy in the environment unless it is told to use it. */
function proxyAdvice(): string {
  const { env } = process;
  if (!(env['HTTPS_PROXY'] || env['https_proxy'])) return '';
  return env['NODE_USE_ENV_PROXY'] === '1' ? '' : '; to use HTTPS_PROXY, set NODE_USE_ENV_PROXY=1';
}
