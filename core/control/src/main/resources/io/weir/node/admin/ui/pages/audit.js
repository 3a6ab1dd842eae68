import { html } from '../vendor/preact.js';
import { link, linkWith, pick, setQuery } from '../lib/address.js';
import { get, useData } from '../lib/api.js';
import { Badge, Field, Heading, Loaded, Table, Time } from '../lib/components.js';
import * as format from '../lib/format.js';

const MAX_CHANGES = 3;

function action({ problem, changes = [], resource }) {
  if (problem) return `Rejected: ${problem.split(':').at(-1).replaceAll('-', ' ')}`;
  if (/dry-run=true/.test(resource)) return 'Checked a change';
  const more = changes.length > MAX_CHANGES ? ` and ${changes.length - MAX_CHANGES} more` : '';
  return format.capital(changes.slice(0, MAX_CHANGES).join('; ')) + more;
}

const COLUMNS = [
  { title: 'When', cell: (entry) => html`<${Time} value=${entry.at} /><small class="phone">${entry.who ?? 'not signed in'}</small>` },
  { title: 'Who', wide: true, cell: (entry) => html`${entry.who ?? 'not signed in'}<small>${entry.address} to ${entry.node}</small>` },
  { title: 'What', cell: (entry) => html`${action(entry)}<small><code>${entry.method} ${entry.resource}</code></small>` },
  { title: 'Revision', wide: true, number: true, cell: ({ before, after }) => after !== before && html`<a href=${link('history', {}, after)}>${before} → ${after}</a>` },
  { title: 'Status', number: true, cell: ({ outcome }) => html`<${Badge} tone=${outcome >= 400 && 'critical'}>${outcome}<//>` },
];

function View({ query }) {
  const filters = pick(query, ['who', 'after']);
  const result = useData(() => get('audit', { newest: true, ...filters }), [filters]);
  return html`
    <${Heading} title="Audit log" note="Changes and rejected attempts on all nodes, the newest first">
      ${query.after && html`<a href=${linkWith({ after: null })}>Newest entries</a>`}
    <//>
    <div class="row controls"><${Field} label="Who" type="search" placeholder="Name of a token" value=${query.who} onChange=${(who) => setQuery({ who, after: null })} /></div>
    <section class="card"><${Loaded} result=${result}>${({ entries, next }) => html`
      <${Table} label="Audit log" rows=${entries} rowKey=${(entry) => entry.id} columns=${COLUMNS} empty="There are no entries." />
      ${next && html`<p class="more"><a href=${linkWith({ after: next })}>Older entries</a></p>`}`}
    <//></section>`;
}

export default { path: 'audit', title: 'Audit log', icon: 'M4 6h.1M4 12h.1M4 18h.1M9 6h11M9 12h11M9 18h11', View };
