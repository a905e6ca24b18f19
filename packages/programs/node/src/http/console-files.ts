/** Reads the files of the web console, which the build has compressed. */
import { readFile } from 'node:fs/promises';

/** Seen from the bundled program, from its CommonJS copy, and from this package in the workspace. */
const folders = ['./console/', '../console/', '../../../console/dist/site/'];

/** The bytes in gzip, or undefined if there is no such file. */
export async function consoleFile(name: string): Promise<Uint8Array | undefined> {
  if (!/^\w[\w-]*\.\w+$/.test(name)) return undefined;
  for (const folder of folders) {
    const bytes = await readFile(new URL(`${folder}${name}.gz`, import.meta.url)).catch(() => undefined);
    if (bytes !== undefined) return bytes;
  }
  return undefined;
}
