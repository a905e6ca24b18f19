/** An HTTP probe of a kubelet. */
import http from 'node:http';
import https from 'node:https';
import type { Probe } from './objects.ts';

/** Whether the request is answered in time with a status from 200 to 399. Like a kubelet, it checks no certificate. */
export function succeeds({ httpGet, timeoutSeconds }: Probe, host: string, port: number): Promise<boolean> {
  const signal = AbortSignal.timeout(timeoutSeconds * 1000);
  const options = { host, port, path: httpGet.path, signal, agent: false, rejectUnauthorized: false };
  return new Promise((resolve) => {
    const request = (httpGet.scheme === 'HTTPS' ? https : http).get(options, (response) => {
      const { statusCode = 0 } = response.resume();
      resolve(statusCode >= 200 && statusCode < 400);
    });
    request.on('error', () => resolve(false));
  });
}
