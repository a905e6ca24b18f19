/** Converters, transforms and predicates of Connect. */
import type { Plugin } from '@ottla/connect';

export const converterPlugins: readonly Plugin[] = [];
