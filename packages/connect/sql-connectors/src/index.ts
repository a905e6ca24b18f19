/** Connectors for PostgreSQL, MySQL and MariaDB. */
import type { Plugin } from '@ottla/connect';

export const sqlPlugins: readonly Plugin[] = [];
