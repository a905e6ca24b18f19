/**
 * The base class of operational errors: a literal code, a sentence (what happened, to what, what to do), and the cause.
 */
export abstract class OttlaError<Code extends string = string> extends Error {
  readonly code: Code;

  constructor(code: Code, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
    this.name = new.target.name;
  }
}

/**
 * Whether a value is an error, also of another realm. Jest runs code in a realm of its own, where the errors of Node's modules are no
 * instances of `Error`.
 */
export function isError(thrown: unknown): thrown is Error {
  return thrown instanceof Error || Object.prototype.toString.call(thrown) === '[object Error]';
}

/** The message of any thrown value. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}
