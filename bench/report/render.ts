/**
 * `npx tsx bench/report/render.ts [FILE…]`: generates the pages and their pictures from `bench/figures` and from JSON
 * files of earlier runs. With `--check` it writes nothing, and fails if a page differs, for example because it lacks the
 * mark of figures that are older than their source.
 */
import { changedPages, readRun, writeDocuments } from './documents.ts';

const parameters = process.argv.slice(2);
if (parameters.includes('--check')) {
  const changed = changedPages();
  for (const file of changed) console.error(`${file} is not current: run npm run fix`);
  process.exitCode = changed.length === 0 ? 0 : 1;
} else for (const file of writeDocuments(parameters.map(readRun))) console.log(file);
