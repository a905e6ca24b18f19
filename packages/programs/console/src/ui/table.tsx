/** Tables, and lists that can be filtered and sorted, and have pages. */
import type { ReactNode } from 'react';
import { go, linkWith, useAddress } from '../address.ts';
import type { Reading } from '../api.ts';
import { pageRows } from '../limits.ts';
import { count, counted } from '../text/format.ts';
import { Menu } from './fields.tsx';
import { type Sorting, type SortValue, sorted, sortNameOf, useSorting } from './sorting.ts';
import { Empty, Incomplete, Loaded } from './states.tsx';

/** Only a column with `sortValue` can be sorted. */
export type Column<Row> = readonly [
  title: string,
  cell: (row: Row) => ReactNode,
  style?: 'number' | 'actions' | 'wide' | undefined,
  sortValue?: (row: Row) => SortValue,
];

/** A sortable column of numbers. The APIs give -1 for an unknown number. */
export function numberColumn<Row>(
  title: string,
  valueOf: (row: Row) => number | undefined,
  format: (value: number | undefined) => string = count,
): Column<Row> {
  const known = (row: Row): number | undefined => (valueOf(row) === -1 ? undefined : valueOf(row));
  return [title, (row) => format(known(row)), 'number', known];
}

interface TableProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
  readonly columns: readonly Column<Row>[];
}

export function Table<Row>({ label, rows, keyOf, columns }: TableProps<Row>): ReactNode {
  const sorting = useSorting(label);
  return (
    <Scroller label={label}>
      <table className="stacks">
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column[0]} column={column} sorting={sorting} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {columns.map(([title, cell, style]) => (
                <td key={title} className={style} data-title={title}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Scroller>
  );
}

/** The first click on a column of numbers puts the largest one first. */
function Heading<Row>({ column, sorting }: { readonly column: Column<Row>; readonly sorting: Sorting }): ReactNode {
  const [title, , style, sortValue] = column;
  const name = sortNameOf(title);
  const isSorted = sortValue !== undefined && sorting.name === name;
  const direction = sorting.isDescending ? 'descending' : 'ascending';
  const descendsNext = isSorted ? !sorting.isDescending : style === 'number';
  return (
    <th scope="col" className={style} aria-sort={isSorted ? direction : undefined}>
      {sortValue === undefined ? (
        <span className={style === 'actions' ? 'unseen' : undefined}>{title}</span>
      ) : (
        <button type="button" className="link sort" onClick={() => sorting.choose(descendsNext ? `-${name}` : name)}>
          {title}
        </button>
      )}
    </th>
  );
}

/** A phone shows no headings of columns, so it gets this menu. */
function SortMenu({ titles, sorting }: { readonly titles: readonly string[]; readonly sorting: Sorting }): ReactNode {
  const choices = titles.flatMap((title): [string, string][] => [
    [sortNameOf(title), `${title}, ascending`],
    [`-${sortNameOf(title)}`, `${title}, descending`],
  ]);
  return (
    <Menu
      className="sort-menu"
      label="Sort by"
      value={`${sorting.isDescending ? '-' : ''}${sorting.name}`}
      onChoose={sorting.choose}
      choices={[['', 'Sort by…'], ...choices]}
    />
  );
}

/** It takes the focus, so that the keyboard can scroll it. */
export function Scroller({ label, children }: { readonly label: string; readonly children: ReactNode }): ReactNode {
  return (
    <div className="scroller" role="group" aria-label={label} tabIndex={0}>
      {children}
    </div>
  );
}

interface ListingProps<Row> {
  /** In the plural. It also names the parameters of the address. */
  readonly noun: string;
  readonly rows: readonly Row[];
  /** The text that the filter searches. */
  readonly textOf: (row: Row) => string;
  /** The text of an empty list. */
  readonly hint: string;
  readonly tools?: ReactNode;
  /** The columns by which all rows can be sorted. The table in `children` must have `noun` as its label. */
  readonly columns?: readonly Column<Row>[];
  /** Gets the rows of the page. */
  readonly children: (rows: readonly Row[]) => ReactNode;
}

export function Listing<Row>({
  noun,
  rows,
  textOf,
  hint,
  tools,
  columns = [],
  children,
}: ListingProps<Row>): ReactNode {
  const { query } = useAddress();
  const [filterName, pageName] = [noun.toLowerCase(), `${noun.toLowerCase()}-page`];
  const filter = query.get(filterName) ?? '';
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const matching = rows.filter((row) => words.every((word) => textOf(row).toLowerCase().includes(word)));
  const sorting = useSorting(noun);
  const sortable = columns.filter((column) => column[3] !== undefined);
  const sortValue = sortable.find(([title]) => sortNameOf(title) === sorting.name)?.[3];
  const found = sortValue === undefined ? matching : sorted(matching, sortValue, sorting.isDescending);
  const pages = Math.max(1, Math.ceil(found.length / pageRows));
  const page = Math.min(pages, Math.max(1, Math.floor(Number(query.get(pageName))) || 1));
  const turn = (by: number): void => go(linkWith({ [pageName]: page + by }));
  return (
    <>
      <div className="toolbar">
        <input
          type="search"
          aria-label={`Filter ${noun}`}
          placeholder={`Filter ${noun}`}
          value={filter}
          onChange={({ target }) => go(linkWith({ [filterName]: target.value, [pageName]: undefined }), 'replace')}
        />
        {sortable.length > 0 && <SortMenu titles={sortable.map(([title]) => title)} sorting={sorting} />}
        {tools}
        <span className="muted last">
          {found.length < rows.length && `${count(found.length)} of `}
          {counted(rows.length, noun.slice(0, -1))}
        </span>
      </div>
      {rows.length === 0 && <Empty title={`No ${noun}`}>{hint}</Empty>}
      {rows.length > 0 && found.length === 0 && <Empty title={`No ${noun} match the filter`} />}
      {found.length > 0 && children(found.slice((page - 1) * pageRows, page * pageRows))}
      {pages > 1 && (
        <div className="toolbar foot">
          <span className="muted">
            Page {count(page)} of {count(pages)}
          </span>
          <button type="button" className="last" disabled={page === 1} onClick={() => turn(-1)}>
            Previous
          </button>
          <button type="button" disabled={page === pages} onClick={() => turn(1)}>
            Next
          </button>
        </div>
      )}
    </>
  );
}

type ListProps<Row> = Omit<ListingProps<Row>, 'children'> &
  Pick<TableProps<Row>, 'columns'> &
  Partial<Pick<TableProps<Row>, 'keyOf'>>;

export function List<Row>(props: ListProps<Row>): ReactNode {
  const { noun, textOf, columns, keyOf = textOf } = props;
  return <Listing {...props}>{(rows) => <Table label={noun} rows={rows} keyOf={keyOf} columns={columns} />}</Listing>;
}

interface LoadedListProps<Data, Row> extends Omit<ListProps<Row>, 'rows'> {
  readonly query: Reading<Data>;
  readonly rowsOf: (data: Data) => readonly Row[];
  /** Why rows may be missing. */
  readonly incompleteOf?: (data: Data) => string | undefined;
}

/** A list of the rows in a response. */
export function LoadedList<Data, Row>({ query, rowsOf, incompleteOf, ...list }: LoadedListProps<Data, Row>): ReactNode {
  return (
    <Loaded query={query}>
      {(data) => (
        <>
          <Incomplete because={incompleteOf?.(data)} />
          <List {...list} rows={rowsOf(data)} />
        </>
      )}
    </Loaded>
  );
}
