/** The handlers of `all.ts` as the dispatcher and ApiVersions need them. */
import * as all from './all.ts';
import type { ApiHandler, ServedApi } from './handler.ts';

const handlers: readonly ApiHandler[] = Object.values(all)
  .flat()
  .sort((one, other) => one.key - other.key);

export const handlersByKey: ReadonlyMap<number, ApiHandler> = new Map(
  handlers.map((handler) => [handler.key, handler]),
);

export const servedApis: readonly ServedApi[] = Object.freeze(
  handlers.map(({ key, advertisedFrom, maxVersion }) => ({
    apiKey: key,
    minVersion: advertisedFrom,
    maxVersion,
  })),
);
