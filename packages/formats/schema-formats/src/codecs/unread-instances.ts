/** Notices instances that are written empty, because their data is private. That is no error: such an object may be a helper without data. */
import { isOpaque } from '@ottla/base';

let listener: ((instance: object) => void) | undefined;

/** There is one listener for all codecs. */
export function onUnreadInstance(report: (instance: object) => void): void {
  listener = report;
}

/** `fields` are those of a record or message, which getters may supply. */
export function checkIsRead(value: object, fields?: ReadonlyMap<string, unknown>): void {
  if (fields?.size === 0 || !isOpaque(value)) return;
  if (![...(fields?.keys() ?? [])].some((name) => name in value)) listener?.(value);
}
