/** Converters, transforms and predicates of Connect. */
import type { Plugin } from '@ottla/connect';
import { jsonConverter } from './json/converter.ts';
import { bytesConverter, numberConverter, stringConverter } from './plain-converters.ts';

export const converterPlugins: readonly Plugin[] = [stringConverter, bytesConverter, numberConverter, jsonConverter];
