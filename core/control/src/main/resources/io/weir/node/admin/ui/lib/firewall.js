// The matches of the firewall, and the exclusions that it proposes.
import { html } from '../vendor/preact.js';
import { get, useData } from './api.js';
import { Card, Code, Loaded, Name, Table } from './components.js';
import * as format from './format.js';

export const Matches = ({ matches }) => html`<${Table} label="Matches of the firewall" rows=${matches} columns=${[
  { title: 'Rule', unbroken: true, cell: (match) => match.rule },
  { title: 'Field', cell: ({ field }) => (field ? html`<${Code} text=${field} />` : format.NONE) },
  { title: 'Message', cell: (match) => match.message || format.NONE },
]} />`;

/** A string of JSON is one of YAML. */
const exclusion = ({ route, rules, target }) => `- { routes: [${JSON.stringify(route)}], rules: [${rules.map(({ id }) => id).join(', ')}], targets: [${JSON.stringify(target)}] }`;

export const Tuning = () => html`<${Card} title="Proposed exclusions">
  <${Loaded} result=${useData(() => get('waf/tuning'), [], 30)}>${({ detecting, proposals, others }) => html`
    <${Table} label="Proposed exclusions" rows=${proposals}
      empty=${detecting.length ? 'No accepted request of a mostly clean client has a match in a field.' : 'Exclusions are proposed while a waf policy has mode: detect.'} columns=${[
      { title: 'Policy and route', wide: true, cell: (one) => html`${one.policy}<small><${Name} kind="route" name=${one.route} /></small>` },
      { title: 'For exclude', cell: (one) => html`<code>${exclusion(one)}</code><small>${[...new Set(one.rules.map(({ message }) => message))].join('; ')}</small>
        ${one.freeText && html`<small>If this field holds any text, more rules will match. Then leave out <code>rules</code>, which hides it from all.</small>`}` },
      { title: 'Requests', number: true, cell: (one) => format.count(one.requests) },
      { title: 'Clients', number: true, wide: true, cell: (one) => format.count(one.clients) },
    ]} />
    ${proposals.length > 0 && html`<small class="foot">Check that the application handles any text in a field safely, before you exclude it.</small>`}
    ${others.length > 0 && html`<p class="notice warning">
      No single field can be excluded for other matches, so the mode block can deny their requests. <code>weir waf tune</code> lists them.
    </p>`}`}
  <//>
<//>`;
