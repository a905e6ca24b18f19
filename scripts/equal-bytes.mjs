/** A setup file of the tests: equal byte arrays are recognised in one native call. Vitest makes several calls and a string for each byte. */
import { expect } from 'vitest';

// Setup files run before each test file, and the testers stay in the process.
const isAdded = Symbol.for('ottla.equalBytes');
if (!globalThis[isAdded]) expect.addEqualityTesters([equalBytes]);
globalThis[isAdded] = true;

/** Leaves all other cases to Vitest, such as a `Buffer` beside a `Uint8Array`. */
function equalBytes(one, other) {
  const areBytes = one instanceof Uint8Array && other instanceof Uint8Array && one.constructor === other.constructor;
  return areBytes && Buffer.compare(one, other) === 0 ? true : undefined;
}
