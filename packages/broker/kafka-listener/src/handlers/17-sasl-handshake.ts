/** SaslHandshake (17), versions 0 to 1: selects the mechanism of a login. */
import {
  ApiKey,
  decodeSaslHandshakeRequest,
  encodeSaslHandshakeResponse,
  type SaslHandshakeRequest,
  type SaslHandshakeResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, sealed } from './handler.ts';

const handler: ApiHandler<SaslHandshakeRequest, SaslHandshakeResponse> = {
  key: ApiKey.SaslHandshake,
  minVersion: 0,
  maxVersion: 1,
  decode: decodeSaslHandshakeRequest,
  encode: encodeSaslHandshakeResponse,
  handle({ login, version }, request, answer) {
    answer({ errorCode: login.handshake(request.mechanism, version), mechanisms: login.mechanisms });
  },
};

/** SaslHandshake. */
export const saslHandshakeHandler: AnyApiHandler = sealed(handler);
