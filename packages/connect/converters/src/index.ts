/** Converters, transforms and predicates of Connect. */
export {};
