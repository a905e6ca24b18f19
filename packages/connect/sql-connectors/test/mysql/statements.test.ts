import { expect, test } from 'vitest';
import { meaningOf } from '../../src/mysql/statements.ts';

const table = { schema: 's', name: 't' };

test('the cut-over of an online migration replaces the table', () => {
  const { renamed, changed } = meaningOf(
    'rename /* gh-ost */ table `s`.`t` to `s`.`_t_del`, `s`.`_t_gho` to `s`.`t`',
    '',
  );

  expect(renamed).toEqual([{ schema: 's', name: '_t_del' }, table]);
  expect(changed).toContainEqual(table);
});

test.each(['create table t (id int)', 'CREATE TABLE IF NOT EXISTS `s`.`t` LIKE u', 'create unique index i on t (a)'])(
  '%s asks for a review, and changes no row',
  (text) => {
    expect(meaningOf(text, 's')).toEqual({ altered: table });
  },
);

test('a trigger is no write', () => {
  expect(meaningOf('CREATE DEFINER=`root`@`%` TRIGGER a AFTER DELETE ON t FOR EACH ROW DELETE FROM u', 's')).toEqual(
    {},
  );
});

test.each([
  ['alter table u exchange partition p with table t', true],
  ['alter table t import tablespace', true],
  ['insert into t select * from u', true],
  ['alter table t add n int not null', false],
])('%s can fill an empty table: %s', (text, bringsRows) => {
  expect(meaningOf(text, 's').bringsRows).toBe(bringsRows);
});

test.each([
  'ALTER TABLE t NOWAIT ADD c int DEFAULT 1',
  'ALTER TABLE s.t WAIT 5 DROP PARTITION p',
  'ALTER TABLE t WAIT 0.5 CHANGE a b int',
  'ALTER TABLE t ADD period int NOT NULL',
  'ALTER TABLE t REORGANIZE PARTITION p, q INTO (PARTITION r VALUES IN (1, 2))',
  'ALTER TABLE t MODIFY c varchar(9) GENERATED ALWAYS AS (upper(d)) STORED',
  'CREATE TABLE t AS SELECT * FROM u',
  'INSERT LOW_PRIORITY IGNORE t SET u = 1',
  'REPLACE INTO `s`.`t` (db, crc) SELECT 1, COUNT(*) FROM `s`.`u` /*checksum table*/',
])('%s changes the rows of t alone', (text) => {
  expect(new Set(meaningOf(text, 's').changed?.map(({ schema, name }) => `${schema}.${name}`))).toEqual(
    new Set(['s.t']),
  );
});

test.each([
  'ALTER TABLE t NOWAIT ADD c int',
  'ALTER TABLE t DROP PERIOD FOR p',
  'ALTER TABLE t REORGANIZE PARTITION p INTO (PARTITION q VALUES LESS THAN (9), PARTITION p VALUES LESS THAN MAXVALUE)',
])('%s changes no row', (text) => {
  expect(meaningOf(text, 's')).toEqual({ altered: table, dropped: [] });
});
