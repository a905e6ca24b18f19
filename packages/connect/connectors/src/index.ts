/** Connectors for files, MongoDB, S3 and HTTP. */
import type { Plugin } from '@ottla/connect';

export const connectorPlugins: readonly Plugin[] = [];
