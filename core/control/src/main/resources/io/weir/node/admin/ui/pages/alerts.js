import { html, useState } from '../vendor/preact.js';
import { link } from '../lib/address.js';
import { get, may, path, send, useAction, useData } from '../lib/api.js';
import { Badge, Card, Empty, Failure, Heading, Loaded, Name, Table, Time } from '../lib/components.js';
import * as format from '../lib/format.js';
import { List, Search } from '../lib/list.js';
import { subjectLabel } from '../lib/problems.js';

const STATES = { firing: ['Firing', 'critical'], pending: ['Pending', 'warning'], ok: ['OK', 'good'] };
const MAX_HISTORY = 20;

const rank = (alert) => Object.keys(STATES).indexOf(alert.state);
const subject = ({ subject: one }) => (['route', 'upstream', 'consumer'].includes(one.kind)
  ? html`<${Name} ...${one} />`
  : html`<a href=${one.page}>${format.shorten(one.name) || subjectLabel(one)}</a>`);

const notified = ([last]) => (last
  ? html`<span class=${last.error ? 'bad' : ''}>${format.capital(last.to)} ${last.status}</span><small>${last.error || `${last.event}, ${format.time(last.time)}`}</small>`
  : html`<span class="muted">None</span>`);

function History({ alerts }) {
  const periods = alerts.flatMap((alert) => alert.history.map((period) => ({ ...period, alert }))).sort((a, b) => Date.parse(b.from) - Date.parse(a.from));
  return html`<${Card} title="When they fired"><${Table} label="When they fired" rows=${periods.slice(0, MAX_HISTORY)} empty="No alert has fired." columns=${[
    { title: 'Alert', cell: ({ alert }) => alert.name },
    { title: 'From', cell: ({ from }) => html`<${Time} value=${from} />` },
    { title: 'Duration', cell: ({ from, to }) => `${format.duration(Math.max(0, (Date.parse(to) || Date.now()) - Date.parse(from)))}${to ? '' : ' so far'}` },
    { title: 'Value at the start', wide: true, cell: ({ value }) => value },
  ]} /><//>`;
}

function View({ query, status, user }) {
  const result = useData(() => get('alerts'), [], 5, status?.problems.length);
  const action = useAction();
  const [tested, setTested] = useState();
  const test = ({ name }) => action.run(async () => setTested(await send('POST', path`alerts/${name}/test`)));
  const columns = [
    { title: 'Alert', cell: (alert) => html`<b>${alert.name}</b><small><code>${alert.when}</code></small><small>${alert.description}</small><small class="phone">${alert.value}</small>` },
    { title: 'State', cell: ({ state, since }) => html`<${Badge} tone=${STATES[state][1]}>${STATES[state][0]}<//><small>${since && `since ${format.time(since)}`}</small>` },
    { title: 'Now', wide: true, cell: (alert) => format.shortenWords(alert.summary) || html`<span class="muted">${alert.value || 'Not measured yet'}</span>` },
    { title: 'Subject', cell: subject },
    { title: 'Last notification', wide: true, cell: (alert) => notified(alert.notifications) },
    may(user, 'operator') && { title: 'Actions', number: true, wide: true, cell: (alert) => html`<button class="quiet" disabled=${action.busy} onClick=${() => test(alert)}>Send a test</button>` },
  ];
  return html`
    <${Heading} title="Alerts" note=${result.data?.decidedBy && `Evaluated by ${result.data.decidedBy}, with the figures of all nodes`} />
    <${Failure} error=${action.error} />
    ${tested && html`<p class="notice ${tested.notifications.some(({ error }) => error) ? 'critical' : 'plain'}" role="status">
      Test of ${tested.name}: ${tested.notifications.map(({ to, status: outcome, error }) => `${to} ${outcome}${error && ` (${error})`}`).join(', ') || 'it has no receivers'}.
    </p>`}
    <${Loaded} result=${result}>${({ alerts }) => (alerts.length ? html`
      <${Card} title=${format.plural(alerts.length, 'rule')} aside=${html`<${Search} query=${query} placeholder="Name or condition" />`}>
        <${List} label="Alerts" ...${{ query, columns }} rows=${alerts.toSorted((a, b) => rank(a) - rank(b))} rowKey=${(alert) => alert.name} words=${(alert) => [alert.name, alert.when]} />
      <//>
      <${History} alerts=${alerts} />` : html`<section class="card"><${Empty}>
        <b>There are no alerts.</b><br />Add one to the <a class="count" href=${link('configuration')}>configuration</a>:<br />
        <code>${'alerts: [{ name: failing, when: "errors(*) > 5% for 2m", to: [] }]'}</code>
      <//></section>`)}
    <//>`;
}

export default { path: 'alerts', title: 'Alerts', icon: 'M6 17V11a6 6 0 0 1 12 0v6l2 1H4zM10 21h4', View };
