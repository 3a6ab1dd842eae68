import { html, useState } from '../vendor/preact.js';
import { link, pick } from '../lib/address.js';
import { get, may, path, send, useAction, useData } from '../lib/api.js';
import { Badge, Dialog, Failure, Filters, Form, Heading, Input, Loaded } from '../lib/components.js';
import * as format from '../lib/format.js';
import { List, Search, Toggle } from '../lib/list.js';
import { figuresBy, latency } from '../lib/traffic.js';

const SECONDS = 3;
const TONES = { Down: 'critical', Draining: 'warning', Reduced: 'warning', Healthy: 'good' };

const health = (row) => (!row.usable ? 'Down' : row.draining ? 'Draining' : row.reduced ? 'Reduced' : 'Healthy');

function Weight({ row, onClose }) {
  const save = async ({ weight }) => {
    await send('PATCH', path`config/upstreams/${row.upstream}/endpoints/${row.endpoint}`, { json: { weight: Number(weight) } });
    onClose();
  };
  return html`<${Dialog} title="${row.endpoint} of ${row.upstream}" onClose=${onClose}>
    <${Form} button="Set weight" onSubmit=${save}>
      <${Input} label="Weight" name="weight" type="number" min="0" max="1000" defaultValue=${row.weight} required autofocus />
      <p class="muted">This changes the configuration. With 0, the endpoint gets no new requests.</p>
    <//>
  <//>`;
}

function View({ query, status, user }) {
  const result = useData(() => get('upstreams'), [], 2, JSON.stringify([status?.revision, status?.problems]));
  const figures = figuresBy(useData(() => get('usage/live', { by: 'upstream,endpoint', seconds: SECONDS }), [], 1).data);
  const [edited, setEdited] = useState();
  const action = useAction();
  const drain = (row) => action.run(async () => {
    const { missing } = await send('POST', path`upstreams/${row.upstream}/endpoints/${row.endpoint}/${row.draining ? 'undrain' : 'drain'}`);
    result.reload();
    if (missing.length) throw new Error(`The change is stored, but ${missing.join(', ')} has not confirmed it yet.`);
  });
  const rows = (report) => report.upstreams
    .filter(({ name }) => name === (query.upstream ?? name))
    .flatMap(({ name, endpoints }) => endpoints.map((one) => ({ ...one, upstream: name, figures: figures(name, one.endpoint) })))
    .filter((row) => !('down' in query) || !row.usable);
  const number = (title, sort, value, cell = value) => ({ title, sort, value, cell, number: true, wide: true });
  const columns = [
    { title: 'Endpoint', sort: 'name', value: (row) => row.upstream, cell: (row) => html`<div><a href=${link('usage', { upstream: row.upstream })}>${row.upstream}</a></div><small>${row.endpoint}</small>` },
    { title: 'Health', sort: 'health', value: health, cell: (row) => html`<${Badge} tone=${TONES[health(row)]}>${health(row)}<//>${row.reasons.map((text) => html`<small>${text}</small>`)}` },
    number('Weight', 'weight', (row) => row.weight),
    number('In flight', 'active', (row) => row.inFlight),
    number('Requests/s', 'requests', (row) => row.figures.requests, (row) => format.compact(row.figures.requests / SECONDS)),
    number('p99', 'p99', (row) => row.figures.p99Millis, (row) => latency(row.figures)),
    may(user, 'operator') && { title: 'Actions', number: true, cell: (row) => html`<div class="row actions">
      <button onClick=${() => drain(row)}>${row.draining ? 'Undrain' : 'Drain'}</button>
      ${may(user, 'admin') && html`<button onClick=${() => setEdited(row)}>Weight…</button>`}
    </div>` },
  ];
  return html`
    <${Heading} title="Upstreams" note="Rates and latency are those of the last ${SECONDS} seconds, over all nodes." />
    <div class="row controls">
      <${Search} query=${query} placeholder="Upstream or address" />
      <${Toggle} query=${query} name="down">Only what is down<//>
      <${Filters} values=${pick(query, ['upstream'])} />
    </div>
    <${Failure} error=${action.error} />
    <section class="card"><${Loaded} result=${result}>${(report) => html`
      <${List} label="Endpoints" ...${{ query, columns }} rows=${rows(report)} rowKey=${(row) => `${row.upstream} ${row.endpoint}`}
        words=${(row) => [row.upstream, row.endpoint]} empty=${'down' in query ? 'No endpoint is down.' : 'There are no endpoints.'} />`}
    <//></section>
    ${edited && html`<${Weight} row=${edited} onClose=${() => setEdited(null)} />`}`;
}

export default { path: 'upstreams', title: 'Upstreams', icon: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h.1M8 17h.1', View };
