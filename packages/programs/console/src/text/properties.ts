import { shortRetentionWarning } from '../generated/short-retention.ts';

/** Reads lines of `name=value`. Throws for any other line that is neither empty nor a comment. */
export function propertiesOf(text: string): Record<string, string> {
  const lines = text.split('\n').map((line) => line.trim());
  const pairs = lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const at = line.indexOf('=');
      if (at < 1) throw new Error(`The line "${line}" is not name=value.`);
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()] as const;
    });
  return Object.fromEntries(pairs);
}

/** Throws if a retention lacks its unit. The form then shows what to write instead. */
export function refuseShortRetention(configs: Readonly<Record<string, string | null>>): void {
  for (const [name, value] of Object.entries(configs)) {
    const warning = shortRetentionWarning(name, value ?? '');
    if (warning !== undefined) throw new Error(warning);
  }
}
