/** Bundles the web console with its libraries, and copies its compressed files to `dist/console`. An unchanged console is only copied. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { root } from './run.mjs';

const sources = join(root, 'packages/programs/console/src');
const site = join(root, 'packages/programs/console/dist/site');
const stamp = `${site}.sha256`;

export async function buildConsole(distribution) {
  const digest = digestOfInputs();
  const isCurrent = existsSync(site) && existsSync(stamp) && readFileSync(stamp, 'utf8') === digest;
  const target = join(distribution, 'console');
  if (isCurrent && existsSync(target)) return;
  if (!isCurrent) await bundle();
  rmSync(target, { recursive: true, force: true });
  cpSync(site, target, { recursive: true });
  writeFileSync(stamp, digest);
}

function digestOfInputs() {
  const own = readdirSync(sources, { recursive: true }).map((name) => join(sources, name));
  const libraries = ['react', 'react-dom', '@tanstack/react-query'].map((name) =>
    join(root, 'node_modules', name, 'package.json'),
  );
  const hash = createHash('sha256');
  for (const path of [...own.sort(), ...libraries, fileURLToPath(import.meta.url)])
    if (statSync(path).isFile()) hash.update(basename(path)).update(readFileSync(path));
  return hash.digest('hex');
}

async function bundle() {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: {
      app: join(sources, 'main.tsx'),
      early: join(sources, 'early.ts'),
      style: join(sources, 'styles/index.css'),
      icon: join(sources, 'icon.svg'),
    },
    entryNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    outdir: site,
    write: false,
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2023',
    define: { 'process.env.NODE_ENV': '"production"' },
    logLevel: 'error',
  });
  const files = new Map(outputFiles.map(({ path, contents }) => [basename(path), contents]));
  const hashed = (_, name) => `console/${[...files.keys()].find((file) => file.startsWith(`${name}-`))}`;
  files.set('index.html', readFileSync(join(sources, 'index.html'), 'utf8').replace(/console\/(\w+)\.\w+/g, hashed));
  rmSync(site, { recursive: true, force: true });
  mkdirSync(site, { recursive: true });
  for (const [name, contents] of files) writeFileSync(join(site, `${name}.gz`), gzipSync(contents, { level: 9 }));
}
