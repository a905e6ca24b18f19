import type { RegistryCode, RegistryRefusal } from '@ottla/metadata-core';

/** A refused request to the schema registry. `code` is the `error_code` of Confluent's API. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError';
  readonly code: RegistryCode;

  constructor(code: RegistryCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Throws the refusal, if there is one. */
export function throwIfRefused(refusal: RegistryRefusal | undefined): void {
  if (refusal !== undefined) throw errorOf(refusal);
}

export function errorOf({ code, message }: RegistryRefusal): RegistryError {
  return new RegistryError(code, message);
}
