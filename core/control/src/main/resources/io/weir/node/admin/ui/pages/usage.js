import { html } from '../vendor/preact.js';
import { linkWith, oneOf, pick, setQuery } from '../lib/address.js';
import { get, useData } from '../lib/api.js';
import { CsvButton } from '../lib/billing.js';
import { Card, Field, Filters, Heading, Loaded, Select, Stat, Table, Tabs } from '../lib/components.js';
import * as format from '../lib/format.js';
import { date, month, NO_ZOOM, periodOf, PERIODS, STEP_MILLIS, Zoomed } from '../lib/period.js';
import { alarm, countColumn, DENIED, errorsColumn, Gaps, latency, P99, REQUESTS, TrafficCharts, useSeries } from '../lib/traffic.js';

const DIMENSIONS = { route: 'Route', api: 'API', version: 'Version', consumer: 'Consumer', key: 'Key', upstream: 'Upstream', method: 'Method', status: 'Status', outcome: 'Outcome', region: 'Region', country: 'Country', asn: 'ASN' };
const OF_LOCATION = ['country', 'asn'];
const OF_CONSUMER = ['consumer', 'key'];
const GROUPINGS = { version: 'api,version', key: 'consumer,key' };
const LONG_PERIODS = { '365d': 'Last 365 days', month: 'This month', 'last-month': 'Last month', days: 'Choose days…' };
const ALL_PERIODS = { ...Object.fromEntries(Object.entries(PERIODS).map(([name, text]) => [name, `Last ${text}`])), ...LONG_PERIODS };
const ROWS = 100;

const bytes = (figures) => figures.bytesIn + figures.bytesOut;
const change = (now, before) => (before ? format.signedPercent(now / before - 1) : now ? 'new' : format.NONE);

function range(period, first, last) {
  if (period === 'month') return month(0);
  if (period === 'last-month') return month(-1);
  if (period !== 'days') return { from: period };
  // The API's end is exclusive. It also reports dates that are invalid.
  return { from: first, to: Date.parse(last) ? date(Math.min(Date.parse(last), Date.now()) + STEP_MILLIS.day) : last };
}

function Totals({ report: { total, previous } }) {
  const stat = (label, read, unit, note, tone) => {
    const before = previous && read(previous.total);
    const comparison = before ? `${change(read(total), before)} from ${unit(before)}` : 'None in the period before';
    return html`<${Stat} ...${{ label, tone }} value=${total.requests ? unit(read(total)) : null} note=${previous ? comparison : total.requests > 0 && note} />`;
  };
  return html`<div class="grid stats">
    ${stat('Requests', (figures) => figures.requests, format.count, `${format.count(total.clientErrors)} with 4xx`)}
    ${stat('Forwarded', (figures) => figures.forwarded, format.count, `${format.count(total.denied)} denied`)}
    ${stat('Errors (5xx)', (figures) => figures.errors, format.count, `${format.share(total.errors, total.requests)} of requests`, alarm(total.errors, total.requests))}
    ${stat('Latency p99', (figures) => figures.p99Millis, format.millis, `Median ${latency(total, 'p50Millis')}`)}
    ${stat('Data', bytes, format.bytes, `${format.bytes(total.bytesIn)} in, ${format.bytes(total.bytesOut)} out`)}
  </div>`;
}

/** Usage by location is not kept by consumer. */
function combines(names) {
  return ![OF_LOCATION, OF_CONSUMER].every((group) => group.some((name) => names.includes(name)));
}

function groupings(by, filters, status) {
  const offered = (name) => (name === 'region' ? status?.members.some(({ region }) => region) : combines([name, ...Object.keys(filters)]));
  return Object.fromEntries(Object.entries(DIMENSIONS).filter(([name]) => name === by || offered(name)));
}

function Breakdown({ report, by, filters, sort }) {
  const next = by === 'api' ? 'version' : ['consumer', 'route', 'status', 'method'].find((name) => name !== by && !(name in filters) && combines([name, by, ...Object.keys(filters)]));
  const name = ({ key }) => Object.values(key).filter(Boolean).join(' ') || '(none)';
  const columns = [
    { title: DIMENSIONS[by], cell: (row) => html`<a href=${linkWith({ ...row.key, by: next, top: null })} title=${name(row)}>${format.shorten(name(row))}</a>` },
    { title: 'Share', wide: true, cell: (row) => html`<progress aria-label="Share of requests" max=${report.total.requests || 1} value=${String(row.figures.requests)} />` },
    REQUESTS,
    report.previous && { title: 'Change', number: true, cell: (row) => change(row.figures.requests, row.previous.requests) },
    countColumn('Forwarded', 'forwarded'),
    DENIED,
    errorsColumn(report, filters),
    countColumn('4xx', 'clientErrors'),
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

function View({ query, status }) {
  const { sort = 'requests', top = ROWS, first = date(Date.now() - 6 * STEP_MILLIS.day), last = date(Date.now()) } = query;
  const usual = periodOf(query, '1h');
  const long = !usual.zoomed && Object.hasOwn(LONG_PERIODS, query.period);
  const period = long ? { name: query.period, range: range(query.period, first, last), step: 'day' } : usual;
  const { step } = period;
  const by = oneOf(DIMENSIONS, query.by);
  const compare = query.compare === 'true';
  const filters = pick(query, Object.keys(DIMENSIONS));
  const selection = { ...filters, ...period.range, compare };
  const grouping = { by: GROUPINGS[by] ?? by, sort };
  // The period is rounded to steps. Rows and CSV use the rounded one, so that they add up to the totals.
  const rowsOf = ({ from, to }) => ({ ...selection, ...grouping, from, to });
  const series = useSeries({ ...filters, compare }, period);
  const rows = useData(async () => series.data && get('usage', { ...rowsOf(series.data), top }), [selection, grouping, top, !series.data], 120, series.data);
  return html`
    <${Heading} title="Usage" note="Requests of all nodes${series.data ? ` from ${format.time(series.data.from)} to ${format.time(series.data.to)}` : ''}">
      <${CsvButton} filters=${filters} query=${series.data && rowsOf(series.data)}>Download CSV<//>
    <//>
    <div class="row controls">
      <${Select} label="Period" value=${period.name ?? ''} options=${period.zoomed ? { '': 'Zoomed', ...ALL_PERIODS } : ALL_PERIODS} onChange=${(value) => setQuery({ ...NO_ZOOM, period: value })} />
      ${period.name === 'days' && html`
        <${Field} label="First day (UTC)" type="date" value=${first} onChange=${(value) => setQuery({ first: value })} />
        <${Field} label="Last day (UTC)" type="date" value=${last} onChange=${(value) => setQuery({ last: value })} />`}
      <${Field} label="Consumer" placeholder="Any" value=${filters.consumer} onChange=${(consumer) => setQuery({ consumer })} />
      <label class="check">
        <input type="checkbox" name="compare" checked=${compare} onChange=${() => setQuery({ compare: compare ? null : true })} />
        Compare with the period before
      </label>
      <${Zoomed} period=${period} />
      <${Filters} values=${Object.fromEntries(Object.entries(filters).filter(([name, value]) => name !== 'consumer' || !value))} />
    </div>
    <${Loaded} result=${series}>${(report) => html`
      ${report.unknown?.map((text) => html`<p class="notice warning">${text}</p>`)}
      <${Gaps} report=${report} />
      <${Totals} report=${report} />
      <${TrafficCharts} ...${{ report, step, filters, status }} />
      <${Card} title="Breakdown" aside=${html`<${Tabs} label="Group by" name="by" value=${by} options=${groupings(by, filters, status)} />`}>
        ${OF_LOCATION.includes(by) && rows.data?.rows.some(({ key }) => key[by] === '') && html`<p class="notice">Requests are listed under (none) unless <code>defaults.geo.usage</code> had <code>${by}</code> at their time.</p>`}
        <${Loaded} result=${rows}>${(data) => html`<${Breakdown} report=${data} ...${{ by, filters, sort }} />`}<//>
      <//>`}
    <//>`;
}

export default { path: 'usage', title: 'Usage', icon: 'M5 20v-8M12 20V4M19 20V9', View };
