/**
 * `npm run docs`: checks the links of all Markdown files, and builds the site in `docs/.vitepress/dist`. With `--links`, it only checks the
 * links. With `--serve`, it shows the pages while you edit them. The site has a lock file of its own, so that nobody else installs its tools.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { copyLlmsFiles } from './documents/llms.mjs';
import { npm, root, run } from './run.mjs';

const { values } = parseArgs({ options: { links: { type: 'boolean' }, serve: { type: 'boolean' } } });
// VitePress checks neither anchors nor files outside docs/.
const remark =
  'docs/node_modules/remark-cli/cli.js . --rc-path docs/package.json --ignore-path .gitignore --no-stdout --quiet --frail';
const vitepress = ['docs/node_modules/vitepress/bin/vitepress.js', values.serve ? 'dev' : 'build', 'docs'];
const steps = [
  ...(values.serve ? [] : [remark.split(' ')]),
  ...(values.links ? [] : [['docs/.vitepress/api.mjs'], vitepress]),
];

process.exitCode = await install();
for (const step of steps) process.exitCode ||= await run(process.execPath, step);
if (process.exitCode === 0 && !values.links && !values.serve) copyLlmsFiles(join(root, 'docs/.vitepress/dist'));

/** Returns an exit code. */
async function install() {
  const lock = readFileSync(join(root, 'docs/package-lock.json'), 'utf8');
  const marker = join(root, 'docs/node_modules/.installed-lock');
  if (existsSync(marker) && readFileSync(marker, 'utf8') === lock) return 0;
  const code = await run(npm(), ['ci', '--prefix', 'docs', '--ignore-scripts'], { quiet: true });
  if (code === 0) writeFileSync(marker, lock);
  return code;
}
