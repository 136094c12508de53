/** The time span of a chart in milliseconds. */
export const SPAN = 120_000;

/** The maximum time between two polls in milliseconds. After a longer time, polls are missing. */
export const GAP = 3_500;

/** Returns the upper end of the value axis: the next 1, 2 or 5 times a power of ten. */
export function ceiling(points, min) {
  const max = Math.max(min, ...points.map(point => point.value ?? 0));
  const unit = 10 ** Math.floor(Math.log10(max));
  return [1, 2, 5, 10].map(step => step * unit).find(step => step >= max);
}

/** Draws a line through the points { at, value }, with gaps where a value is unknown or polls are missing. */
export function draw(chart, points, top, label) {
  const now = points.at(-1).at;
  let line = '';
  let last = -Infinity;
  for (const { at, value } of points) {
    if (value != null) {
      const position = `${(SPAN - now + at).toFixed()} ${(1000 - 1000 * value / top).toFixed()}`;
      line += at - last < GAP ? `L${position}` : `M${position}h0`; // h0 draws a single point as a dot
      last = at;
    }
  }

  const svg = chart.firstElementChild;
  svg.setAttribute('viewBox', `0 0 ${SPAN} 1000`);
  svg.firstElementChild.setAttribute('d', line);
  chart.dataset.top = label;
}
