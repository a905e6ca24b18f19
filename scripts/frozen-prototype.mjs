/**
 * A setup file of the tests: any write to the prototype of all objects, or any code that must overwrite its properties,
 * throws (FAULT-159).
 */
import assert from 'node:assert/strict';

// `Object.freeze` has the same result. But V8 then takes its slow path for each write past the end of an array or into a hole.
for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(Object.prototype)))
  Object.defineProperty(Object.prototype, name, { configurable: false, ...(property.writable && { writable: false }) });
Object.preventExtensions(Object.prototype);

assert(Object.isFrozen(Object.prototype), 'the prototype of all objects is frozen');
