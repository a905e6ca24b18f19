/** Tables, and lists that can be filtered and have pages. */
import type { ReactNode } from 'react';
import { go, linkWith, useAddress } from '../address.ts';
import { pageRows } from '../limits.ts';
import { count, counted } from '../text/format.ts';
import { Empty } from './states.tsx';

/** The title, the content of a cell, and its style. */
export type Column<Row> = readonly [string, (row: Row) => ReactNode, ('number' | 'actions' | 'wide')?];

interface TableProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
  readonly columns: readonly Column<Row>[];
}

export function Table<Row>({ label, rows, keyOf, columns }: TableProps<Row>): ReactNode {
  return (
    <Scroller label={label}>
      <table className="stacks">
        <thead>
          <tr>
            {columns.map(([title, , style]) => (
              <th key={title} scope="col" className={style}>
                <span className={style === 'actions' ? 'unseen' : undefined}>{title}</span>
              </th>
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
  /** What an empty list says. */
  readonly hint: string;
  readonly tools?: ReactNode;
  /** Gets the rows of the page. */
  readonly children: (rows: readonly Row[]) => ReactNode;
}

export function Listing<Row>({ noun, rows, textOf, hint, tools, children }: ListingProps<Row>): ReactNode {
  const { query } = useAddress();
  const [filterName, pageName] = [noun.toLowerCase(), `${noun.toLowerCase()}-page`];
  const filter = query.get(filterName) ?? '';
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const found = rows.filter((row) => words.every((word) => textOf(row).toLowerCase().includes(word)));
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

/** A listing with a plain table. */
export function List<Row>(
  props: Omit<ListingProps<Row>, 'children'> &
    Pick<TableProps<Row>, 'columns'> &
    Partial<Pick<TableProps<Row>, 'keyOf'>>,
): ReactNode {
  const { noun, textOf, columns, keyOf = textOf } = props;
  return <Listing {...props}>{(rows) => <Table label={noun} rows={rows} keyOf={keyOf} columns={columns} />}</Listing>;
}
