/** The result of `compute`, or undefined if it throws. */
export function attempt<Result>(compute: () => Result): Result | undefined {
  try {
    return compute();
  } catch {
    // The caller falls back to another engine or representation, or reports the failure itself.
    return undefined;
  }
}
