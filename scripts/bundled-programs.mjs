/**
 * A setup file of the tests, after a whole build: nodes start their worker threads and the process of their HTTP routes from `dist/`,
 * as those of the installed package do. Each of them would otherwise load hundreds of compiled modules.
 */
import { httpEntry, workerEntry } from '../packages/programs/node/src/worker-entry.ts';

workerEntry.href = new URL('../dist/worker-main.js', import.meta.url).href;
httpEntry.href = new URL('../dist/http-main.js', import.meta.url).href;
