// The list of error groups, and one group with its samples.
import { html, useState } from '../vendor/preact.js';
import { link, linkWith, oneOf, pick, setQuery } from '../lib/address.js';
import { get, may, send, useAction, useData } from '../lib/api.js';
import { Chart } from '../lib/chart.js';
import { Card, Dialog, Facts, Failure, Field, Filters, Heading, Loaded, Name, Select, Table, Tabs, Time } from '../lib/components.js';
import { Matches, Tuning } from '../lib/firewall.js';
import * as format from '../lib/format.js';
import { affected, GroupTable, placeOf, State, titleOf } from '../lib/groups.js';
import { useMarks } from '../lib/marks.js';
import { STEP_MILLIS } from '../lib/period.js';

const STATES = { 'open,regressed': 'Unresolved', resolved: 'Resolved', muted: 'Muted', all: 'All' };
const KINDS = { '5xx,reset': '5xx and resets', '4xx': 'Rejections (4xx)', waf: 'Firewall', '4xx,5xx,reset,waf': 'All' };
const TRENDS = { minute: '1 hour', hour: '48 hours' };
const MUTES = { '1h': '1 hour', '24h': '1 day', '168h': '1 week', '': 'Until it is reopened' };
const ACTIONS = { resolve: 'resolved this', mute: 'muted this', reopen: 'reopened this', comment: 'commented' };
const MAX_GROUPS = 1000;

function Groups({ query, status }) {
  const state = oneOf(STATES, query.state);
  // Shared links can lack the firewall in the list of all kinds.
  const kind = oneOf(KINDS, query.status === '4xx,5xx,reset' ? `${query.status},waf` : query.status);
  const selection = { ...pick(query, ['route', 'upstream', 'consumer', 'from', 'to', 'limit']), status: kind, state: state === 'all' ? null : state };
  const result = useData(() => get('errors', selection), [selection], 5, status?.problems.map((problem) => problem.id).join());
  const times = Object.entries(pick(query, ['from', 'to'])).map(([name, value]) => [name, value.includes('T') ? format.time(value) : /^\d+[a-z]$/.test(value) ? `${value} ago` : value]);
  return html`
    <${Heading} title="Errors" note="From all nodes, grouped by route, endpoint and cause" />
    <div class="row controls">
      <${Select} label="Kind" value=${kind} options=${KINDS} onChange=${(value) => setQuery({ status: value })} />
      ${['route', 'upstream', 'consumer'].map((name) => html`
        <${Field} label=${format.capital(name)} placeholder="Any" value=${query[name]} onChange=${(value) => setQuery({ [name]: value })} />`)}
      <${Filters} values=${Object.fromEntries(times)} />
    </div>
    <${Card} title=${result.data ? format.plural(result.data.total, 'group') : 'Groups'}
      aside=${html`<${Tabs} label="State" name="state" value=${state} options=${STATES} />`}>
      <${Loaded} result=${result}>${({ groups, total, unknown, warnings }) => html`
        ${warnings?.map((text) => html`<p class="notice warning">${text}</p>`)}
        ${unknown?.map((text) => html`<p class="more">${text}</p>`)}
        <${GroupTable} groups=${groups} consumer=${query.consumer} empty="No errors match this selection." />
        ${groups.length < total && html`<p class="more">
          The latest ${format.count(groups.length)} are shown. ${groups.length < MAX_GROUPS && html`<a href=${linkWith({ limit: MAX_GROUPS })}>Show more</a>`}
        </p>`}`}
      <//>
    <//>
    ${kind === 'waf' && html`<${Tuning} />`}`;
}

function Actions({ group, change }) {
  const [muting, setMuting] = useState(false);
  const [length, setLength] = useState('1h');
  const action = useAction();
  const unresolved = group.state === 'open' || group.state === 'regressed';
  const toggle = unresolved ? 'resolve' : 'reopen';
  const mute = () => {
    setMuting(false);
    action.run(() => change('mute', { query: { for: length || null } }));
  };
  return html`
    <${Failure} error=${action.error} />
    ${unresolved && html`<button key="mute" onClick=${() => setMuting(true)}>Mute…</button>`}
    <button key="toggle" class="primary" onClick=${() => action.busy || action.run(() => change(toggle))}>${format.capital(toggle)}</button>
    ${muting && html`<${Dialog} title="Mute this error" onClose=${() => setMuting(false)}>
      <p>It is still counted, but no longer listed as unresolved or on the overview.</p>
      <${Select} label="For" value=${length} options=${MUTES} onChange=${setLength} />
      <div><button class="primary" onClick=${mute}>Mute</button></div>
    <//>`}`;
}

const Summary = ({ group }) => html`<${Card} title="Summary" aside=${html`<${State} group=${group} />`}>
  <${Facts} values=${{
    Type: group.status ? `${group.type} (${group.status})` : group.type,
    Route: group.route && html`<${Name} kind="route" name=${group.route} />`,
    Upstream: group.upstream && html`<${Name} kind="upstream" name=${group.upstream} />`,
    Endpoint: group.endpoint,
    Consumers: affected(group),
    'First seen': format.time(group.first, 'medium') + (group.regressedAt ? '' : `, with revision ${group.revision}`),
    'Last seen': format.time(group.last, 'medium'),
    Returned: group.regressedAt && `${format.time(group.regressedAt, 'medium')}, with revision ${group.revision}`,
    'Muted until': group.mutedUntil && format.time(group.mutedUntil),
  }} />
<//>`;

function Trend({ group, step, status }) {
  const marks = useMarks({ route: group.route, upstream: group.upstream }, status);
  const values = step === 'hour' ? group.hours : group.minutes;
  const current = Math.floor(Date.now() / STEP_MILLIS[step]);
  const times = values.map((_, index) => (current - values.length + 1 + index) * STEP_MILLIS[step]);
  return html`<${Card} title="Errors per ${step}" aside=${html`<${Tabs} label="Period" name="step" value=${step} options=${TRENDS} />`}>
    <${Chart} label="Errors per ${step}" ...${{ times, step, marks }} series=${[{ label: 'Errors', color: group.byClient ? 'amber' : 'red', bars: true, values }]} />
  <//>`;
}

function Samples({ samples }) {
  const [open, setOpen] = useState();
  const columns = [
    { title: 'Request', cell: (sample) => html`<button class="link" onClick=${() => setOpen(sample)}>${sample.method} ${sample.path || '(unreadable)'}</button>` },
    { title: 'Consumer', wide: true, cell: (sample) => sample.consumer || format.NONE },
    { title: 'Request id', wide: true, cell: (sample) => html`<code>${sample.requestId}</code>` },
    { title: 'Duration', number: true, cell: (sample) => format.millis(sample.durationMs) },
    { title: 'Time', number: true, cell: (sample) => html`<${Time} value=${sample.time} />` },
  ];
  return html`<${Card} title="Samples">
    <${Table} label="Samples" columns=${columns} rows=${samples} rowKey=${(sample) => sample.time + sample.requestId} empty="No samples." />
    ${open && html`<${Dialog} title="Sample request" onClose=${() => setOpen()}>
      <${Facts} values=${{
        Request: `${open.method} ${open.path} ${open.protocol.toUpperCase()}`,
        Status: open.status || '',
        Time: format.time(open.time, 'medium'),
        Node: open.node,
        Consumer: open.consumer,
        'Request id': open.requestId,
        'Trace id': open.traceId,
        Retries: open.retries,
        'Before upstream': format.millis(open.beforeUpstreamMs),
        Upstream: format.millis(open.upstreamMs),
        Total: format.millis(open.durationMs),
      }} />
      ${open.matches?.length > 0 && html`<h3>Matches of the firewall</h3><${Matches} matches=${open.matches} />`}
      <h3>Request headers</h3>
      <${Facts} values=${open.headers} />
    <//>`}
  <//>`;
}

const Consumers = ({ group }) => html`<${Card} title="Affected consumers">
  <${Table} label="Affected consumers" rows=${group.consumers} empty="These requests had no consumer." columns=${[
    { title: 'Consumer', cell: ({ consumer }) => html`<${Name} kind="consumer" name=${consumer} />` },
    { title: 'Errors', number: true, cell: ({ count }) => format.count(count) },
    { title: 'Share', number: true, cell: ({ count }) => format.share(count, group.count) },
  ]} />
<//>`;

function Activity({ activity, change }) {
  const action = useAction();
  const submit = (event) => {
    const form = event.target;
    event.preventDefault();
    action.run(() => change('comments', { json: { text: form.elements.text.value } }).then(() => form.reset()));
  };
  return html`<${Card} title="Activity"><div class="stack">
    ${activity.map((entry) => html`<div class="entry wrap">
      <small><b>${entry.by}</b> ${ACTIONS[entry.action]} · <${Time} value=${entry.time} /></small>${entry.text}
    </div>`)}
    ${change ? html`<form class="stack" onSubmit=${submit}>
      <label>Comment<textarea name="text" rows="2" maxlength="2000" required></textarea></label>
      <${Failure} error=${action.error} />
      <div><button disabled=${action.busy}>Add comment</button></div>
    </form>` : html`<p class="muted">The role operator is needed to resolve, mute and comment.</p>`}
  </div><//>`;
}

function Group({ id, query, status, user }) {
  const path = `errors/${encodeURIComponent(id)}`;
  const filters = pick(query, ['consumer']);
  const result = useData(() => get(path, filters), [path, filters]);
  const own = ({ countOfConsumer }) => (query.consumer ? `${countOfConsumer == null ? 'Some' : format.count(countOfConsumer)} of ` : '');
  const change = may(user, 'operator') && ((action, options) => send('POST', `${path}/${action}`, options).then(result.reload));
  return html`
    <${Loaded} result=${result}>${({ group, samples, activity }) => html`
      <${Heading} parent="errors" title=${titleOf(group)} note="${own(group)}${format.plural(group.count, 'request')} · ${placeOf(group)}">
        <${Filters} values=${filters} />
        ${change && html`<${Actions} group=${group} change=${change} />`}
      <//>
      <div class="grid"><${Summary} group=${group} /><${Trend} ...${{ group, status }} step=${oneOf(TRENDS, query.step)} /></div>
      ${group.matches?.length > 0 && html`<${Card} title="Matches of the firewall" aside=${html`<a href=${link('errors', { status: 'waf' })}>Proposed exclusions</a>`}>
        <${Matches} matches=${group.matches} />
      <//>`}
      <${Samples} samples=${samples} />
      <div class="grid"><${Consumers} group=${group} /><${Activity} activity=${activity} change=${change} /></div>`}
    <//>`;
}

export default { path: 'errors', title: 'Errors', icon: 'M12 3 2 20h20zM12 10v4M12 17v.1', View: Groups, Detail: Group };
