import { HttpError, refusalOf } from '@ottla/http-guards';
import { RegistryError } from '@ottla/registry';
import type { ContentfulStatusCode } from 'hono/utils/http-status';

/** The refusal for something that a route has thrown; undefined if it is a fault of the node. */
export function routeRefusalOf(error: unknown): HttpError | undefined {
  if (error instanceof RegistryError)
    return new HttpError(Math.floor(error.code / 100) as ContentfulStatusCode, error.message, {
      errorCode: error.code,
    });
  return refusalOf(error);
}
