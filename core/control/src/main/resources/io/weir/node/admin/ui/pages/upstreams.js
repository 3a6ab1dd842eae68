// The list of upstreams, and one upstream.
import { html } from '../vendor/preact.js';
import { link, pick } from '../lib/address.js';
import { Card, Filters, Heading, Loaded, Name, Table } from '../lib/components.js';
import { endpointsOf, Summary, useEndpointTable, useEndpointUsage, useUpstreams } from '../lib/endpoints.js';
import * as format from '../lib/format.js';
import { ErrorsOf } from '../lib/groups.js';
import { List, Search, Toggle } from '../lib/list.js';
import { Source, Unconfigured } from '../lib/object.js';
import { periodOf, PeriodPicker } from '../lib/period.js';
import { ProblemsOf } from '../lib/problems.js';
import { Sessions } from '../lib/sessions.js';
import { Top, Totals, TrafficCharts, useSeries } from '../lib/traffic.js';

// Usage by endpoint is kept for less than a day.
const PERIODS = ['5m', '15m', '1h', '6h'];
const COLORS = ['teal', 'violet', 'slate', 'blue', 'pink'];

const rowKey = (row) => `${row.upstream} ${row.endpoint}`;
const needsAttention = (row) => row.tone !== 'good' && !row.outOfReach;

function Upstreams({ query, status, user }) {
  const result = useUpstreams(status);
  const period = periodOf(query, '15m', PERIODS);
  const { columns, withFigures, overlay } = useEndpointTable({ usage: useEndpointUsage(period.range), user, reload: result.reload });
  const rows = ({ upstreams }) => upstreams
    .filter(({ name }) => name === (query.upstream ?? name))
    .map((upstream) => ({ ...upstream, all: endpointsOf(upstream, status) }))
    .sort((a, b) => b.all.some(needsAttention) - a.all.some(needsAttention))
    .flatMap(({ name, all }) => (all.length ? all : [{ upstream: name, endpoint: format.NONE, state: 'None', tone: 'warning', reasons: [] }]).map((row) => ({ ...withFigures(row), all })))
    .filter((row) => !('down' in query) || needsAttention(row));
  const group = { of: (row) => row.upstream, head: (row) => html`<${Name} kind="upstream" name=${row.upstream} /> <${Summary} endpoints=${row.all} />` };
  return html`
    <${Heading} title="Upstreams" note="Endpoints with their traffic from all nodes, ${period.label}"><${PeriodPicker} period=${period} /><//>
    <div class="row controls">
      <${Search} query=${query} placeholder="Upstream or address" />
      <${Toggle} query=${query} name="down">Only what needs attention<//>
      <${Filters} values=${pick(query, ['upstream'])} />
    </div>
    ${overlay}
    <section class="card"><${Loaded} result=${result}>${(report) => html`
      <${List} label="Endpoints" ...${{ query, columns, rowKey, group }} rows=${rows(report)}
        words=${(row) => [row.upstream, row.endpoint]} empty=${'down' in query ? 'All endpoints are healthy.' : 'There are no upstreams.'} />`}
    <//></section>`;
}

function Upstream({ id: name, query, status, user }) {
  const filters = { upstream: name };
  const period = periodOf(query, '1h', PERIODS);
  const series = useSeries(filters, period);
  const result = useUpstreams(status);
  const usage = useEndpointUsage({ ...filters, ...period.range });
  const { columns, withFigures, overlay } = useEndpointTable({ usage, user, reload: result.reload });
  const upstream = result.data?.upstreams.find((one) => one.name === name);
  const present = upstream ? endpointsOf(upstream, status) : [];
  const former = (usage.totals?.rows ?? []).map(({ key }) => key.endpoint).filter((endpoint) => endpoint && !present.some((one) => one.endpoint === endpoint));
  const rows = [...present, ...former.map((endpoint) => ({ upstream: name, endpoint, state: 'Removed', reasons: [] }))].map(withFigures);
  const slowest = rows.filter((row) => usage.byMinute(name, row.endpoint)).sort((a, b) => b.figures.p99Millis - a.figures.p99Millis).slice(0, COLORS.length);
  const latencies = (times) => rows.filter((row) => slowest.includes(row)).map(({ endpoint }, index) => ({
    label: endpoint, color: COLORS[index], values: times.map((time) => usage.byMinute(name, endpoint).get(time)?.p50Millis ?? null),
  }));
  const note = upstream && `${format.plural(present.length, 'endpoint')} · ${upstream.balance} · ${upstream.tls === 'none' ? 'no TLS' : `TLS, ${upstream.tls}`}`;
  return html`
    <${Heading} parent="upstreams" title=${name} note=${note}>
      <a class="button" href=${link('requests', filters)}>Recent requests</a><${PeriodPicker} period=${period} />
    <//>
    ${result.data && !upstream && html`<${Unconfigured} kind="upstream" />`}
    <${ProblemsOf} ...${{ status, filters }} upstreams=${[name]} />
    ${overlay}
    <${Loaded} result=${series}>${(report) => html`<${Totals} ...${{ report, filters }} />`}<//>
    <${Card} title="Endpoints, ${period.label}">
      <${Loaded} result=${result}>${() => html`<${Table} label="Endpoints" ...${{ columns, rows, rowKey }} empty="There are no endpoints." />`}<//>
    <//>
    ${upstream && html`<${Sessions} upstream=${name} endpoints=${present} ...${{ query, user }} />`}
    ${series.data && html`<${TrafficCharts} report=${series.data} step=${period.step} ...${{ filters, status }} latencies=${slowest.length > 1 && period.step === 'minute' && latencies} />`}
    <div class="grid"><${ErrorsOf} ...${{ filters, period }} /><${Top} by="route" ...${{ filters, period }} /></div>
    ${upstream && html`<${Source} section="upstreams" ...${{ name, status }} />`}`;
}

export default { path: 'upstreams', title: 'Upstreams', icon: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h.1M8 17h.1', View: Upstreams, Detail: Upstream };
