// The list of listeners with what each serves, and one listener.
import { html } from '../vendor/preact.js';
import { Card, Code, Facts, Heading, Loaded } from '../lib/components.js';
import { List, Search } from '../lib/list.js';
import { Source } from '../lib/object.js';
import { Links, serves, useWiring } from '../lib/wiring.js';

const protocolOf = ({ value }) => (value.tcp ? `TCP${value.tls ? ' with TLS' : ''}` : value.tls ? 'HTTPS' : 'HTTP');
const routesOf = (listener, { routes }) => routes.filter((route) => serves(listener, route)).map(({ name }) => name);
const policiesOf = ({ value }) => [value.policies ?? []].flat();

function Listeners({ query, status }) {
  const columns = [
    { title: 'Listener', sort: 'name', value: (row) => row.name, cell: (row) => html`<${Links} page="listeners" names=${[row.name]} />` },
    { title: 'Address', cell: (row) => html`<${Code} text=${String(row.value.address)} /><small>${protocolOf(row)}</small>` },
    { title: 'Policies', wide: true, cell: (row) => html`<${Links} page="policies" names=${policiesOf(row)} />` },
    { title: 'Routes', cell: (row) => html`<${Links} page="routes" names=${row.routes} />` },
  ];
  return html`
    <${Heading} title="Listeners" note="Where each node accepts connections" />
    <${Card} title="All listeners" aside=${html`<${Search} query=${query} placeholder="Name or address" />`}>
      <${Loaded} result=${useWiring(status)}>${(wiring) => html`
        <${List} label="Listeners" ...${{ query, columns }} rowKey=${(row) => row.name} words=${(row) => [row.name, row.value.address]} empty="There are no listeners."
          rows=${wiring.listeners.map((listener) => ({ ...listener, routes: routesOf(listener, wiring) }))} />`}
      <//>
    <//>`;
}

const Listener = ({ id: name, status }) => html`<${Loaded} result=${useWiring(status)}>${(wiring) => {
  const listener = wiring.listeners.find((one) => one.name === name);
  if (!listener) return html`<${Heading} parent="listeners" title=${name} /><p class="notice plain">No listener of this name is in the configuration.</p>`;
  return html`
    <${Heading} parent="listeners" title=${name} note="${protocolOf(listener)} on ${listener.value.address}" />
    <${Card} title="Serves">
      <${Facts} values=${{
        Policies: html`<${Links} page="policies" names=${policiesOf(listener)} max=${200} />`,
        Routes: html`<${Links} page="routes" names=${routesOf(listener, wiring)} max=${200} />`,
      }} />
    <//>
    <${Source} section="listeners" ...${{ name, status }} />`;
}}<//>`;

export default { path: 'listeners', title: 'Listeners', icon: 'M14 4h6v16h-6M3 12h11M10 8l4 4-4 4', View: Listeners, Detail: Listener };
