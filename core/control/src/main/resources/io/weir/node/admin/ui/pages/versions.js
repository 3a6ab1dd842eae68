// Who uses which version of an API.
import { html } from '../vendor/preact.js';
import { link, pick } from '../lib/address.js';
import { get, path, useData } from '../lib/api.js';
import { Badge, Card, Empty, Filters, Loaded, Name, Table, Time } from '../lib/components.js';
import * as format from '../lib/format.js';
import { Search } from '../lib/list.js';

const MAX_APIS = 10;
const MAX_CALLERS = 8;

export const Deprecation = ({ of: { deprecated, sunset } }) => (deprecated || sunset
  ? html` <${Badge} tone="warning">${deprecated ? 'Deprecated' : 'Sunset'}<//>` : null);

async function load({ api, q = '' }) {
  const { routes } = await get('routes');
  const names = [...new Set(routes.filter((route) => route.versionBy).map((route) => route.name.split('/')[0]))]
    .filter((name) => name === (api ?? name) && name.toLowerCase().includes(q.toLowerCase()));
  const reports = await Promise.all(names.slice(0, MAX_APIS).map((name) => get(path`apis/${name}/versions`)));
  return { reports, more: names.length - reports.length, missing: [...new Set(reports.flatMap((report) => report.missing))] };
}

const COLUMNS = [
  { title: 'Caller', cell: ({ kind, name }) => (kind === 'consumer' ? html`<${Name} kind="consumer" name=${name} />` : name || '(other)') },
  { title: 'Hour', number: true, wide: true, cell: (caller) => format.count(caller.requests.hour) },
  { title: '24 hours', number: true, cell: (caller) => format.count(caller.requests.day) },
  { title: 'Total', number: true, wide: true, cell: (caller) => format.count(caller.requests.total) },
  { title: 'Last seen', number: true, cell: (caller) => caller.lastSeen && html`<${Time} value=${caller.lastSeen} />` },
];

function Version({ api, version }) {
  const route = `${api}/${version.name}`;
  const callers = version.callers.toSorted((a, b) => b.requests.day - a.requests.day);
  const note = [format.plural(callers.length, 'caller'), `${format.plural(version.requests.day, 'request')} in 24 hours`, version.sunset && `sunset ${version.sunset}`];
  return html`<${Card} title=${html`<${Name} kind="route" name=${route} /><${Deprecation} of=${version} />`}>
    <p class="muted">${note.filter(Boolean).join(' · ')}</p>
    <${Table} label="Callers of ${route}" rows=${callers.slice(0, MAX_CALLERS)} columns=${COLUMNS} empty="Nobody has used this version." />
    ${callers.length > MAX_CALLERS && html`<p class="more"><a href=${link('usage', { route, by: 'consumer', period: '30d' })}>All callers</a></p>`}
  <//>`;
}

export function Versions({ query, status }) {
  const selection = pick(query, ['api', 'q']);
  return html`
    <div class="row controls"><${Search} query=${query} placeholder="Name of an API" /><${Filters} values=${pick(query, ['api'])} /></div>
    <${Loaded} result=${useData(() => load(selection), [selection], 30, status?.revision)}>${({ reports, more }) => html`
      ${reports.map(({ api, versions }) => html`<div class="grid" key=${api}>${versions.map((version) => html`<${Version} ...${{ api, version }} />`)}</div>`)}
      ${!reports.length && html`<section class="card"><${Empty}>There are no such APIs with versions.<//></section>`}
      ${more > 0 && html`<p class="more">${format.plural(more, 'more API')}. Use the filter.</p>`}`}
    <//>`;
}
