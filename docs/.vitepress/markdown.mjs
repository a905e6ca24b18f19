/** A plugin of markdown-it for the conventions of our pages: links between files, Mermaid blocks, and names of the API. */
import { posix } from 'node:path';

export function asOnGitHub(parser, { repository, apiPages }) {
  parser.core.ruler.push('ottla', ({ tokens, env, Token }) => {
    const page = env.relativePath ?? '';
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'fence') adaptBlock(token);
      // The search would find the declarations of snippets.
      else if (token.type === 'html_block') token.content = token.content.replace(/<!--.*?-->/gs, '');
      if (token.type !== 'inline') continue;
      adaptLinks(token.children, page, repository);
      if (!page.startsWith('api/') && tokens[index - 1].type !== 'heading_open')
        token.children = withApiLinks(token.children, { page, apiPages, Token });
      // Vue would evaluate `{{ }}`.
      for (const child of token.children) if (child.type === 'code_inline') child.attrSet('v-pre', '');
    }
  });
}

/** A README is the index of its folder, except at the top, where `index.md` is the home page. */
export function sitePathOf(path) {
  return path.replace(/^README\.md/, 'contents.md').replace(/README\.md(?=#|$)/, 'index.md');
}

/** The path of a program follows its language. VitePress would take digits in it for lines to highlight. */
function adaptBlock(token) {
  token.info = token.info.trim().split(' ')[0];
  if (token.info !== 'mermaid') return;
  token.type = 'html_block';
  token.content = `<MermaidDiagram source="${encodeURIComponent(token.content)}" />\n`;
}

function adaptLinks(tokens, page, repository) {
  for (const [index, token] of tokens.entries()) {
    const href = token.type === 'link_open' ? token.attrGet('href') : '#';
    if (/^(\w+:|#|\/)/.test(href)) continue;
    const path = posix.join('docs', posix.dirname(page), href);
    if (path.startsWith('docs/')) token.attrSet('href', `/${sitePathOf(path.slice('docs/'.length))}`);
    else if (repository !== undefined) token.attrSet('href', `${repository.url}/blob/${repository.revision}/${path}`);
    else {
      const end = tokens.slice(index).find(({ type }) => type === 'link_close');
      Object.assign(token, { type: 'span_open', tag: 'span', attrs: [['title', `${path} in the repository`]] });
      Object.assign(end, { type: 'span_close', tag: 'span' });
    }
  }
}

/** A single word, such as `Worker` or `Node`, may mean something else, so only the page about the SDKs links those. */
function withApiLinks(tokens, { page, apiPages, Token }) {
  let isInLink = false;
  return tokens.flatMap((token) => {
    if (token.tag === 'a') isInLink = token.nesting > 0;
    const link = token.type === 'code_inline' && !isInLink ? apiPages.get(token.content) : undefined;
    if (link === undefined || !(page === 'reference/sdk.md' || /^[A-Z].*[A-Z]/.test(token.content))) return [token];
    const start = Object.assign(new Token('link_open', 'a', 1), { attrs: [['href', link]] });
    return [start, token, new Token('link_close', 'a', -1)];
  });
}
