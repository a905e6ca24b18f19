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
