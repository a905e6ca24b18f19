/** Chromium for one case. It resolves `*.test` to this machine, and no other name. */
import { chromium, type Page } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { runToEnd } from '../../support/processes.ts';
import { hangMs } from '../../support/wait.ts';

export async function openPage(program: string): Promise<Page> {
  const executablePath = (await runToEnd(['sh', '-c', `command -v ${program}`])).stdout.trim();
  const args = ['--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', '--no-proxy-server'];
  const browser = await chromium.launch({ executablePath, args });
  onTestFinished(() => browser.close());
  const context = await browser.newContext();
  context.setDefaultTimeout(hangMs / 2);
  return context.newPage();
}

/** A request with the console's header. The status is 0 if the browser has blocked it. */
export function statusIn(page: Page, method: string, url: string): Promise<number> {
  const init = JSON.stringify({ method, headers: { 'x-requested-with': 'ottla-console' } });
  return page.evaluate<number>(`fetch('${url}', ${init}).then(({ status }) => status, () => 0)`);
}
