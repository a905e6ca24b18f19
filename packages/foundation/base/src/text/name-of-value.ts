/** The name of a value in an enumeration; undefined if it has none. */
export function nameOfValue<Name extends string>(
  table: Readonly<Record<Name, number>>,
  value: number,
): Name | undefined {
  return (Object.keys(table) as Name[]).find((name) => table[name] === value);
}
