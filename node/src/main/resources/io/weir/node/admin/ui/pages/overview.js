import { html } from '../vendor/preact.js';
import { link, setQuery } from '../lib/address.js';
import { get, useData } from '../lib/api.js';
import { Badge, Card, Heading, Loaded, Stat, Table } from '../lib/components.js';
import * as format from '../lib/format.js';
import { Rollout } from '../lib/rollout.js';
import { errorsColumn, latency, P99, REQUESTS, TrafficCharts } from '../lib/traffic.js';

const FIRST_PROBLEMS = 8;

// Where each kind of problem is followed up.
const TARGETS = {
  error: ({ id }) => html`<a href=${link('errors', {}, id)}>Details</a>`,
  upstream: ({ name }) => html`<a href=${link('upstreams', { upstream: name })}>Endpoints</a>`,
  node: () => html`<a href=${link('nodes')}>Show nodes</a>`,
  certificate: ({ name }) => html`<a href=${link('certificates', { q: name })}>Show certificate</a>`,
  confirmation: () => html`<a href=${link('configuration', { view: 'history' })}>Review</a>`,
  rollout: () => html`<a href=${link('configuration', { view: 'history' })}>History</a>`,
  alert: () => html`<a href=${link('errors')}>Show errors</a>`,
};

function Problem({ problem }) {
  const { severity, kind, name, text, since } = problem;
  return html`<li>
    <${Badge} tone=${severity}>${format.capital(severity)}<//>
    <p class="wrap">
      <span class="muted">${kind === 'error' ? 'Route' : format.capital(kind)} </span>
      <b>${name}</b>: ${since ? text.replace(/(?=: |$)/, ` since ${format.time(since)}`) : text}
    </p>
    ${TARGETS[kind]?.(problem)}
  </li>`;
}

function Problems({ problems, all }) {
  if (!problems.length) {
    return html`<p class="notice good"><b>Nothing is wrong.</b> Nodes, endpoints and certificates are healthy, with no firing alerts or new errors.</p>`;
  }
  const shown = all ? problems : problems.slice(0, FIRST_PROBLEMS);
  const more = shown.length < problems.length && html`<button onClick=${() => setQuery({ problems: 'all' })}>Show all ${problems.length}</button>`;
  return html`<${Card} title="What is wrong now" aside=${more}>
    <ul class="problems">
      ${shown.map((problem) => html`<${Problem} key=${problem.kind + problem.name + problem.id} problem=${problem} />`)}
    </ul>
  <//>`;
}

function Rates({ status: { lastMinute: now, members, revision, problems }, hour }) {
  const up = members.filter((member) => member.reachable && member.status === 'up').length;
  // Lost nodes are no longer members.
  const nodes = new Set([...members, ...problems.filter(({ kind }) => kind === 'node')].map((node) => node.name || node.address)).size;
  const note = (text) => text && `${text} in the last hour`;
  const busy = hour?.requests > 0;
  return html`<div class="grid stats">
    <${Stat} label="Requests now" value=${now && `${format.compact(now.requests / now.seconds)}/s`} note=${note(hour && format.count(hour.requests))} />
    <${Stat} label="Errors now" value=${now && format.share(now.errors, now.requests)} bad=${now?.errors} note=${note(hour && format.count(hour.errors))} />
    <${Stat} label="Latency p99 now" value=${now && latency(now)} note=${note(busy && latency(hour))} />
    <${Stat} label="Nodes up" value="${up} of ${nodes}" bad=${up < nodes} note="Revision ${revision}" />
  </div>`;
}

/** Those with the most errors, then the busiest. */
async function loadTop(by) {
  const [failing, busy] = await Promise.all(['errors', 'requests'].map((sort) => get('usage', { by, sort, top: 6 })));
  const rows = [...failing.rows.filter((row) => row.figures.errors).slice(0, 4), ...busy.rows];
  return { from: busy.from, to: busy.to, rows: [...new Map(rows.map((row) => [row.key[by], row])).values()].slice(0, 6) };
}

function Top({ by, next }) {
  const result = useData(() => loadTop(by), [by], 15);
  const title = `${format.capital(by)}s, last hour`;
  const name = { title: format.capital(by), cell: ({ key }) => html`<a href=${link('usage', { ...key, by: next })}>${key[by] || '(none)'}</a>` };
  return html`<${Card} title=${title} aside=${html`<a href=${link('usage', { by })}>All ${by}s</a>`}>
    <${Loaded} result=${result}>${(report) => html`
      <${Table} label=${title} rows=${report.rows} rowKey=${(row) => row.key[by]} columns=${[name, REQUESTS, errorsColumn(report), P99]}
        empty="No requests in the last hour." />`}
    <//>
  <//>`;
}

function View({ status, query, user }) {
  const hour = useData(() => get('usage', { step: 'minute' }), []);
  return html`
    <${Heading} title="Overview" note=${status && `The whole cluster, as seen by ${status.node} (Weir ${status.version})`} />
    <${Loaded} result=${{ data: status }}>${() => html`
      <${Problems} problems=${status.problems} all=${query.problems === 'all'} />
      ${status.rollouts?.map((rollout) => html`<${Rollout} key=${rollout.route} rollout=${rollout} user=${user} />`)}
      <${Rates} status=${status} hour=${hour.data?.total} />`}
    <//>
    <${Loaded} result=${hour}>${(report) => html`<${TrafficCharts} report=${report} step="minute" />`}<//>
    <div class="grid"><${Top} by="route" next="consumer" /><${Top} by="consumer" next="route" /></div>`;
}

export default { path: 'overview', title: 'Overview', icon: 'M3 12h4l3-8 4 16 3-8h4', View };
