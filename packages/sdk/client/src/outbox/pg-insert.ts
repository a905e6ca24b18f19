/**
 * With `pg`, the check for a transaction and the insert share one round trip. PostgreSQL rejects a savepoint outside a transaction, and
 * then skips the rest of the request. The savepoint is released first, so the insert does not run in a subtransaction.
 */

interface PgConnection {
  parse(statement: { readonly text: string }): void;
  bind(portal: object): void;
  execute(portal: object): void;
}

interface PgQuery {
  /** Writes the messages of the statement, and ends the request. */
  prepare(connection: PgConnection): void;
}

type Callback = (error: (Error & { readonly code?: string }) | null, results?: readonly unknown[]) => void;

interface PgClient {
  readonly constructor: { readonly Query: new (text: string, values: string[], callback: Callback) => PgQuery };
  query(query: PgQuery): unknown;
}

const checks = ['savepoint ottla_outbox', 'release savepoint ottla_outbox'];
const noActiveTransaction = '25P01';

/** False for `pg-native`, and if the application has replaced `query` with a function that may expect text. */
export function isPlainPgClient(db: object): db is PgClient {
  const type = db.constructor as { readonly Query?: { readonly prototype?: Partial<PgQuery> } } | undefined;
  return (
    typeof type?.Query?.prototype?.prepare === 'function' && Object.hasOwn(type, 'Query') && !Object.hasOwn(db, 'query')
  );
}

/** Resolves with the result of the insert, or with 0 outside a transaction. */
export function insertBehindSavepoint(client: PgClient, text: string, parameter: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const query = new client.constructor.Query(text, [parameter], (error, results) => {
      if (error?.code === noActiveTransaction) resolve(0);
      else if (error) reject(error);
      else resolve(results?.[checks.length]);
    });
    const prepare = query.prepare.bind(query);
    query.prepare = (connection) => {
      for (const check of checks) {
        connection.parse({ text: check });
        connection.bind({});
        connection.execute({});
      }
      prepare(connection);
    };
    client.query(query);
  });
}
