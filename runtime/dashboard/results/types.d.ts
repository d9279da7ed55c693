// Types for rows and charts. This file is not served.
declare namespace Rows {
  /** Every value is kept as the text that the server sent, so that none is rounded. */
  type Cell = string | null;
  interface Column { name: string; kind: 'number' | 'time' | 'text' | 'nested' }
  interface Row {
    cells: Cell[];
    key?: number;
    /** For streams: the whole record, and whether it retracts an earlier one. */
    record?: unknown;
    retracts?: boolean;
  }
  interface Table {
    columns: Column[];
    rows: Row[];
    /** The rows are unordered, in the query's order, or newest first. */
    order: 'none' | 'given' | 'newest';
  }
  /** How a table is shown: as, x, y, by, fold, sort and find. They are URL parameters. */
  type Settings = Record<string, string | undefined>;
  /** The settings with defaults filled in. Numbers are column indexes; -1 means none. */
  interface Choice { as: string; x: number; y: number[]; by: number; fold: string }
  interface Point { x: number; y: number | null; text: Cell }
  interface Series { name: string; points: Point[] }
  interface Bar {
    /** Absent: all rows make one bar for each value. */
    label?: Cell;
    values: { y: number | null; text: Cell }[];
  }
}
