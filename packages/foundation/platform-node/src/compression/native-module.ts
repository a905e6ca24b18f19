/**
 * Loads native modules when they are first needed. A node that never uses a codec needs neither time nor memory for it.
 */
import { createRequire } from 'node:module';
import { CompressionError, messageOf } from '@ottla/base';

const require = createRequire(import.meta.url);

/** A function that computes its value at the first call and keeps it. */
export function lazily<Value>(make: () => Value): () => Value {
  let made: { readonly value: Value } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}

const nativeModules = ['@node-rs/crc32', 'lz4-napi', 'snappy'] as const;

/** The native modules that are not installed. It loads none. */
export function missingNativeModules(): string[] {
  return nativeModules.filter((name) => {
    try {
      require.resolve(name);
      return false;
    } catch {
      return true;
    }
  });
}

/** Loads a native module. Throws a `CompressionError` (`unsupported`) if the module has no binary for this machine. */
export function requireNative(name: (typeof nativeModules)[number]): unknown {
  try {
    return require(name);
  } catch (thrown) {
    throw new CompressionError(
      'unsupported',
      `the module ${name} cannot be loaded on this machine (${messageOf(thrown)}); use another codec, or install the module where a bundled program finds it`,
      { cause: thrown },
    );
  }
}
