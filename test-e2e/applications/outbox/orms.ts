/** The database libraries that several cases install. */
import { type Installed, installed } from '../../support/programs/npm-packages.ts';
import type { Trial } from './stage.ts';

type Untyped = ReturnType<NodeJS.Require>;

export const pgVersion = '8.23.1';

const versions = {
  'drizzle-orm': '0.45.4',
  kysely: '0.29.10',
  pg: pgVersion,
  'old-pg': 'npm:pg@8.11.5',
  knex: '3.3.0',
  'pg-promise': '12.7.1',
  postgres: '4.4.0',
  sequelize: '6.37.8',
  typeorm: '1.1.4',
};

export async function loadFromOrms(name: string): Promise<Untyped> {
  return (await installed('e2e-orms', versions)).load(name);
}

export function installedDrizzleKit(): Promise<Installed> {
  return installed('e2e-drizzle-kit', { 'drizzle-kit': '1.0.0-rc.6', 'drizzle-orm': '1.0.0-rc.6', pg: pgVersion });
}

/** MikroORM with one entity, whose table is `orders`. */
export async function openMikroOrm(trial: Trial, options: object): Promise<Untyped> {
  const { load } = await installed('e2e-mikro-orm', { '@mikro-orm/postgresql': '7.2.16' });
  const { MikroORM, EntitySchema } = load('@mikro-orm/postgresql');
  const properties = { id: { type: 'number', primary: true } };
  const entities = [new EntitySchema({ name: 'Order', tableName: 'orders', properties })];
  const orm = await MikroORM.init({ entities, ...options });
  trial.atEnd(() => orm.close());
  return orm;
}
