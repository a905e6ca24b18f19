import type { TestDriver } from '../src/index.ts';

/** The new records of a topic as `key=value`. */
export function textsOf(driver: TestDriver, topic = 'out'): string[] {
  return driver.read(topic).map(({ key, value }) => `${String(key)}=${String(value)}`);
}
