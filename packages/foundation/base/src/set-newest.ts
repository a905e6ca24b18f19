/** Makes an entry the newest of a bounded map. A full map forgets its oldest entry, so that dead entries never keep out a live one. */
export function setNewest<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > sizeMax) map.delete(map.keys().next().value as Key);
}
