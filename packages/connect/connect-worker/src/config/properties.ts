/** Java's `.properties` format. */

const escapes: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

/** Spaces at the end of a value are dropped, as Kafka's configs do. */
export function parseProperties(text: string): Record<string, string> {
  const entries: [string, string][] = [];
  let line = '';
  for (const part of [...text.split(/\r\n|\r|\n/), '']) {
    const trimmed = part.trimStart();
    if (line === '' && /^([#!]|$)/.test(trimmed)) continue;
    line += trimmed;
    if (line.replaceAll('\\\\', '').endsWith('\\')) {
      line = line.slice(0, -1);
      continue;
    }
    const [, key = '', value = ''] = /^((?:\\.|[^\\=:\s])*)\s*[=:]?\s*(.*)$/s.exec(line) ?? [];
    entries.push([unescaped(key), unescaped(value.trimEnd())]);
    line = '';
  }
  return Object.fromEntries(entries);
}

function unescaped(text: string): string {
  return text.replace(/\\(u[\da-fA-F]{4}|.?)/gs, (_whole, code: string) =>
    code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? (code || ' ')),
  );
}
