/**
 * `npx tsx bench/report/render.ts`: generates the pages from `bench/figures`. With `--check` it writes nothing, and fails
 * if a page differs.
 */
import { changedPages, writeDocuments } from './documents.ts';

if (process.argv.includes('--check')) {
  const changed = changedPages();
  for (const file of changed) console.error(`${file} is not current: run npm run fix`);
  process.exitCode = changed.length === 0 ? 0 : 1;
} else for (const file of writeDocuments()) console.log(file);
