// The recent requests of all nodes.
import { html, useRef, useState } from '../vendor/preact.js';
import { pick, setQuery } from '../lib/address.js';
import { request, useData } from '../lib/api.js';
import { Badge, Code, Dialog, Facts, Field, Heading, Loaded, Name, Table, Time } from '../lib/components.js';
import * as format from '../lib/format.js';

const LIMIT = 100;
const FILTERS = {
  status: ['Status', 'Such as 429,5xx'], slower: ['Slower than', 'Such as 1s'], path: ['Path starts with', 'Any'], route: ['Route', 'Any'], upstream: ['Upstream', 'Any'], consumer: ['Consumer', 'Any'],
};

async function load(filters) {
  const response = await request('logs', { query: { ...filters, limit: LIMIT } });
  const rows = (await response.text()).split('\n').filter(Boolean).map((line) => JSON.parse(line));
  return {
    rows: rows.filter((row) => row.time).reverse(),
    missing: rows.filter((row) => row.missing).map((row) => row.node),
    unknown: decodeURIComponent(response.headers.get('Weir-Unknown') ?? ''),
  };
}

const Status = ({ row: { status, reason, problem } }) => html`
  <${Badge} tone=${status >= 500 ? 'critical' : (status >= 400 || !status) && 'warning'}>${status || 'Abandoned'}<//><small class="unbroken wide">${reason ?? problem}</small>`;

const factsOf = (row) => Object.fromEntries(Object.entries(row).map(([name, value]) => (name.endsWith('Micros')
  ? [name.replace('Micros', ' time').replace('duration', 'total'), format.millis(value / 1000)]
  : [name, String(value)])));

function View({ query }) {
  const filters = pick(query, Object.keys(FILTERS));
  const [paused, setPaused] = useState(false);
  const [open, setOpen] = useState();
  // Rows must not move away under the pointer.
  const pointed = useRef(false);
  const latest = useRef({});
  const key = JSON.stringify(filters);
  const result = useData(async () => {
    if (latest.current.key !== key || !(paused || pointed.current)) latest.current = { key, data: await load(filters) };
    return latest.current.data;
  }, [key], 2, paused);
  const columns = [
    { title: 'Time', wide: true, unbroken: true, cell: (row) => html`<${Time} value=${row.time} />` },
    { title: 'Request', cell: (row) => html`<button class="link ${row.path?.length < 24 ? 'unbroken' : ''}" onClick=${() => setOpen(row)}>${row.method} ${format.shorten(row.path ?? '(unreadable)')}</button>` },
    { title: 'Status', cell: (row) => html`<${Status} row=${row} />` },
    { title: 'Route', wide: true, cell: (row) => html`<${Name} kind="route" name=${row.route} />` },
    { title: 'Consumer and key', wide: true, cell: (row) => (row.consumer ? html`<${Name} kind="consumer" name=${row.consumer} /> <span class="muted unbroken">${row.apiKey}</span>` : format.NONE) },
    { title: 'Endpoint', wide: true, cell: (row) => html`<${Code} text=${row.endpoint ?? format.NONE} />` },
    { title: 'Duration', number: true, cell: (row) => format.millis((row.durationMicros ?? -1) / 1000) },
  ];
  return html`
    <${Heading} title="Requests" note="The latest ${LIMIT} that match, of the 10,000 that each node keeps">
      <button onClick=${() => setPaused(!paused)}>${paused ? 'Resume' : 'Pause'}</button>
    <//>
    <div class="row controls narrow">${Object.entries(FILTERS).map(([name, [label, placeholder]]) => html`
      <${Field} ...${{ label, placeholder }} value=${query[name]} onChange=${(value) => setQuery({ [name]: value })} />`)}
    </div>
    <section class="card dense" onPointerEnter=${() => { pointed.current = true; }} onPointerLeave=${() => { pointed.current = false; }}>
      <${Loaded} result=${result}>${({ rows, unknown }) => html`<${Table} label="Requests" ...${{ rows, columns }} empty=${unknown || 'No recent request matches.'} />`}<//>
    </section>
    ${open && html`<${Dialog} title="Request" onClose=${() => setOpen()}><${Facts} values=${factsOf(open)} /><//>`}`;
}

export default { path: 'requests', title: 'Requests', icon: 'M4 8h15l-4-4M20 16H5l4 4', View };
