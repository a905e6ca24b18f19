import { shortRetentionWarning } from '../generated/short-retention.ts';

/** Throws if a retention lacks its unit. The form then shows what to write instead. */
export function refuseShortRetention(configs: Readonly<Record<string, string | null>>): void {
  for (const [name, value] of Object.entries(configs)) {
    const warning = shortRetentionWarning(name, value ?? '');
    if (warning !== undefined) throw new Error(warning);
  }
}
