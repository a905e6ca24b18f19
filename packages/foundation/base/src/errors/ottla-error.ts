/**
 * An error that `instanceof` recognizes also if it comes from another copy of this code. Next.js bundles a page and a route separately,
 * so each has its own classes, and its minifier renames them. Therefore a class is identified by its own field `ottlaName`.
 * A subclass without that field, such as one of an application, is compared as usual.
 */
export abstract class PortableError extends Error {
  /** The name of the class in the source. */
  declare static readonly ottlaName: string;

  constructor(message?: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.name = ownNameOf(new.target) ?? new.target.name;
  }

  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: it is the subclass on the right of instanceof
    return isInstanceInAnyCopy(this, value);
  }
}

function isInstanceInAnyCopy(type: object, value: unknown): boolean {
  if (Function.prototype[Symbol.hasInstance].call(type, value)) return true;
  const name = ownNameOf(type);
  if (name === undefined || typeof value !== 'object' || value === null) return false;
  let other: unknown = value.constructor;
  for (; typeof other === 'function'; other = Object.getPrototypeOf(other)) if (ownNameOf(other) === name) return true;
  return false;
}

function ownNameOf(type: object): string | undefined {
  return Object.hasOwn(type, 'ottlaName') ? (type as typeof PortableError).ottlaName : undefined;
}

/**
 * The base class of operational errors: a literal code, a sentence (what happened, to what, what to do), and the cause.
 */
export abstract class OttlaError<Code extends string = string> extends PortableError {
  static override readonly ottlaName: string = 'OttlaError';
  readonly code: Code;

  constructor(code: Code, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/**
 * Whether a value is an error, also of another realm. Jest runs code in a realm of its own, where the errors of Node's modules are no
 * instances of `Error`.
 */
export function isError(thrown: unknown): thrown is Error {
  return thrown instanceof Error || Error.isError(thrown);
}

/** The message of any thrown value. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}
