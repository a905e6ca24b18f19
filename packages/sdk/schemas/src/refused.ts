/** Stands for a value that was invalid at its call. The serializer throws the error after its load, even if the value has changed by then. */
export class Refused {
  readonly error: unknown;

  constructor(error: unknown) {
    this.error = error;
  }
}

export function copyOrRefusal(copy: () => unknown): unknown {
  try {
    return copy();
  } catch (error) {
    return new Refused(error);
  }
}
