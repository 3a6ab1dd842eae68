import { html, useLayoutEffect, useRef, useState } from '../vendor/preact.js';
import uPlot from '../vendor/uplot.js';
import * as format from './format.js';
import { STEP_MILLIS } from './period.js';

const HEIGHT = 170;
// The margins of the plot; `.overlay` in app.css has the same.
const LEFT = 52;
const RIGHT = 18;
const MARK_WIDTH = 46;
const WHOLE_TICKS = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();
const TIME_TICKS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 10080, 20160, 43200, 86400, 172800].map((minutes) => minutes * STEP_MILLIS.minute);

const themed = (name) => () => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

/** Fades the step that has not ended. */
function fadeUnfinished(plot, millis) {
  const start = plot.data[0].at(-1) - millis / 2;
  if (start + millis <= Date.now()) return;
  const { ctx, bbox } = plot;
  const left = plot.valToPos(start, 'x', true);
  ctx.save();
  Object.assign(ctx, { fillStyle: themed('surface')(), globalAlpha: 0.5 });
  ctx.fillRect(left, bbox.top, bbox.left + bbox.width - left, bbox.height);
  ctx.restore();
}

function options({ width, step, series, unit, onHover, onZoom }) {
  const axis = { stroke: themed('muted'), font: '11px system-ui, sans-serif', ticks: { show: false } };
  const millis = STEP_MILLIS[step];
  const tick = (time, distance) => (distance >= STEP_MILLIS.day || format.clock(time) === '00:00' ? format.day(time) : format.clock(time));
  const select = (plot) => {
    const { left, width: selected } = plot.select;
    const at = (position) => plot.posToVal(position, 'x') / millis;
    if (selected > 5) onZoom(Math.floor(at(left)) * millis, Math.ceil(at(left + selected)) * millis);
    plot.setSelect({ width: 0, height: 0 }, false);
  };
  return {
    width,
    height: HEIGHT,
    ms: 1,
    padding: [8, RIGHT, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: Boolean(onZoom), setScale: false } },
    hooks: { draw: [(plot) => fadeUnfinished(plot, millis)], setCursor: [(plot) => onHover(plot.cursor.idx)], setSelect: [select] },
    scales: {
      x: { range: ({ data: [times] }) => [times[0] - millis / 2, times.at(-1) + millis / 2] },
      y: { range: (plot, min, max) => [0, uPlot.rangeNum(0, max || 1, 0.15, true)[1]] },
    },
    axes: [
      { ...axis, size: 24, space: 56, incrs: TIME_TICKS.filter((one) => one >= millis), grid: { show: false }, values: (plot, ticks, index, space, distance) => ticks.map((time) => tick(time, distance)) },
      {
        ...axis,
        size: LEFT,
        gap: 4,
        space: 28,
        grid: { stroke: themed('line'), width: 1 },
        values: (plot, ticks) => ticks.map((value) => (value ? (unit ?? format.compact)(value) : '0')),
        ...(!unit && { incrs: WHOLE_TICKS }),
      },
    ],
    series: [{}, ...series.map(({ color, bars, dash }) => ({
      dash,
      stroke: themed(color),
      ...(bars
        ? { width: 0, fill: themed(color), paths: uPlot.paths.bars({ size: [0.78, 64] }), points: { show: false } }
        : { width: 1.75, points: { show: !dash, size: 4, fill: themed(color), filter: isolatedPoints } }),
    }))],
  };
}

/** Values without a neighbour have no line. */
function isolatedPoints(plot, index) {
  const values = plot.data[index];
  return values.flatMap((value, at) => (value != null && values[at - 1] == null && values[at + 1] == null ? [at] : []));
}

/** In the order of drawing: each bar reaches to the sum of those up to it, and is covered by the ones before it. */
function stacked(series) {
  const bars = series.filter((one) => one.bars);
  const sums = bars.map((one, index) => ({ ...one, values: one.values.map((_, at) => bars.slice(0, index + 1).reduce((sum, below) => sum + below.values[at], 0)) }));
  return [...sums.reverse(), ...series.filter((one) => !one.bars)];
}

/** A mark is { at, label, text, href }, or { at, until, text, href } for a firing alert. Marks that would overlap become one. */
function Marks({ marks, from, to, width }) {
  const place = (time) => (Math.min(Math.max(time, from), to) - from) / (to - from);
  const groups = [];
  for (const mark of marks.filter((one) => !one.until && one.at >= from && one.at < to).sort((a, b) => b.at - a.at)) {
    const later = groups.at(-1);
    if (later && (place(later[0].at) - place(mark.at)) * width < MARK_WIDTH) later.push(mark);
    else groups.push([mark]);
  }
  const words = (group) => group.slice(0, 8).map((mark) => `${format.time(mark.at)} ${mark.text}`).join('\n');
  const lead = (group) => group.find((mark) => mark.label === 'rollout') ?? group[0];
  return html`
    ${marks.filter((mark) => mark.until > from && mark.at < to).map((mark) => html`<a class="firing" href=${mark.href} title=${words([mark])} aria-label=${words([mark])}
      style=${{ left: `${100 * place(mark.at)}%`, right: `${100 - 100 * place(mark.until)}%` }}></a>`)}
    ${groups.map((group) => html`<a class="mark" href=${lead(group).href} title=${words(group)} style=${{ left: `${100 * place(group[0].at)}%` }}>
      ${lead(group).label}${group.length > 1 && '+'}
    </a>`)}`;
}

const Swatch = ({ color }) => html`<i class="swatch" style=${{ background: `var(--${color})` }}></i>`;

function Tooltip({ index, times, step, series, unit, marks }) {
  const [start, end] = [times[index], times[index] + STEP_MILLIS[step]];
  const share = (100 * (index + 0.5)) / times.length;
  return html`<div class="tooltip" style=${share > 50 ? { right: `${102 - share}%` } : { left: `${share + 2}%` }}>
    <b>${step === 'day' ? `${format.day(start, 'UTC')} (UTC)` : format.time(start)}${end > Date.now() && ', so far'}</b>
    ${series.filter(({ values }) => values[index] != null).map(({ label, color, values }) => html`
      <p><${Swatch} color=${color} />${label}<b>${(unit ?? format.count)(values[index])}</b></p>`)}
    ${marks.filter((mark) => mark.at < end && (mark.until ?? mark.at) >= start).slice(0, 3).map((mark) => html`<small>${mark.text}</small>`)}
  </div>`;
}

/**
 * `times` are the starts of the steps. A series is { label, color, values, bars, dash }; `color` names a CSS variable, and bars
 * are stacked. `unit` formats values that are no counts. Dragging calls `onZoom(from, to)`.
 */
export function Chart({ label, times, step, series, unit, marks = [], onZoom }) {
  const box = useRef();
  const plot = useRef();
  const [width, setWidth] = useState(0);
  const [index, onHover] = useState();
  const drawn = stacked(series);
  const data = [times.map((time) => time + STEP_MILLIS[step] / 2), ...drawn.map((one) => one.values)];
  useLayoutEffect(() => {
    const chart = new uPlot(options({ width: box.current.clientWidth, step, series: drawn, unit, onHover, onZoom }), data, box.current);
    const sizes = new ResizeObserver(([{ contentRect }]) => {
      chart.setSize({ width: contentRect.width, height: HEIGHT });
      setWidth(contentRect.width);
    });
    const redraw = () => chart.redraw();
    plot.current = chart;
    sizes.observe(box.current);
    addEventListener('weir-theme', redraw);
    return () => {
      removeEventListener('weir-theme', redraw);
      sizes.disconnect();
      chart.destroy();
    };
  }, [step, JSON.stringify(series.map((one) => [one.label, one.color]))]);
  useLayoutEffect(() => plot.current.setData(data), [JSON.stringify(data)]);
  const peak = (unit ?? format.count)(Math.max(0, ...drawn.flatMap((one) => one.values)));
  const [from, to] = [times[0], times.at(-1) + STEP_MILLIS[step]];
  const firing = marks.some((mark) => mark.until > from && mark.at < to);
  return html`<div class="chart">
    <div class="plot" ref=${box} role="img" aria-label="${label}, at most ${peak}"></div>
    <div class="overlay">
      <${Marks} ...${{ marks, from, to }} width=${width - LEFT - RIGHT} />
      ${index != null && index < times.length && html`<${Tooltip} ...${{ index, times, step, series, unit, marks }} />`}
    </div>
    <div class="legend">
      ${series.length > 1 && series.map((one) => html`<span><${Swatch} color=${one.color} />${one.label}</span>`)}
      ${firing && series.length > 1 && html`<span><i class="swatch band"></i>Alert</span>`}
    </div>
  </div>`;
}

/** Small bars for a table cell. `bad` is the part of each value that is drawn in red. */
export function Sparkline({ values, bad = values, label }) {
  const max = Math.max(1, ...values);
  const pitch = Math.min(6, Math.floor(120 / values.length));
  const bars = (heights) => heights.map((value, index) => (value ? `M${(index + 0.5) * pitch} 24v-${1.5 + (22 * value) / max}` : '')).join('');
  return html`<svg class="sparkline" width=${values.length * pitch} height="24" stroke-width=${pitch * 0.75} role="img" aria-label=${label}>
    <path d=${bars(values)} /><path class="failed" d=${bars(bad)} />
  </svg>`;
}
