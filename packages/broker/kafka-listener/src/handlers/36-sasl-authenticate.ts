/** SaslAuthenticate (36), versions 0 to 2: one message of a login. */
import {
  ApiKey,
  decodeSaslAuthenticateRequest,
  encodeSaslAuthenticateResponse,
  type SaslAuthenticateRequest,
  type SaslAuthenticateResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, messageOrNull, sealed } from './handler.ts';

const handler: ApiHandler<SaslAuthenticateRequest, SaslAuthenticateResponse> = {
  key: ApiKey.SaslAuthenticate,
  minVersion: 0,
  maxVersion: 2,
  exclusive: true,
  decode: decodeSaslAuthenticateRequest,
  encode: encodeSaslAuthenticateResponse,
  handle(call, request, answer) {
    const response = call.login.authenticate(request.authBytes).then(({ outcome, reply, lifetimeMs }) => ({
      errorCode: outcome.code,
      errorMessage: messageOrNull(outcome),
      authBytes: Buffer.from(reply),
      sessionLifetimeMs: lifetimeMs,
    }));
    answerLater(call, response, answer);
  },
};

/** SaslAuthenticate. */
export const saslAuthenticateHandler: AnyApiHandler = sealed(handler);
