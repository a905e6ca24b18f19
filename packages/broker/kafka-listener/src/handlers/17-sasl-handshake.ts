/** SaslHandshake (17), versions 0 to 1: selects the mechanism of a login. */
import { saslHandshakeApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const saslHandshakeHandler: ApiHandler = defineHandler(saslHandshakeApi, {
  versions: [0, 1],
  respond: ({ login, version }, request) => ({
    errorCode: login.handshake(request.mechanism, version),
    mechanisms: login.mechanisms,
  }),
});
