/** Connectors for PostgreSQL, MySQL and MariaDB. */
export {};
