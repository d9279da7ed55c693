// A series of a job's history as SVG paths.

/**
 * SVG paths for values from `first` on, with x as the index and y from 100 (zero) to 0 (`top`). A null leaves a gap; a lone value is a dot.
 * @param {(number | null)[]} values @param {number} top @param {number} [first]
 */
export function curve(values, top, first = 0) {
  let line = '', area = '';
  for (let i = first; i < values.length; ++i) {
    const value = values[i];
    if (value === null) continue;
    const point = `${i} ${(100 - Math.min(1, Math.max(0, value / top)) * 100).toFixed(1)}`, begins = i === first || values[i - 1] === null;
    line += begins ? `M${point}h0` : `L${point}`;
    area += `${begins ? `M${i} 100` : ''}L${point}${(values[i + 1] ?? null) === null ? 'V100Z' : ''}`;
  }
  return { line, area };
}
