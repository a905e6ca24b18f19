/** SaslAuthenticate (36), versions 0 to 2: one message of a login. */
import { saslAuthenticateApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const saslAuthenticateHandler: ApiHandler = defineHandler(saslAuthenticateApi, {
  versions: [0, 2],
  exclusive: true,
  async respond(call, request) {
    const { outcome, reply, lifetimeMs } = await call.login.authenticate(request.authBytes);
    return {
      ...errorFields(outcome),
      authBytes: Buffer.from(reply),
      sessionLifetimeMs: lifetimeMs,
    };
  },
});
