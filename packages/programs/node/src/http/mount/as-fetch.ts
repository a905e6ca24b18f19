/** The mounted console for a `Request`. */
import { below, bodyIsGone, handleIfAdmitted, linkPrefixOf, outside } from './admission.ts';
import type { Mount } from './mount-point.ts';

export function serveAsFetch<AppRequest extends Request>(
  mount: Mount<AppRequest>,
  request: AppRequest,
): Promise<Response> {
  return handleIfAdmitted(mount, request, () => {
    const { pathname, search, host } = new URL(request.url);
    const url = below(mount.path ?? '', pathname + search);
    if (url === undefined) return outside(mount.path ?? '', pathname);
    if (request.bodyUsed) return bodyIsGone();
    const { method, body, signal } = request;
    // Next.js removes `Content-Encoding` from a response, so a browser would get compressed scripts as text.
    const headers = { host, ...Object.fromEntries(request.headers), 'accept-encoding': 'identity' };
    return { method, url, headers, body: body ?? [], linkPrefix: linkPrefixOf(pathname), signal };
  });
}
