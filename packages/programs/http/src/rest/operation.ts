/**
 * An operation of the REST API is declared once. Its route, the check of its input, its OpenAPI entry and its row in the
 * reference of rights follow from that. `npm run fix` also turns its shapes into types, against which its `run` and the console are
 * compiled.
 */
import type { RequestRight } from '@ottla/admission';
import type { Context } from 'hono';
import type { HttpEnv } from '../context.ts';
import type { RestInput, RestTypes } from './generated/rest-types.ts';
import type { JsonBytes } from './json-text.ts';

type OperationId = keyof RestTypes;

/** A JSON Schema. */
export type Shape = Readonly<Record<string, unknown>>;

/** A request whose input has the declared shapes. */
export interface Call<Input> {
  readonly c: Context<HttpEnv>;
  /** A parameter of the path. */
  readonly param: (name: string) => string;
  /** The body, or the query if the operation has no body. */
  readonly input: Input;
  /** The text of the body. */
  readonly text: string;
}

/** Any operation. Its `id` selects the types of `run`. If the compiler rejects a new id, run `npm run fix`. */
export type Operation = { [Id in OperationId]: OperationWithId<Id> }[OperationId];

export interface OperationWithId<Id extends OperationId> {
  readonly id: Id;
  readonly method: 'get' | 'post' | 'put' | 'patch' | 'delete';
  /** With parameters in braces. */
  readonly path: string;
  /**
   * The caller needs all of them. The services check them, because `run` uses the SDKs as the caller. They are stated here for the
   * reference, and for a test that sends the request with and without them.
   */
  readonly rights: readonly RequestRight[];
  /** The request is never refused, but its response omits the resources without the rights. */
  readonly isListing?: true;
  readonly rightsNote?: string;
  /** Forms of the request that need other rights, by a phrase such as `of named topics`. They are no listings. */
  readonly variantRights?: Readonly<Record<string, readonly RequestRight[]>>;
  readonly summary: string;
  readonly query?: Readonly<Record<string, Shape>>;
  readonly body?: Shape;
  /** Undefined: the status is 204. */
  readonly response?: Shape;
  /** Default: 200. */
  readonly status?: 201;
  /** The response is a stream of server-sent events, whose data has the shape `response`. */
  readonly isStream?: boolean;
  /** Resolves with the response, or with its `jsonBytes`. */
  readonly run: (call: Call<RestInput<Id>>) => Promise<Result<RestTypes[Id]>>;
}

type Result<Types extends RestTypes[OperationId]> = Types extends { readonly isStream: true }
  ? Response
  : Types['response'] extends undefined
    ? unknown
    : Types['response'] | JsonBytes<Types['response']>;

const described = (shape: Shape, description?: string): Shape =>
  description === undefined ? shape : { ...shape, description };

export const text = (description?: string): Shape => described({ type: 'string' }, description);
export const flag = (description?: string): Shape => described({ type: 'boolean' }, description);
export const choice = (values: readonly string[], description?: string): Shape =>
  described({ type: 'string', enum: values }, description);
export const list = (items: Shape, description?: string): Shape => described({ type: 'array', items }, description);
export const integer = (description?: string, minimum = -1, maximum: number = Number.MAX_SAFE_INTEGER): Shape =>
  described({ type: 'integer', minimum, maximum }, description);

/** An object with exactly these members. A name that ends with `?` is optional. */
export function members(shapes: Readonly<Record<string, Shape>>): Shape {
  return {
    type: 'object',
    properties: Object.fromEntries(Object.entries(shapes).map(([name, shape]) => [name.replace('?', ''), shape])),
    required: Object.keys(shapes).filter((name) => !name.endsWith('?')),
    additionalProperties: false,
  };
}

/** A symbol, so that the OpenAPI document leaves it out. */
export const sdkTypeName: unique symbol = Symbol('sdkTypeName');

/** An object that is passed on as the admin SDK returns it. `name` is its exported type, which must hold only JSON values. */
export const sdkObject = (name: string, description?: string): Shape =>
  described({ type: 'object', [sdkTypeName]: name }, description);

export const partitionNumber: Shape = integer('The number of a partition.', 0, 2 ** 31 - 1);
