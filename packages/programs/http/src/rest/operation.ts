/** An operation of the REST API is declared once. Its route, the check of its input and its OpenAPI entry follow from that. */
import type { Context } from 'hono';
import type { HttpEnv } from '../context.ts';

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

export interface Operation<Input = never> {
  readonly id: string;
  readonly method: 'get' | 'post' | 'put' | 'patch' | 'delete';
  /** With parameters in braces. */
  readonly path: string;
  readonly summary: string;
  readonly query?: Readonly<Record<string, Shape>>;
  readonly body?: Shape;
  /** Undefined: the status is 204. */
  readonly answer?: Shape;
  /** Default: 200. */
  readonly status?: 201;
  /** The answer is a stream of server-sent events, whose data has the shape `answer`. */
  readonly isStream?: boolean;
  /** Resolves with the answer, or with its `jsonBytes`. */
  run(call: Call<Input>): Promise<unknown>;
}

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

export const partitionNumber: Shape = integer('The number of a partition.', 0, 2 ** 31 - 1);
