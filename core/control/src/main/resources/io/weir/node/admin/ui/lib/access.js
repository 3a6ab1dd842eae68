// Who can reach a route, and which routes a consumer can reach.
import { html } from '../vendor/preact.js';
import { get, useData } from './api.js';
import { Badge, Card, Loaded, Name, Table } from './components.js';
import * as format from './format.js';

const MAX_ROWS = 50;

const useAccess = (query, status) => useData(() => get('access', query), Object.values(query), 60, status?.revision);
const how = ({ who, conditional }) => html`${format.shortenWords(format.capital(who))} ${conditional && html`<${Badge}>Conditional<//>`}`;
const RULES = { title: 'By', wide: true, cell: ({ rules }) => html`<span class="muted">${rules.map(format.shorten).join(', ') || 'no rule'}</span>` };

function consumersOf({ consumers, moreConsumers }) {
  const names = consumers?.map((name, index) => html`${index > 0 && ', '}<${Name} kind="consumer" name=${name} />`);
  return names?.length ? html`${names}${moreConsumers && ', …'}` : html`<span class="muted">${moreConsumers ? '…' : format.NONE}</span>`;
}

export function AccessToRoute({ route, status }) {
  return html`<${Card} title="Who can reach it"><${Loaded} result=${useAccess({ route }, status)}>${({ access }) => html`
    <${Table} label="Who can reach it" rows=${access} empty="Nobody can reach this route." columns=${[
      { title: 'Who', cell: how },
      RULES,
      access.some((row) => row.consumers) && { title: 'Consumers', wide: true, cell: consumersOf },
    ]} />`}
  <//><//>`;
}

export function AccessOfConsumer({ consumer, status }) {
  return html`<${Card} title="Routes it can reach"><${Loaded} result=${useAccess({ consumer }, status)}>${({ access }) => html`
    <${Table} label="Routes it can reach" empty="It can reach no route."
      rows=${access.toSorted((one, other) => Number(!one.rules.length) - Number(!other.rules.length)).slice(0, MAX_ROWS)} columns=${[
      { title: 'Route', cell: ({ route }) => html`<${Name} kind="route" name=${route} />` },
      { title: 'How', cell: how },
      RULES,
    ]} />
    ${access.length > MAX_ROWS && html`<small class="foot">And ${format.count(access.length - MAX_ROWS)} more. <code>weir access --consumer</code> lists all.</small>`}`}
  <//><//>`;
}
