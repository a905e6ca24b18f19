/** Throws on a Node before 26, which would fail later at a missing method. npm only warns of `engines`. */
export function checkRuntime(): void {
  // This method is new in Node 26. The version itself says little under Bun.
  if (!('getOrInsert' in Map.prototype))
    throw new Error(`Ottla needs Node 26 or newer, and this is ${process.version}; install a newer Node`);
}
