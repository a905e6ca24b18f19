/**
 * The paths of the programs that a node starts. They are next to this module in the sources, in the compiled package and in the
 * bundled program (`scripts/build.mjs`).
 */
const isSource = import.meta.url.endsWith('.ts');

/** The program of the worker threads. */
export const workerEntry: URL = new URL(isSource ? './worker-main.ts' : './worker-main.js', import.meta.url);

/** The program of the process of the HTTP routes. */
export const httpEntry: URL = new URL(isSource ? './http-main.ts' : './http-main.js', import.meta.url);
