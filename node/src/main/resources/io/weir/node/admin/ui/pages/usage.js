import { html } from '../vendor/preact.js';
import { linkWith, oneOf, pick, setQuery } from '../lib/address.js';
import { download, get, useAction, useData } from '../lib/api.js';
import { STEP_MILLIS } from '../lib/chart.js';
import { Card, Failure, Field, Filters, Heading, Loaded, Select, Stat, Table, Tabs } from '../lib/components.js';
import * as format from '../lib/format.js';
import { errorsColumn, latency, P99, REQUESTS, TrafficCharts } from '../lib/traffic.js';

const DIMENSIONS = { route: 'Route', api: 'API', version: 'Version', consumer: 'Consumer', upstream: 'Upstream', method: 'Method', status: 'Status' };
const PERIODS = {
  '1h': 'Last hour', '6h': 'Last 6 hours', '24h': 'Last 24 hours', '7d': 'Last 7 days', '30d': 'Last 30 days', '365d': 'Last 365 days',
  month: 'This month', 'last-month': 'Last month', days: 'Choose days…',
};
const STEPS = { '1h': 'minute', '6h': 'minute', '24h': 'hour', '7d': 'hour' };
const ROWS = 100;

const date = (millis) => new Date(millis).toISOString().slice(0, 10);
const bytes = (figures) => figures.bytesIn + figures.bytesOut;
const change = (now, before) => (before ? format.signedPercent(now / before - 1) : now ? 'new' : format.NONE);

function range(period, first, last) {
  const now = new Date();
  const month = (offset) => date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + offset));
  if (period === 'month') return { from: month(0) };
  if (period === 'last-month') return { from: month(-1), to: month(0) };
  if (period !== 'days') return { from: period };
  // The API's end is exclusive. It also reports dates that are invalid.
  return { from: first, to: Date.parse(last) ? date(Math.min(Date.parse(last), now) + STEP_MILLIS.day) : last };
}

function Totals({ report: { total, previous } }) {
  const stat = (label, read, unit, note) => {
    const before = previous && read(previous.total);
    const comparison = before ? `${change(read(total), before)} from ${unit(before)}` : 'None in the period before';
    return html`<${Stat} label=${label} value=${total.requests ? unit(read(total)) : null} note=${previous ? comparison : total.requests > 0 && note} />`;
  };
  return html`<div class="grid stats">
    ${stat('Requests', (figures) => figures.requests, format.count, `${format.count(total.clientErrors)} rejected (4xx)`)}
    ${stat('Errors (5xx)', (figures) => figures.errors, format.count, `${format.share(total.errors, total.requests)} of requests`)}
    ${stat('Latency p99', (figures) => figures.p99Millis, format.millis, `Median ${latency(total, 'p50Millis')}`)}
    ${stat('Data', bytes, format.bytes, `${format.bytes(total.bytesIn)} in, ${format.bytes(total.bytesOut)} out`)}
  </div>`;
}

function Breakdown({ report, by, filters, sort }) {
  const next = by === 'api' ? 'version' : ['consumer', 'route', 'status', 'method'].find((name) => name !== by && !(name in filters));
  const name = ({ key }) => Object.values(key).filter(Boolean).join(' ') || '(none)';
  const columns = [
    { title: DIMENSIONS[by], cell: (row) => html`<a href=${linkWith({ ...row.key, by: next, top: null })}>${name(row)}</a>` },
    { title: 'Share', wide: true, cell: (row) => html`<progress aria-label="Share of requests" max=${report.total.requests || 1} value=${String(row.figures.requests)} />` },
    REQUESTS,
    report.previous && { title: 'Change', number: true, cell: (row) => change(row.figures.requests, row.previous.requests) },
    errorsColumn(report, filters),
    { title: '4xx', number: true, wide: true, cell: (row) => format.count(row.figures.clientErrors) },
    { title: 'p50', number: true, wide: true, cell: (row) => latency(row.figures, 'p50Millis') },
    P99,
    { title: 'Data', number: true, wide: true, sort: 'bytes', cell: (row) => format.bytes(bytes(row.figures)) },
  ];
  return html`
    <${Table} label="Usage" rows=${report.rows} rowKey=${name} ...${{ columns, sort }} empty="No requests in this period." />
    ${report.moreRows > 0 && html`<p class="more">
      <a href=${linkWith({ top: report.rows.length + 5 * ROWS })}>Show more</a> (${format.count(report.moreRows)} left; the CSV has all)
    </p>`}
    ${report.merged > 0 && html`<p class="more">${format.plural(report.merged, 'request')} with rare values were counted as (other).</p>`}`;
}

function View({ query }) {
  const { sort = 'requests', top = ROWS, first = date(Date.now() - 6 * STEP_MILLIS.day), last = date(Date.now()) } = query;
  const period = oneOf(PERIODS, query.period);
  const by = oneOf(DIMENSIONS, query.by);
  const step = STEPS[period] ?? 'day';
  const compare = query.compare === 'true';
  const filters = pick(query, Object.keys(DIMENSIONS));
  const selection = { ...filters, ...range(period, first, last), compare };
  const grouping = { by: by === 'version' ? 'api,version' : by, sort };
  // The period is rounded to steps. Rows and CSV use the rounded one, so that they add up to the totals.
  const rowsOf = ({ from, to }) => ({ ...selection, ...grouping, from, to });
  const seconds = step === 'minute' ? 10 : 60;
  const series = useData(() => get('usage', { ...selection, step }), [selection, step], seconds);
  const rows = useData(async () => series.data && get('usage', { ...rowsOf(series.data), top }), [selection, grouping, top, !series.data], 2 * seconds, series.data);
  const csv = useAction();
  const save = () => csv.run(() => download(`usage-by-${by}.csv`, 'usage', { ...rowsOf(series.data), format: 'csv' }));
  return html`
    <${Heading} title="Usage" note="Requests of all nodes${series.data ? ` from ${format.time(series.data.from)} to ${format.time(series.data.to)}` : ''}">
      <button onClick=${save} disabled=${csv.busy || !series.data}>Download CSV</button>
    <//>
    <div class="row controls">
      <${Select} label="Period" value=${period} options=${PERIODS} onChange=${(value) => setQuery({ period: value })} />
      ${period === 'days' && html`
        <${Field} label="First day (UTC)" type="date" value=${first} onChange=${(value) => setQuery({ first: value })} />
        <${Field} label="Last day (UTC)" type="date" value=${last} onChange=${(value) => setQuery({ last: value })} />`}
      <${Field} label="Consumer" placeholder="Any" value=${filters.consumer} onChange=${(consumer) => setQuery({ consumer })} />
      <label class="check">
        <input type="checkbox" name="compare" checked=${compare} onChange=${() => setQuery({ compare: compare ? null : true })} />
        Compare with the period before
      </label>
      <${Filters} values=${filters} />
    </div>
    <${Failure} error=${csv.error} />
    <${Loaded} result=${series}>${(report) => html`
      ${report.unknown?.map((text) => html`<p class="notice warning">${text}</p>`)}
      <${Totals} report=${report} />
      <${TrafficCharts} report=${report} step=${step} />
      <${Card} title="Breakdown" aside=${html`<${Tabs} label="Group by" name="by" value=${by} options=${DIMENSIONS} />`}>
        <${Loaded} result=${rows}>${(data) => html`<${Breakdown} report=${data} ...${{ by, filters, sort }} />`}<//>
      <//>`}
    <//>`;
}

export default { path: 'usage', title: 'Usage', icon: 'M5 20v-8M12 20V4M19 20V9', View };
