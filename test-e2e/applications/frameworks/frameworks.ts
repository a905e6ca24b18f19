/** The project of each framework: its recipe from the guide, the files that every such project has, and its commands. */
import { readFileSync } from 'node:fs';
import { root } from '../../support/processes.ts';
import type { packages } from './packages.ts';

type Files = Readonly<Record<string, string>>;

export interface Framework {
  readonly name: string;
  readonly folder: keyof typeof packages;
  readonly files: Files;
  /** The folder of `tasks.ts`. */
  readonly lib: string;
  /** Arguments of `node`. Each server reads `PORT`. */
  readonly commands: Readonly<Record<'develop' | 'build' | 'serve', (port: number) => readonly string[]>>;
  /** The build's folder of style sheets, if the project has Tailwind. */
  readonly styles?: string;
  /** The build's copy of the package, if it traces files. It then runs without the project's `node_modules`. */
  readonly traced?: string;
  /** A file whose edit restarts the development server, if an edit of a handler does nothing. */
  readonly restartFile?: string;
  /** An edit in development replaces the workers, and the node goes on. */
  readonly keepsNode?: boolean;
  /** The exit code and the signal after SIGTERM. */
  readonly exit: readonly [number | null, string | null];
}

/** The blocks of the guide whose files are in this folder of the examples, by their paths in the project. */
function recipe(folder: string, into = ''): Files {
  const page = readFileSync(`${root}docs/guides/embedding-frameworks.md`, 'utf8');
  const blocks = page.matchAll(new RegExp(`^\`\`\`ts examples/frameworks/${folder}/(\\S+)\\n(.*?)^\`\`\`$`, 'gms'));
  return Object.fromEntries([...blocks].map(([, path = '', code = '']) => [into + path, code]));
}

function ownCode(lib: string): Files {
  const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
  return { [`${lib}/tasks.ts`]: read('tasks.ts'), [`${lib}/probe.ts`]: read('probe.ts') };
}

const sharedFiles = (lib: string): Files => ({ ...recipe('lib', `${lib}/`), ...ownCode(lib) });

const tailwind = "@import 'tailwindcss';";

const nextjs: Framework = {
  name: 'Next.js',
  folder: 'nextjs',
  lib: 'lib',
  files: {
    ...recipe('nextjs'),
    ...sharedFiles('lib'),
    'tsconfig.json': readFileSync(`${root}examples/nextjs/tsconfig.json`, 'utf8').replace(
      '"strict"',
      '"paths": { "@/*": ["./*"] }, "strict"',
    ),
    'postcss.config.mjs': "export default { plugins: { '@tailwindcss/postcss': {} } };",
    'lib/auth.ts': "export const isAdmin = (request: Request) => request.headers.get('cookie') === 'session=admin';",
    'app/style.css': tailwind,
    'app/layout.tsx': `import './style.css';
      export default function Layout({ children }: { children: React.ReactNode }) { return <html><body>{children}</body></html>; }`,
    'app/page.tsx': 'export default function Page() { return <h1 className="underline">Shop</h1>; }',
    'app/probe/route.ts': `import { getOttla } from '@/lib/ottla';
      import { probe } from '@/lib/probe';
      export const PUT = async (request: Request) => new Response(await probe((await getOttla()).client, await request.text()));`,
  },
  commands: {
    develop: () => ['node_modules/next/dist/bin/next', 'dev', '--hostname', '127.0.0.1'],
    build: () => ['node_modules/next/dist/bin/next', 'build'],
    serve: () => ['.next/standalone/server.js'],
  },
  styles: '.next/static',
  traced: '.next/standalone/node_modules/ottla',
  restartFile: 'next.config.ts',
  exit: [143, null],
};

const nuxt: Framework = {
  name: 'Nuxt',
  folder: 'nuxt',
  lib: 'server/lib',
  files: {
    ...recipe('nuxt'),
    ...sharedFiles('server/lib'),
    'nuxt.config.ts': `import tailwind from '@tailwindcss/vite';
      export default defineNuxtConfig({
        compatibilityDate: '2026-01-01', telemetry: false, devtools: { enabled: false }, css: ['~/style.css'], vite: { plugins: [tailwind()] },
      });`,
    'app/style.css': tailwind,
    'app/app.vue': '<template><h1 class="underline">Shop</h1></template>',
    'server/routes/probe.put.ts': `import { getOttla } from '../lib/ottla';
      import { probe } from '../lib/probe';
      export default defineEventHandler(async (event) => probe((await getOttla()).client, (await readRawBody(event)) ?? ''));`,
  },
  commands: {
    develop: () => ['node_modules/nuxt/bin/nuxt.mjs', 'dev', '--host', '127.0.0.1'],
    build: () => ['node_modules/nuxt/bin/nuxt.mjs', 'build'],
    serve: () => ['.output/server/index.mjs'],
  },
  styles: '.output/public',
  traced: '.output/server/node_modules/ottla',
  exit: [0, null],
};

const sveltekit: Framework = {
  name: 'SvelteKit',
  folder: 'sveltekit',
  lib: 'src/lib/server',
  files: {
    ...recipe('sveltekit'),
    ...sharedFiles('src/lib/server'),
    'vite.config.js': `import adapter from '@sveltejs/adapter-node';
      import { sveltekit } from '@sveltejs/kit/vite';
      import tailwind from '@tailwindcss/vite';
      export default { plugins: [tailwind(), sveltekit({ adapter: adapter() })] };`,
    'src/app.html': '<html><head>%sveltekit.head%</head><body><div>%sveltekit.body%</div></body></html>',
    'src/style.css': tailwind,
    'src/routes/+page.svelte': `<script>import '../style.css';</script><h1 class="underline">Shop</h1>`,
    'src/routes/probe/+server.ts': `import { getOttla } from '../../lib/server/ottla';
      import { probe } from '../../lib/server/probe';
      export const PUT = async ({ request }) => new Response(await probe((await getOttla()).client, await request.text()));`,
  },
  commands: {
    develop: (port) => ['node_modules/vite/bin/vite.js', 'dev', '--host', '127.0.0.1', '--port', String(port)],
    build: () => ['node_modules/vite/bin/vite.js', 'build'],
    serve: () => ['build/index.js'],
  },
  styles: 'build/client',
  keepsNode: true,
  exit: [0, null],
};

const compilerOptions = {
  module: 'nodenext',
  target: 'ES2023',
  lib: ['esnext'],
  types: ['node'],
  strict: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  skipLibCheck: true,
  rootDir: 'src',
  outDir: 'dist',
};

const nestjs: Framework = {
  name: 'NestJS',
  folder: 'nestjs',
  lib: 'src',
  files: {
    ...recipe('nestjs'),
    ...ownCode('src'),
    'nest-cli.json': JSON.stringify({ sourceRoot: 'src', compilerOptions: { deleteOutDir: true } }),
    'tsconfig.json': JSON.stringify({ compilerOptions, include: ['src'] }),
    'src/main.ts': `import type { IncomingMessage, ServerResponse } from 'node:http';
      import { text } from 'node:stream/consumers';
      import { NestFactory } from '@nestjs/core';
      import { Client } from 'ottla';
      import { AppModule } from './app.module.js';
      import { probe } from './probe.js';
      const app = await NestFactory.create(AppModule);
      app.enableShutdownHooks();
      app.use(async (request: IncomingMessage, response: ServerResponse) =>
        response.end(request.url === '/probe' ? await probe(app.get(Client), await text(request)) : 'Shop'));
      await app.listen(Number(process.env.PORT), '127.0.0.1');`,
  },
  commands: {
    develop: () => ['node_modules/@nestjs/cli/bin/nest.js', 'start', '--watch'],
    build: () => ['node_modules/@nestjs/cli/bin/nest.js', 'build'],
    serve: () => ['dist/main.js'],
  },
  exit: [null, 'SIGTERM'],
};

export const frameworks: readonly Framework[] = [nextjs, nuxt, sveltekit, nestjs];
