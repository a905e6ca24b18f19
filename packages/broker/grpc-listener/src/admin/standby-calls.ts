/** The `Standby` service, with which operators pair two clusters (sites) as primary and standby, and switch between them. */
import { type RpcCallInfo, RpcError, type RpcMethod, type RpcRegistration, serve } from '@ottla/base';
import { serveUnary, sitesService, standbyService } from '@ottla/rpc';
import type { BrokerServices } from '@ottla/services';
import { clientOf } from '../authenticated.ts';
import { replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const standbyCalls: Calls = unaryCalls(standbyService, {
  describeStandby: ({ services }, caller) => replyOf(services.standby.describe(caller)),
  pairSite: ({ services }, caller, request) => replyOf(services.standby.pair(caller, request)),
  changeSite: ({ services }, caller, request) => replyOf(services.standby.change(caller, request)),
});

/**
 * The `Sites` service, which the other cluster of the pair calls. It authenticates with the pair's shared secret, before any message is
 * read. A login would not do: a standby's users are overwritten by its primary's, and a changed password must not keep a replaced primary
 * writable.
 */
export function otherSiteRegistrations(
  { standby }: BrokerServices,
  onRefused: (call: RpcCallInfo) => void,
): RpcRegistration[] {
  return Object.values<RpcMethod<unknown, unknown>>(sitesService).map((method) =>
    serve(method, (stream, call) => {
      const handle = call.security && standby.admit(clientOf(call, call.security), method.path, call);
      if (handle !== undefined) {
        call.loggedIn?.();
        return serveUnary(method, (request) => handle(request, stream)).handler(stream, call);
      }
      onRefused(call);
      stream.pause();
      stream.abort(new RpcError('unauthenticated', 'it is stopping, or is not paired with this cluster'));
      return { message: ignore, drained: ignore, ended: ignore, failed: ignore };
    }),
  );
}

const ignore = (): void => undefined;
