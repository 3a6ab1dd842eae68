// The findings of /v1/status, each with a link to where it is followed up.
import { html } from '../vendor/preact.js';
import { link, linkWith, search } from './address.js';
import { get, useData } from './api.js';
import { Badge, Card } from './components.js';
import * as format from './format.js';
import { concerns } from './marks.js';

const FIRST = 8;
const RECENT = { period: '15m' };
/** An error that was not seen for this long has stopped. */
const QUIET_MILLIS = 90e3;

/** The name of an endpoint's finding is UPSTREAM/ENDPOINT. */
const upstreamOf = ({ name }) => name.split('/')[0];

const TARGETS = {
  error: ({ id }) => ['Details', link('errors', {}, id)],
  upstream: ({ name }) => ['Show upstream', link('upstreams', RECENT, name)],
  endpoint: (problem) => ['Show upstream', link('upstreams', RECENT, upstreamOf(problem))],
  node: () => ['Show nodes', link('nodes')],
  region: () => ['Show regions', link('nodes')],
  webhook: ({ name }) => ['Show receiver', link('events', {}, name)],
  backup: () => ['Show backups', link('backups')],
  budget: () => ['Show budgets', link('budgets')],
  bill: ({ name }) => ['Show bill', link('bills', { month: name })],
  model: ({ name }) => ['Show spending', link('spending', { model: name })],
  certificate: ({ name }) => ['Show certificate', link('certificates', { q: name })],
  confirmation: () => ['Review', link('history')],
  revision: ({ name }) => ['Show change', link('history', {}, name)],
  rollout: ({ name }) => ['Show route', link('routes', {}, name)],
  alert: ({ alert }) => (alert ? [subjectLabel(alert.subject), alert.subject.page + (alert.subject.page.includes('?') ? '' : search(RECENT))] : ['Show alerts', link('alerts')]),
};

export const subjectLabel = ({ kind }) => `Show ${{ all: 'details', api: 'API', policy: 'limit' }[kind] ?? kind}`;

/** Pages have a button in place of the command. */
export const withoutCommand = (text) => format.shortenWords(text.replace(/\. To undo: .*/, ''));

function Sentence({ problem: { kind, name, text, since, group, stopped } }) {
  const start = since && `since ${format.time(since)}`;
  if (kind === 'alert') {
    const [, what, figures] = text.match(/^(?:firing: )?(.*?)(: .*)?$/s);
    return html`<b>${format.shortenWords(what)}</b>${figures}<small>Alert ${name}, firing ${start}</small>`;
  }
  if (kind === 'endpoint') {
    const [state, ...reason] = text.split(': ');
    return html`<b>${name.slice(name.indexOf('/') + 1)} is ${state}</b>: ${reason.join(': ')}<small>Endpoint of ${format.shorten(upstreamOf({ name }))}</small>`;
  }
  if (kind === 'revision') return html`<b>Revision ${name}</b> ${withoutCommand(text)}<small>${format.capital(start)}</small>`;
  const note = [{ error: 'Route' }[kind] ?? format.capital(kind), start, stopped && `last at ${format.time(group.last)}`];
  return html`<b title=${name}>${format.shorten(name)}</b>: ${text}<small>${note.filter(Boolean).join(', ')}</small>`;
}

const isHere = (href) => href.split('?')[0] === location.hash.split('?')[0];

const Items = ({ problems }) => html`<ul class="problems">${problems.map((problem, index) => {
  const [label, href] = TARGETS[problem.kind]?.(problem) ?? [];
  return html`<li key=${problem.kind + problem.name + (['revision', 'model', 'region', 'upstream'].includes(problem.kind) ? index : problem.id)}>
    <${Badge} tone=${!problem.stopped && problem.severity}>${problem.stopped ? 'Stopped' : format.capital(problem.severity)}<//>
    <p class="wrap"><${Sentence} problem=${problem} /></p>
    ${href && !isHere(href) && html`<a href=${href}>${label}</a>`}
  </li>`;
})}</ul>`;

/** The findings, with their `alert` or error `group`, and whether they have `stopped`. */
function useProblems(status) {
  const problems = status?.problems ?? [];
  const of = (wanted) => problems.filter(({ kind }) => kind === wanted).map(({ name, id }) => id || name);
  const alerts = useData(async () => of('alert').length > 0 && get('alerts'), [], 60, of('alert').join()).data?.alerts;
  const groups = useData(async () => of('error').length > 0 && get('errors', { state: 'open,regressed', status: '5xx,reset', limit: 20 }), [], 10, of('error').join()).data?.groups;
  return problems.map((problem) => {
    const group = groups?.find(({ id }) => id === problem.id);
    const alert = problem.kind === 'alert' && alerts?.find(({ name }) => name === problem.name);
    return { ...problem, alert, group, stopped: Date.now() - Date.parse(group?.last) > QUIET_MILLIS };
  });
}

export function Problems({ status, all }) {
  const problems = useProblems(status);
  const [current, stopped] = [problems.filter((one) => !one.stopped), problems.filter((one) => one.stopped)];
  const shown = all ? current : current.slice(0, FIRST);
  const more = shown.length < current.length && html`<a href=${linkWith({ problems: 'all' })}>Show all ${current.length}</a>`;
  return html`
    ${current.length
      ? html`<${Card} title="What is wrong now" aside=${more}><${Items} problems=${shown} /><//>`
      : html`<p class="card calm"><b>Nothing is wrong.</b> Nodes, endpoints and certificates are healthy, with no firing alerts or current errors.</p>`}
    ${stopped.length > 0 && html`<${Card} title="Recently"><${Items} problems=${stopped} /><//>`}`;
}

/** What is wrong with one route, consumer or revision, or with `upstreams`. Errors are left to the page's own list. */
export function ProblemsOf({ status, filters, upstreams = [] }) {
  const problems = useProblems(status).filter((problem) => ({
    alert: () => problem.alert && concerns(problem.alert, filters),
    upstream: () => upstreams.includes(problem.name),
    endpoint: () => upstreams.includes(upstreamOf(problem)),
    rollout: () => problem.name === filters.route,
    revision: () => problem.name === filters.revision || problem.text.includes(` that ${filters.route} served `),
  })[problem.kind]?.());
  return problems.length ? html`<${Card} title="What is wrong"><${Items} problems=${problems} /><//>` : null;
}
