/** The types of `/api/v1` for a client. The server's index would bring Node's globals into the console, so they have an entry of their own. */
import type { RestTypes } from '@ottla/http/rest-types';

type ClientTypes = RestTypes<undefined, never>;

/** The body of an operation, or its query if it has no body. */
export type RestInput<Id extends keyof ClientTypes> = ClientTypes[Id]['input'];

/** The JSON that an operation returns. For a stream, it is the data of one event. */
export type RestResponse<Id extends keyof ClientTypes> = ClientTypes[Id]['response'];
