/** Reads the format of Java's properties, in which Kafka's `server.properties` is written. Pure. */

/** Whether a file has this format: by its name, or because its first setting is written as `name=value`. */
export function isProperties(path: string, text: string): boolean {
  return /\.properties$/i.test(path) || /^[\w.-]+\s*=/.test(logicalLines(text)[0] ?? '');
}

/** The values by name. As in Java, the last line of a name counts. */
export function parseProperties(text: string): ReadonlyMap<string, string> {
  return new Map(
    logicalLines(text).map((line) => {
      const [head = '', name = ''] = /^([^\s=:]*)\s*[=:]?/.exec(line) ?? [];
      return [name, unescaped(line.slice(head.length).trim())];
    }),
  );
}

/** The lines without comments and empty ones. A line that ends with a backslash continues in the next one. */
function logicalLines(text: string): readonly string[] {
  const lines: string[] = [];
  let begun = '';
  for (const written of [...text.split(/\r\n|\r|\n/), '']) {
    const line = written.trim();
    if (begun === '' && /^([#!]|$)/.test(line)) continue;
    const continues = line.replaceAll('\\\\', '').endsWith('\\');
    if (!continues) lines.push(begun + line);
    begun = continues ? begun + line.slice(0, -1) : '';
  }
  return lines;
}

/** Unlike in Java, a backslash before a letter stays: `C:\data\new` is a path, and no setting contains a line break. */
function unescaped(value: string): string {
  return value.replace(/\\(?:u([\da-fA-F]{4})|([\\=:#! ]))/g, (_, hex: string | undefined, char: string) =>
    hex === undefined ? char : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
