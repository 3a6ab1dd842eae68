// The list of routes, and one route.
import { html } from '../vendor/preact.js';
import { AccessToRoute } from '../lib/access.js';
import { link, oneOf } from '../lib/address.js';
import { get, useData } from '../lib/api.js';
import { Card, Code, Failure, Heading, Loaded, Name, Tabs } from '../lib/components.js';
import { endpointsOf, Summary, useUpstreams } from '../lib/endpoints.js';
import * as format from '../lib/format.js';
import { ErrorsOf } from '../lib/groups.js';
import { List, Search } from '../lib/list.js';
import { Source, Unconfigured } from '../lib/object.js';
import { periodOf, PeriodPicker } from '../lib/period.js';
import { ProblemsOf } from '../lib/problems.js';
import { Rollout } from '../lib/rollout.js';
import { figuresBy, Top, Totals, TrafficCharts, trafficColumns, useSeries } from '../lib/traffic.js';
import { kindOf, Links, serves } from '../lib/wiring.js';
import { Explain } from './explain.js';
import { Deprecation, Versions } from './versions.js';

const VIEWS = { routes: 'Routes', versions: 'API versions' };

const useRoutes = (status) => useData(() => get('routes'), [], 60, status?.revision);
const conditions = (route) => ['hosts', 'methods', 'headers', 'query', 'cookies', 'conditions'].flatMap((name) => route[name] ?? [])
  .concat(route.versionBy && route.versionBy !== 'path' ? `version by ${route.versionBy}` : []);
const pathOf = ({ name, path = '', versionBy }) => (versionBy === 'path' ? `${path.replace(/\/(\*\*)?$/, '')}/${name.split('/').at(-1)}/**` : path);

/** The upstream in an item of `to`, such as "orders (weight 95)". Fixed responses, redirects and files have none. */
const upstreamIn = (text) => (/^((redirect|respond) \d|files .*, then )/.test(text) ? null : text.split(' ')[0]);

function Target({ text }) {
  const name = upstreamIn(text);
  return name ? html`<${Name} kind="upstream" name=${name} />${text.slice(name.length)}` : html`<span class="muted">${text}</span>`;
}

function All({ query, status }) {
  const usage = useData(() => get('usage', { by: 'route' }), [], 10).data;
  const figures = figuresBy(usage);
  const columns = [
    { title: 'Route', sort: 'name', value: (row) => row.name, cell: (row) => html`<${Name} kind="route" name=${row.name} /><${Deprecation} of=${row} />` },
    { title: 'Host and path', sort: 'path', value: pathOf, cell: (row) => html`<${Code} text=${pathOf(row)} /><small>${conditions(row).join(', ')}</small>` },
    { title: 'Policies', wide: true, cell: (row) => html`<span class="muted">${row.policies?.map(format.shorten).join(', ') ?? format.NONE}</span>` },
    { title: 'To', wide: true, cell: (row) => row.to.map((text) => html`<div><${Target} text=${text} /></div>`) },
    ...trafficColumns(usage).map((column) => ({ ...column, wide: column.sort !== 'errors' })),
  ];
  return html`<${Card} title="Last hour" aside=${html`<${Search} query=${query} placeholder="Name, host or path" />`}>
    <${Loaded} result=${useRoutes(status)}>${(report) => html`
      <${List} label="Routes" ...${{ query, columns }} rowKey=${(row) => row.name} empty="There are no routes."
        rows=${report.routes.map((route) => ({ ...route, key: { route: route.name }, figures: figures(route.name) }))}
        words=${(row) => [row.name, pathOf(row), conditions(row), row.policies, row.to]} />`}
    <//>
  <//>`;
}

function Routes({ query, status }) {
  if (query.view === 'explain') return html`<${Explain} query=${query} />`;
  const view = oneOf(VIEWS, query.view);
  return html`
    <${Heading} title="Routes" note=${view === 'versions' ? 'Who uses which version' : 'Where requests go'}>
      <${Tabs} label="View" name="view" value=${view} options=${VIEWS} />
      <a class="button" href=${link('routes', { view: 'explain' })}>Explain a request</a>
    <//>
    <${view === 'versions' ? Versions : All} ...${{ query, status }} />`;
}

/** The way of a request: listener, conditions, policies, upstream. */
function Flow({ route, status }) {
  const [listeners, policies] = useData(() => Promise.all([get('config/listeners'), get('config/policies')]), [], 600, status?.revision).data ?? [];
  const upstreams = useUpstreams(status).data?.upstreams;
  const serving = listeners?.objects.filter((listener) => serves(listener, route)) ?? [];
  const policy = (name) => {
    const kind = kindOf(policies?.objects.find((one) => one.name === name));
    return html`<div><b>${kind ? html`<${Links} page="policies" names=${[name]} />` : format.shorten(name)}</b> <span class="muted">${kind}</span></div>`;
  };
  const target = (text) => {
    const upstream = upstreams?.find(({ name }) => name === upstreamIn(text));
    return html`<div><${Target} text=${text} />${upstream && html`<p><${Summary} endpoints=${endpointsOf(upstream, status)} /></p>`}</div>`;
  };
  const stage = (title, items) => html`<li class="card"><small>${title}</small>${items}</li>`;
  return html`<ol class="flow" aria-label="The way of a request">
    ${stage('Listener', serving.map(({ name, value }) => html`<div><b><${Links} page="listeners" names=${[name]} /></b> <span class="muted">${value.address}${value.tls && ', TLS'}</span></div>`))}
    ${stage('Match', html`<div><code>${pathOf(route)}</code></div>${conditions(route).map((text) => html`<div class="muted">${text}</div>`)}`)}
    ${stage('Policies', route.policies?.map(policy) ?? html`<div class="muted">None</div>`)}
    ${stage(route.to.some(upstreamIn) ? 'Upstream' : 'Response', route.to.map(target))}
  </ol>`;
}

function Route({ id: name, routes, query, status, user }) {
  const filters = { route: name };
  const period = periodOf(query, '1h');
  const series = useSeries(filters, period);
  const route = routes.find((one) => one.name === name);
  const note = route?.versionBy && html`A version of the API <a class="count" href=${link('routes', { view: 'versions', api: name.split('/')[0] })}>${name.split('/')[0]}</a>
    ${route.sunset && `, sunset ${route.sunset}`}<${Deprecation} of=${route} />`;
  return html`
    <${Heading} parent="routes" title=${name} note=${note}>
      <a class="button" href=${link('requests', filters)}>Recent requests</a><${PeriodPicker} period=${period} />
    <//>
    ${route ? html`<${Flow} ...${{ route, status }} />` : html`<${Unconfigured} kind="route" />`}
    <${ProblemsOf} ...${{ status, filters }} upstreams=${route?.to.map(upstreamIn)} />
    ${status?.rollouts?.filter((rollout) => rollout.route === name).map((rollout) => html`<${Rollout} ...${{ rollout, user }} />`)}
    <${Loaded} result=${series}>${(report) => html`<${Totals} ...${{ report, filters }} /><${TrafficCharts} step=${period.step} ...${{ report, filters, status }} />`}<//>
    <div class="grid"><${ErrorsOf} ...${{ filters, period }} /><${Top} by="consumer" ...${{ filters, period }} /></div>
    ${route && html`<${AccessToRoute} route=${name} status=${status} />`}
    ${route && html`<${Source} section=${route.versionBy ? 'apis' : 'routes'} name=${name.split('/')[0]} status=${status} />`}`;
}

/** Shared links can name the form as #/routes/explain. */
function Detail(props) {
  const { data, error } = useRoutes(props.status);
  if (!data) return html`<${Loaded} result=${{ error }} />`;
  const explains = props.id === 'explain' && !data.routes.some(({ name }) => name === 'explain');
  return html`<${Failure} error=${error} /><${explains ? Explain : Route} ...${props} routes=${data.routes} />`;
}

export default { path: 'routes', title: 'Routes', icon: 'M3 12h6l5-6h7M9 12l5 6h7', View: Routes, Detail };
