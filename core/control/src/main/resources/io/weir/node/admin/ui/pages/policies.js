// The list of policies with where each is used, and one policy.
import { html } from '../vendor/preact.js';
import { link } from '../lib/address.js';
import { Badge, Card, Facts, Heading, Loaded } from '../lib/components.js';
import { List, Search } from '../lib/list.js';
import { Source } from '../lib/object.js';
import { kindOf, Links, useWiring } from '../lib/wiring.js';

const usesOf = (policy, { listeners, routes }) => ({
  listeners: listeners.filter(({ value }) => [value.policies].flat().includes(policy)).map(({ name }) => name),
  routes: routes.filter((route) => route.policies?.includes(policy)).map(({ name }) => name),
});
const Unused = ({ uses }) => uses.listeners.length + uses.routes.length === 0 && html`<${Badge} tone="warning">Not used<//>`;

function Policies({ query, status }) {
  const columns = [
    { title: 'Policy', sort: 'name', value: (row) => row.name, cell: (row) => html`<${Links} page="policies" names=${[row.name]} /> <${Unused} uses=${row.uses} />` },
    { title: 'Kind', sort: 'kind', unbroken: true, value: kindOf, cell: kindOf },
    { title: 'Routes', cell: (row) => html`<${Links} page="routes" names=${row.uses.routes} />` },
    { title: 'Listeners', wide: true, cell: (row) => html`<${Links} page="listeners" names=${row.uses.listeners} />` },
  ];
  return html`
    <${Heading} title="Policies" note="A policy applies only where a route, an API or a listener names it" />
    <${Card} title="All policies" aside=${html`<${Search} query=${query} placeholder="Name or kind" />`}>
      <${Loaded} result=${useWiring(status)}>${(wiring) => html`
        <${List} label="Policies" ...${{ query, columns }} rowKey=${(row) => row.name} words=${(row) => [row.name, kindOf(row)]} empty="There are no policies."
          rows=${wiring.policies.map((policy) => ({ ...policy, uses: usesOf(policy.name, wiring) }))} />`}
      <//>
    <//>`;
}

const Policy = ({ id: name, status }) => html`<${Loaded} result=${useWiring(status)}>${(wiring) => {
  const policy = wiring.policies.find((one) => one.name === name);
  const uses = usesOf(name, wiring);
  if (!policy) return html`<${Heading} parent="policies" title=${name} /><p class="notice plain">No policy of this name is in the configuration.</p>`;
  return html`
    <${Heading} parent="policies" title=${name} note=${kindOf(policy)}>
      ${kindOf(policy) === 'waf' && html`<a class="button" href=${link('errors', { status: 'waf' })}>Matches and proposed exclusions</a>`}
    <//>
    <${Card} title="Used by" aside=${html`<${Unused} uses=${uses} />`}>
      <${Facts} values=${{
        Routes: html`<${Links} page="routes" names=${uses.routes} max=${200} />`,
        Listeners: html`<${Links} page="listeners" names=${uses.listeners} max=${200} />`,
      }} />
    <//>
    <${Source} section="policies" ...${{ name, status }} />`;
}}<//>`;

export default { path: 'policies', title: 'Policies', icon: 'M3 5h18l-7 8v7l-4-2v-5z', View: Policies, Detail: Policy };
