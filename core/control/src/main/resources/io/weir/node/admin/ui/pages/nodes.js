// A picture of the cluster, and the checks of its nodes.
import { html, useRef, useState } from '../vendor/preact.js';
import { get, may, path, send, useData } from '../lib/api.js';
import { Badge, Card, Dialog, Failure, Form, Heading, Loaded, Meter, Table } from '../lib/components.js';
import * as format from '../lib/format.js';
import { AddNode, Invitations } from '../lib/invitations.js';
import { Regions, RegionState } from '../lib/regions.js';

const CHECKS = { ports: 'Ports', clock: 'Clock', dns: 'DNS', 'cluster-tls': 'TLS', files: 'Files', disk: 'Disk', memory: 'Memory' };
const LOAD_SAMPLES = 5;

const toneOf = ({ reachable, status }) => (!reachable ? 'critical' : status === 'up' ? 'good' : 'warning');
const State = ({ node }) => html`<${Badge} tone=${toneOf(node)}>${node.reachable || node.gone ? format.capital(node.status) : 'Unreachable'}<//>`;

/** The load of each node by name, with rates over the last samples. */
function useLoad() {
  const samples = useRef([]);
  return useData(async () => {
    const { nodes } = await get('cluster/load');
    const earlier = samples.current.flat();
    samples.current = [...samples.current, nodes].slice(-LOAD_SAMPLES);
    return new Map(nodes.map((now) => {
      const before = earlier.find((one) => one.name === now.name && one.uptimeMillis < now.uptimeMillis && one.cpuMillis <= now.cpuMillis && one.requests <= now.requests);
      const rate = (name) => (now[name] - before[name]) / (now.uptimeMillis - before.uptimeMillis);
      return [now.name, { ...now, ...(before && { perSecond: 1000 * rate('requests'), cpu: Math.min(1, rate('cpuMillis') / now.processors) }) }];
    }));
  }, [], 2).data;
}

const pauses = (load) => (load.pauses === 0 ? 'No GC pause in the last minute'
  : `${format.plural(load.pauses, 'GC pause')} in the last minute, up to ${format.millis(load.longestPauseMillis)}`);

const Tile = ({ node }) => html`<li class="node is-${toneOf(node)}">
  <div class="row spread"><b class="wrap">${node.name}</b><${State} node=${node} /></div>
  <small>${node.gone ?? ([node.region && node.role, node.self && 'this node', node.leader && 'leader'].filter(Boolean).join(', ') || node.address)}</small>
  ${node.load && html`
    <p><span class="rate">${node.load.cpu == null ? '…' : format.rate(node.load.perSecond)}</span> <span class="muted">requests/s</span></p>
    <div class="row spread"><small>CPU</small>${node.load.cpu == null ? '…' : html`<${Meter} label="CPU of ${node.name}" value=${node.load.cpu} />`}</div>
    <small>${format.count(node.load.inFlight)} in flight, ${format.plural(node.load.sockets, 'socket')}</small>
    <small title="The garbage collector stops all requests during a pause">${pauses(node.load)}</small>`}
</li>`;

function Picture({ nodes }) {
  const tier = (role, title, note) => {
    const members = nodes.filter((node) => node.role === role);
    return members.length > 0 && html`<section class="tier ${role ?? 'gone'}">
      <h2>${title} <span class="muted">${role && `${members.filter((node) => toneOf(node) === 'good').length} of ${members.length} up · `}${note}</span></h2>
      <ul>${members.map((node) => html`<${Tile} key=${node.name} node=${node} />`)}</ul>
    </section>`;
  };
  return html`<div class="card cluster">
    ${tier('core', 'Core nodes', 'they decide changes by majority, own the limits and serve traffic')}
    ${tier('edge', 'Edge nodes', 'they serve traffic and follow the core')}
    ${tier(undefined, 'Cut off', 'removed as unreachable')}
  </div>`;
}

function RegionalPicture({ nodes, regions }) {
  const group = (title, members) => members.length > 0 && html`<section class="tier">
    <h2>${title}</h2>
    <ul>${members.map((node) => html`<${Tile} key=${node.name} node=${node} />`)}</ul>
  </section>`;
  return html`<div class="card cluster regions">
    ${regions.map((region) => group(html`${region.name} <${RegionState} region=${region} />`, nodes.filter((node) => node.region === region.name)))}
    ${group('Removed as unreachable', nodes.filter((node) => !node.region))}
  </div>`;
}

function Log({ nodes, voters = [] }) {
  const latest = Math.max(0, ...nodes.map((node) => node.load?.log?.index ?? 0));
  const figure = (read) => (node) => (node.load?.log ? read(node.load.log) : format.NONE);
  const role = (node) => {
    const voter = voters.find(({ name }) => name === node.name);
    return html`<small>${voter?.leader ? 'leads the log' : voter ? 'voter' : 'no vote'}</small><small class="bad">${voter?.problem}</small>`;
  };
  return html`<${Card} title="Replicated log">
    <${Table} label="Replicated log" rows=${nodes} rowKey=${(node) => node.name} columns=${[
      { title: 'Node', cell: (node) => html`<b>${node.name}</b>${role(node)}` },
      { title: 'Applied', number: true, cell: figure((log) => format.count(log.index)) },
      { title: 'Lag', number: true, cell: figure((log) => format.count(latest - log.index)) },
      { title: 'Size on disk', number: true, cell: figure((log) => format.bytes(log.bytes)) },
    ]} />
    <small class="foot">The lag is the number of entries by which a node is behind the most advanced one. A few are normal during changes. The size includes the tables.</small>
  <//>`;
}

function View({ status, user }) {
  const cluster = useData(() => get('cluster'), [], 5, JSON.stringify(status?.members));
  const diagnostics = useData(() => get('diagnostics'), [], 60, status?.members.length);
  const load = useLoad();
  const invited = useData(() => get('invitations'), [], 3);
  const [adding, setAdding] = useState(false);
  const [deleting, setDeleting] = useState();
  const remove = () => send('DELETE', path`cluster/cut-off/${deleting}`).then(() => setDeleting()).then(cluster.reload).then(invited.reload);
  const checks = diagnostics.data?.checks ?? [];
  const failed = checks.filter((check) => check.status !== 'ok');
  const nodesOf = ({ members, cutOff, lost, voters = [] }) => [
    ...members.map((member) => ({ ...member, name: member.name || member.address, load: load?.get(member.name) })),
    ...cutOff.map((name) => ({ name, status: 'cut off', gone: 'may still serve with old state' })),
    ...lost.map(({ name, since }) => ({ name, role: 'core', status: 'lost', gone: `since ${format.time(since)}` })),
    ...voters.filter(({ name }) => !cutOff.includes(name) && ![...members, ...lost].some((node) => node.name === name))
      .map(({ name }) => ({ name, role: 'core', status: 'away', gone: 'still counts as a voter' })),
    ...(invited.data?.nodes ?? []).filter(({ name, joined }) => !joined && !cutOff.includes(name) && ![...members, ...lost, ...voters].some((node) => node.name === name))
      .map(({ name, address, since }) => ({ name, role: 'edge', status: 'joining', reachable: true, gone: `${address}, admitted ${format.time(since)}` })),
  ].map((node) => ({ region: voters.find(({ name }) => name === node.name)?.region, ...node }));
  const result = (node, name) => {
    const own = checks.filter((check) => check.node === node.name && check.check === name);
    const worst = ['critical', 'warning', 'ok'].find((level) => own.some((check) => check.status === level));
    return worst && html`<span title=${own.map((check) => check.detail).join('\n')}>${worst === 'ok' ? html`<span class="muted">✓</span>` : html`<${Badge} tone=${worst}>!<//>`}</span>`;
  };
  const columns = [
    { title: 'Node', cell: (node) => html`<b>${node.name}</b><small>${node.gone ?? [node.region, node.role, node.address].filter(Boolean).join(', ')}</small>` },
    { title: 'State', cell: (node) => html`<${State} node=${node} />
      ${node.gone && may(user, 'operator') && html`<button class="quiet" onClick=${() => setDeleting(node.name)}>Delete</button>`}` },
    { title: 'Version', cell: (node) => node.load?.version ?? format.NONE },
    { title: 'Uptime', wide: true, number: true, cell: (node) => (node.load ? format.duration(node.load.uptimeMillis) : format.NONE) },
    { title: 'Requests', wide: true, number: true, cell: (node) => (node.load ? format.count(node.load.requests) : format.NONE) },
    { title: 'Revision', wide: true, number: true, cell: (node) => node.revision ?? format.NONE },
    ...Object.entries(CHECKS).map(([name, title]) => ({ title, wide: true, number: true, cell: (node) => result(node, name) })),
  ];
  return html`
    <${Heading} title="Nodes" note=${status && `As seen by ${status.node}`}>
      ${may(user, 'admin') && html`<button onClick=${() => setAdding(true)}>Add a node</button>`}
    <//>
    ${adding && html`<${AddNode} first=${invited.data?.nodes.length === 0 && cluster.data?.members.length === 1} onInvited=${invited.reload} onClose=${() => setAdding(false)} />`}
    ${status?.problems.filter(({ kind }) => kind === 'node' || kind === 'region').map(({ severity, name, text }) => html`<p class="notice ${severity}"><b>${name}</b>: ${text}</p>`)}
    <${Failure} error=${diagnostics.error} />
    ${deleting && html`<${Dialog} title="Delete ${deleting}" onClose=${() => setDeleting()}>
      <${Form} button="Delete node" onSubmit=${remove}>
        <p>Do this only if the node has ended for good. It no longer counts as a voter, and changes no longer list it as missing. An invited node then needs a new invitation.</p>
      <//>
    <//>`}
    <${Loaded} result=${cluster}>${(report) => html`
      <${report.regions ? RegionalPicture : Picture} nodes=${nodesOf(report)} regions=${report.regions} />
      <${Regions} regions=${report.regions} />
      <${Card} title="Members and checks">
        <${Table} label="Members" rows=${nodesOf(report)} rowKey=${(node) => node.name} columns=${columns} />
        ${failed.map((check) => html`<p class="notice foot ${check.status}"><b>${check.node}, ${CHECKS[check.check] ?? check.check}</b>: ${check.detail}</p>`)}
      <//>
      <${Invitations} result=${invited} user=${user} />
      <${Log} nodes=${nodesOf(report).filter((node) => node.status !== 'joining' || !node.gone)} voters=${report.voters} />`}
    <//>`;
}

export default { path: 'nodes', title: 'Nodes', icon: 'M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM10 9l-4 6M14 9l4 6', View };
