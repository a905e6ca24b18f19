/** The site shows the pages as they are written for GitHub. `npm run docs` builds it, after `api.mjs` has written the API reference. */
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { asOnGitHub, sitePathOf } from './markdown.mjs';
import { repositoryOf } from './repository.mjs';
import { apiPages, apiSidebars, manualSidebar } from './sidebar.mjs';

const repository = repositoryOf(process.env);
if (repository === undefined)
  console.warn('The remote "origin" has no web address, so links to files outside docs/ are shown as plain text.');

export default defineConfig({
  title: 'Ottla',
  description: 'A Kafka-compatible event log and job queue, written in TypeScript',
  // GitHub Pages serves a project below its name.
  base: `${process.env.SITE_BASE ?? ''}/`.replace(/\/+$/, '/'),
  rewrites: sitePathOf,
  ignoreDeadLinks: 'localhostLinks',
  cacheDir: 'node_modules/.cache/vitepress',
  // Otherwise each page would contain the sidebars.
  metaChunk: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    anchor: { slugify: (title) => slug(title) },
    // It would take `{ key }` at the end of a line for attributes.
    attrs: { disable: true },
    config: (parser) => parser.use(asOnGitHub, { repository, apiPages }),
  },
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    nav: [
      { text: 'Guides', link: '/guides/quick-start', activeMatch: '^/guides/' },
      { text: 'Operations', link: '/operations/deploy', activeMatch: '^/operations/' },
      { text: 'Reference', link: '/reference/cli', activeMatch: '^/reference/' },
      { text: 'API', link: '/api/ottla/', activeMatch: '^/api/' },
      ...(repository === undefined ? [] : [{ text: 'Source', link: repository.url }]),
    ],
    sidebar: { '/': manualSidebar, ...apiSidebars },
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        _render: (text, env, parser) => parser.render(searchedTextOf(env.relativePath, text), env),
        // A reader who searches for a task should find its guide before the many members of the API that share a word with it.
        miniSearch: { searchOptions: { boostDocument: (id) => (/\/(guides|operations)\//.test(id) ? 3 : 1) } },
      },
    },
  },
});

/** In the API, the lists of names only repeat other pages, and a heading such as "Returns" is no result of its own. */
function searchedTextOf(page, text) {
  if (!page.startsWith('api/')) return text;
  return page.endsWith('README.md') ? '' : text.replace(/^#{4,} .*$/gm, '');
}
