/** The rows of a long table that are near the window. Laying out all rows of the live view at each response would block the page. */
import { type CSSProperties, type RefObject, useLayoutEffect, useState } from 'react';

/** The height of a row until one is drawn. All rows have the same height, which is larger on a phone. */
const usualRowPixels = 31;
/** Beyond each edge, so that the Tab key finds a next row. */
const spareRows = 4;

interface RowsInView {
  readonly start: number;
  readonly end: number;
  /** Leaves room for the other rows. */
  readonly style: CSSProperties;
}

/** `box` is the element around the table. */
export function useRowsInView(box: RefObject<HTMLElement | null>, rows: number): RowsInView {
  const [first, setFirst] = useState(0);
  const [fitting, setFitting] = useState(0);
  const [rowPixels, setRowPixels] = useState(usualRowPixels);
  const hasRows = rows > 0;
  useLayoutEffect(() => {
    const measure = (): void => {
      const top = box.current?.getBoundingClientRect().top ?? 0;
      const pixels = box.current?.querySelector('tbody tr')?.getBoundingClientRect().height || usualRowPixels;
      setRowPixels(pixels);
      setFirst(Math.max(0, Math.floor(-top / pixels) - spareRows));
      setFitting(Math.ceil((innerHeight - Math.max(0, top)) / pixels) + 2 * spareRows);
    };
    measure();
    const stop = new AbortController();
    for (const name of ['scroll', 'resize']) addEventListener(name, measure, { signal: stop.signal });
    return () => stop.abort();
  }, [box, hasRows]);
  const start = Math.max(0, Math.min(first, rows - fitting));
  const end = Math.min(rows, start + Math.max(spareRows, fitting));
  return { start, end, style: { paddingTop: start * rowPixels, paddingBottom: (rows - end) * rowPixels } };
}
