/**
 * The JSON that the console reads from the Schema Registry, and the bodies of errors. `npm run fix` copies this file to the console, so
 * it must have no imports.
 */

export interface SchemaVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly guid: string;
  readonly schemaType: string;
  readonly references?:
    | readonly { readonly name: string; readonly subject: string; readonly version: number }[]
    | undefined;
  readonly metadata?: unknown;
  readonly schema: string;
  readonly deleted: boolean;
}

export interface CompatibilityVerdict {
  readonly is_compatible: boolean;
  /** Only with `verbose=true`. */
  readonly messages?: readonly string[] | undefined;
}

export interface RegistryConfigBody {
  readonly compatibilityLevel?: string | undefined;
  readonly compatibilityPolicy?: string | undefined;
  readonly normalize?: boolean | undefined;
  readonly validateNewSchemas?: boolean | undefined;
}

/** An error below `/api/`. */
export interface RestErrorBody {
  readonly error: string;
  readonly code: string;
}

/** An error on any other path. */
export interface RegistryErrorBody {
  readonly error_code: number;
  readonly message: string;
}

/** The first step of single sign-on. */
export interface SignInStart {
  /** The provider's page for this attempt. */
  readonly url: string;
  /** Where the provider sends the browser afterwards. */
  readonly consoleUrl: string;
  /** The secret of the attempt. Only the browser's tab keeps it. */
  readonly verifier: string;
}

/** What the console sends after its return from the provider. */
export interface SignInResponse {
  readonly verifier: string;
  /** The query that the provider has added to the console's address. */
  readonly query: string;
}
