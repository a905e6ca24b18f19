/** Debian's Chromium, and a person at the console: what they click, type and see. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { inspect, isDeepStrictEqual } from 'node:util';
import type { AxeResults } from 'axe-core';
import type { Browser, Locator, Page } from 'playwright-core';
import { root, runToEnd } from '../../support/processes.ts';
import { sleep } from '../../support/wait.ts';

/** Only a page that hangs takes that long, also on a busy machine. */
const waitMs = 120_000;
const pictures = join(root, '.cache', 'e2e', 'pictures');

/** Whether each inspected page is saved as a picture. */
const savesPictures = process.env['OTTLA_E2E_PICTURES'] === '1';

/** A toast vanishes after some seconds, which a test on a busy machine could miss. */
const keepToasts = `window.toasts = [];
new MutationObserver((changes) => {
  for (const { addedNodes } of changes)
    for (const node of addedNodes) if (node.className === 'toast') toasts.push(node.textContent);
}).observe(document, { childList: true, subtree: true });`;

/** It resolves only `secureHost`, to this machine, and accepts any certificate for it. So nothing leaves this machine. */
export async function launchBrowser(secureHost?: string): Promise<Browser> {
  const { chromium } = await import('playwright-core');
  const executablePath = (await runToEnd(['sh', '-c', 'command -v chromium'])).stdout.trim();
  const [rule, flags] =
    secureHost === undefined ? ['', []] : [`MAP ${secureHost} 127.0.0.1, `, ['--ignore-certificate-errors']];
  const args = [`--host-resolver-rules=${rule}MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`, ...flags];
  return chromium.launch({ executablePath, args });
}

/** Waits until `read` returns this value. It may fail meanwhile, as while a page loads again. */
export async function until(what: string, read: () => Promise<unknown>, expected: unknown): Promise<void> {
  const deadlineMs = performance.now() + waitMs;
  const attempt = (): Promise<unknown> => read().catch(String);
  for (let found = await attempt(); !isDeepStrictEqual(found, expected); found = await attempt()) {
    if (performance.now() > deadlineMs)
      throw new Error(`${what}: found ${inspect(found)}, expected ${inspect(expected)}`);
    await sleep(50);
  }
}

const hasHiddenColumns = `[...document.querySelectorAll('.scroller:has(table)')].some((one) => one.scrollWidth > one.clientWidth)`;

export class Visitor {
  readonly page: Page;
  readonly url: string;
  /** Errors of scripts, violations of the policy, requests outside of the console's address, and findings of axe. */
  readonly problems: string[] = [];

  private constructor(page: Page, url: string) {
    this.page = page;
    this.url = url;
    page.setDefaultTimeout(waitMs);
    page.on('pageerror', (error) => this.problems.push(`a script failed: ${error.message}`));
    page.on('console', (message) => {
      if (/Content Security Policy|Trusted/.test(message.text())) this.problems.push(message.text());
    });
    page.on('request', (request) => {
      if (
        !request
          .url()
          .replace(/^blob:.*/, url)
          .startsWith(url)
      )
        this.problems.push(`U10: the page requested ${request.url()}`);
    });
  }

  static async at(browser: Browser, url: string, timezoneId = 'UTC'): Promise<Visitor> {
    const permissions = ['clipboard-read', 'clipboard-write'];
    const context = await browser.newContext({
      viewport: { width: 1440, height: 900 },
      permissions,
      timezoneId,
      reducedMotion: 'reduce',
    });
    await context.addInitScript(keepToasts);
    return new Visitor(await context.newPage(), url);
  }

  async open(address: string): Promise<void> {
    await this.page.goto(`${this.url}#/${address}`);
    // The page learns of another fragment in a later task.
    await this.page.evaluate('new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))');
  }

  /** The innermost dialog, or else the page. */
  get #front(): Locator {
    return this.page.locator('dialog[open], #root').last();
  }

  async press(name: string): Promise<void> {
    await this.#front.getByRole('button', { name, exact: true }).click();
  }

  /** Opens a tab of a queue's jobs, whose name ends with a count. */
  async showJobs(state: string): Promise<void> {
    await this.page.getByRole('group', { name: 'States' }).getByRole('button', { name: state }).click();
  }

  /** Types or chooses the values of fields, by their labels. */
  async fill(values: Readonly<Record<string, string>>): Promise<void> {
    for (const [label, value] of Object.entries(values)) {
      const field = this.#front.getByLabel(label, { exact: true }).and(this.page.locator('input, select, textarea'));
      await ((await field.evaluate((element) => element.tagName)) === 'SELECT'
        ? field.selectOption(value)
        : field.fill(value));
    }
  }

  /** Opens a form, fills it in, submits it, and waits for the message. */
  async submit(button: string, values: Readonly<Record<string, string>>, message: string | RegExp): Promise<void> {
    await this.#front.getByRole('button', { name: button, exact: true }).waitFor();
    const dialogs = await this.page.locator('dialog[open]').count();
    await this.press(button);
    await this.page.locator('dialog[open]').nth(dialogs).waitFor();
    await this.fill(values);
    await this.confirm(message);
  }

  async confirm(message: string | RegExp): Promise<void> {
    await this.#front.locator('button[type=submit]').click();
    await this.sees(message);
  }

  /** Each toast counts once. */
  async sees(text: string | RegExp): Promise<void> {
    const shown = this.page.getByText(text).and(this.page.locator(':not(.toast)')).filter({ visible: true });
    const test = typeof text === 'string' ? `toast.includes(${JSON.stringify(text)})` : `${String(text)}.test(toast)`;
    const takeToast = `toasts.splice(0, toasts.findIndex((toast) => ${test}) + 1).length > 0`;
    const isSeen = async () => (await this.page.evaluate<boolean>(takeToast)) || (await shown.count()) > 0;
    await until(`the text ${String(text)}`, isSeen, true);
  }

  /** The texts of these columns, joined by spaces, for each row of a table. */
  rows(table: string, ...columns: number[]): Promise<string[]> {
    const rows = `document.querySelectorAll('[aria-label="${table}"].scroller tbody tr')`;
    return this.page.evaluate(
      `[...${rows}].map((row) => [${columns.join()}].map((at) => row.cells[at].textContent.trim()).join(' '))`,
    );
  }

  seesRows(table: string, columns: readonly number[], expected: readonly string[]): Promise<void> {
    return until(`the table ${table}`, () => this.rows(table, ...columns), expected);
  }

  /** Checks the view with axe, and that it fits its window. */
  async inspect(name: string): Promise<void> {
    const { page } = this;
    await until(`parts of ${name} that load`, () => page.locator('.loading').count(), 0);
    if (await page.evaluate('window.axe === undefined')) await page.evaluate((await import('axe-core')).default.source);
    const found = await page.evaluate<AxeResults>(`axe.run({ resultTypes: ['violations'], preload: false })`);
    for (const { id, impact, nodes } of found.violations)
      if (impact === 'serious' || impact === 'critical')
        this.problems.push(`${name}: axe finds ${id} at ${nodes[0]?.html ?? ''}`);
    for (const width of [390, 800, 1440]) {
      await page.setViewportSize({ width, height: 900 });
      if (await page.evaluate('document.documentElement.scrollWidth > innerWidth'))
        this.problems.push(`${name} is wider than ${width} pixels`);
      if (width === 390 && (await page.evaluate(hasHiddenColumns)))
        this.problems.push(`a table of ${name} has columns outside of ${width} pixels`);
      await this.picture(`${name}-${width}`);
    }
  }

  async picture(name: string): Promise<void> {
    if (!savesPictures) return;
    mkdirSync(pictures, { recursive: true });
    await this.page.screenshot({ path: join(pictures, `${name.replace(/\W+/g, '-')}.png`) });
  }
}
