import { html, useState } from '../vendor/preact.js';
import { link, oneOf } from '../lib/address.js';
import { get, may, path, send, useData } from '../lib/api.js';
import { Badge, Card, Dialog, Form, Heading, Input, Loaded, Table, Tabs } from '../lib/components.js';
import * as format from '../lib/format.js';
import { List, Search } from '../lib/list.js';
import { figuresBy, REQUESTS, trafficColumns } from '../lib/traffic.js';

const VIEWS = { consumers: 'Consumers', versions: 'API versions' };
const NEAR = 0.5;
const NAMED_CALLERS = 8;

const hex = (bytes) => [...new Uint8Array(bytes)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
const consumerLink = (consumer) => html`<a href=${link('usage', { consumer })}>${consumer}</a>`;

/** The key is made here; the node only gets its hash. */
function NewConsumer({ onClose }) {
  const [key, setKey] = useState();
  const [doubts, setDoubts] = useState([]);
  const create = async ({ name, plan, groups }) => {
    if (!crypto.subtle) throw new Error('Keys can only be made over HTTPS or on localhost. Use weir key new.');
    const secret = hex(crypto.getRandomValues(new Uint8Array(32)));
    const sha256 = hex(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(secret)));
    const json = { plan: plan.trim() || undefined, groups: groups.match(/[^\s,]+/g) ?? undefined, 'api-keys': [{ sha256 }] };
    const put = (query) => send('PUT', path`config/consumers/${name.trim()}`, { query, json, headers: { 'If-None-Match': '*' } });
    const { unknownNames = [], restoredAccess = [] } = await put({ 'dry-run': true });
    const found = [...unknownNames, ...restoredAccess.map((action) => `this will ${action}`)];
    setDoubts(found);
    if (found.some((text) => !doubts.includes(text))) return;
    await put({});
    setKey(secret);
  };
  return html`<${Dialog} title="New consumer" onClose=${onClose}>${key
    ? html`<p class="notice good" role="status">The consumer exists on all nodes. Copy its API key now: it is not shown again.</p><pre>${key}</pre>`
    : html`<${Form} button=${doubts.length ? 'Create anyway' : 'Create with a key'} onSubmit=${create}>
      <${Input} label="Name" name="name" maxlength="200" required autofocus />
      <${Input} label="Plan (optional)" name="plan" />
      <${Input} label="Groups, separated by commas (optional)" name="groups" />
      ${doubts.map((text) => html`<p class="notice warning" role="alert">Not created yet: ${text}</p>`)}
    <//>`}
  <//>`;
}

function NearLimits() {
  const result = useData(() => get('limits/consumers'), [], 15);
  return html`<${Card} title="Near a limit"><${Loaded} result=${result}>${({ limits }) => html`
    <${Table} label="Near a limit" rows=${limits.filter((limit) => limit.used >= NEAR).slice(0, 20)} empty="Nobody has used half of a bucket or quota." columns=${[
      { title: 'Consumer', cell: (limit) => consumerLink(limit.consumer) },
      { title: 'Limit', cell: ({ limit }) => html`${limit.policy}<small>${limit.quota
        ? `${format.count(limit.quota.used)} of ${format.count(limit.quota.requests)} until ${format.time(limit.quota.resetsAt)}`
        : `burst ${format.count(limit.burst)}`}</small>` },
      { title: 'Used', number: true, cell: ({ used }) => html`<progress class="wide" aria-label="Used" value=${String(used)} /> ${format.percent(used)}` },
    ]} />`}
  <//><//>`;
}

function Consumers({ query, status }) {
  const result = useData(() => get('config/consumers'), [], 60, status?.revision);
  const usage = useData(() => get('usage', { by: 'consumer', from: '24h' }), [], 15).data;
  const figures = figuresBy(usage);
  const columns = [
    { title: 'Consumer', sort: 'name', value: (row) => row.name, cell: (row) => consumerLink(row.name) },
    { title: 'Plan', wide: true, cell: (row) => row.plan ?? format.NONE },
    { title: 'Groups', wide: true, cell: (row) => [row.groups ?? format.NONE].flat().join(', ') },
    { title: 'Keys', wide: true, number: true, cell: (row) => row['api-keys']?.length ?? 0 },
    ...trafficColumns(usage),
  ];
  return html`
    <${NearLimits} />
    <${Card} title="Configured consumers, last 24 hours" aside=${html`<${Search} query=${query} placeholder="Name, plan, group" />`}>
      <${Loaded} result=${result}>${({ objects }) => html`
        <${List} label="Consumers" ...${{ query, columns }} rowKey=${(row) => row.name} words=${(row) => [row.name, row.plan, row.groups]} empty="There are no consumers."
          rows=${objects.map(({ name, value }) => ({ ...value, name, key: { consumer: name }, figures: figures(name) }))} />`}
      <//>
    <//>`;
}

async function loadVersions() {
  const [{ routes }, totals, callers] = await Promise.all([get('routes'), ...['route', 'route,consumer'].map((by) => get('usage', { by, from: '7d' }))]);
  const figures = figuresBy(totals);
  const versions = routes.filter((route) => route.versionBy).map((route) => ({
    ...route,
    figures: figures(route.name),
    callers: callers.rows.filter((row) => row.key.route === route.name).map((row) => row.key.consumer || '(anonymous)'),
  }));
  return { versions, merged: callers.merged, missing: totals.missing };
}

function Versions({ query, status }) {
  const result = useData(loadVersions, [], 60, status?.revision);
  const columns = [
    { title: 'Version', cell: (row) => html`<div><a href=${link('usage', { route: row.name, by: 'consumer', period: '7d' })}>${row.name}</a></div>
      ${row.deprecated && html`<${Badge} tone="warning">Deprecated<//>`}<small>${row.sunset && `Sunset ${row.sunset}`}</small>` },
    { title: 'Used by', cell: ({ callers }) => html`${format.plural(callers.length, 'consumer')}
      <small>${callers.slice(0, NAMED_CALLERS).join(', ')}${callers.length > NAMED_CALLERS && ', …'}</small>` },
    { ...REQUESTS, sort: null },
  ];
  return html`<${Card} title="Last 7 days" aside=${html`<${Search} query=${query} placeholder="Version or consumer" />`}>
    <${Loaded} result=${result}>${({ versions, merged }) => html`
      ${merged > 0 && html`<p class="notice warning">Rare consumers may be missing: ${format.plural(merged, 'request')} were counted as (other).</p>`}
      <${List} label="Versions" ...${{ query, columns }} rows=${versions} words=${(row) => [row.name, row.callers]} empty="There are no APIs with versions." />`}
    <//>
  <//>`;
}

function View({ query, status, user }) {
  const [creating, setCreating] = useState(false);
  const view = oneOf(VIEWS, query.view);
  return html`
    <${Heading} title="Consumers and versions">
      ${(may(user, 'admin') || user.part) && html`<button class="primary" onClick=${() => setCreating(true)}>New consumer…</button>`}
    <//>
    <${Tabs} label="View" name="view" value=${view} options=${VIEWS} />
    <${view === 'versions' ? Versions : Consumers} ...${{ query, status }} />
    ${creating && html`<${NewConsumer} onClose=${() => setCreating(false)} />`}`;
}

export default { path: 'consumers', title: 'Consumers', icon: 'M8 8a4 4 0 1 0 8 0a4 4 0 1 0-8 0M4 21c0-7 16-7 16 0', View };
