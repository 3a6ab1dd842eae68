import { html } from '../vendor/preact.js';
import { get, may, path, send, useAction, useData } from '../lib/api.js';
import { Badge, Card, Failure, Heading, Loaded, Table } from '../lib/components.js';
import * as format from '../lib/format.js';

const state = (member) => (member.reachable
  ? html`<${Badge} tone=${member.status === 'up' ? 'good' : 'warning'}>${format.capital(member.status)}<//>`
  : html`<${Badge} tone="critical">Unreachable<//>`);

const MEMBERS = [
  { title: 'Node', cell: (member) => html`<b>${member.name}</b><small>${[member.self && 'this node', member.leader && 'leader', member.role === 'edge' && 'edge'].filter(Boolean).join(', ')}</small>` },
  { title: 'Cluster address', wide: true, cell: (member) => member.address },
  { title: 'State', cell: state },
  { title: 'Revision', number: true, cell: (member) => member.revision ?? format.NONE },
];
const CHECKS = [
  { title: 'Check', cell: (check) => html`${check.check}<small>${check.node}</small>` },
  { title: 'Result', cell: (check) => html`<${Badge} tone=${check.status === 'ok' ? 'good' : check.status}>${check.status}<//>` },
  { title: 'Detail', cell: (check) => check.detail },
];

function View({ status, user }) {
  const cluster = useData(() => get('cluster'), [], 5, JSON.stringify(status?.members));
  const diagnostics = useData(() => get('diagnostics'), [], 60);
  const action = useAction();
  const forget = (name) => action.run(() => send('DELETE', path`cluster/cut-off/${name}`).then(cluster.reload));
  return html`
    <${Heading} title="Nodes" />
    ${status?.problems.filter(({ kind }) => kind === 'node').map(({ severity, name, text }) => html`<p class="notice ${severity}"><b>${name}</b>: ${text}</p>`)}
    <${Failure} error=${action.error} />
    <${Loaded} result=${cluster}>${({ members, cutOff }) => html`
      ${cutOff.map((name) => html`<div class="card row spread">
        <p><b>${name}</b> was removed, and may still be serving with old state.</p>
        ${may(user, 'operator') && html`<button onClick=${() => forget(name)}>It has ended</button>`}
      </div>`)}
      <${Card} title="Members"><${Table} label="Members" rows=${members} columns=${MEMBERS} /><//>`}
    <//>
    <${Card} title="Checks"><${Loaded} result=${diagnostics}>${({ checks }) => html`
      <${Table} label="Checks" rows=${checks.toSorted((a, b) => (a.status === 'ok') - (b.status === 'ok'))} columns=${CHECKS} empty="No node has replied." />`}
    <//><//>`;
}

export default { path: 'nodes', title: 'Nodes', icon: 'M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM10 9l-4 6M14 9l4 6', View };
