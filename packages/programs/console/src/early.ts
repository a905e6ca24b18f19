/** A script of its own that starts the first requests. So the node lists its topics while the browser loads the console. */
import { loginPath, request, topicsPath } from './request.ts';

const targets = [loginPath, ...(location.hash === '#/topics' ? [topicsPath(false)] : [])];
window.earlyResponses = new Map(targets.map((target) => [target, request('GET', target).catch(() => undefined)]));
