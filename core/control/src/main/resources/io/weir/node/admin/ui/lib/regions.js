// The regions of the cluster, with their round trips and credit.
import { html } from '../vendor/preact.js';
import { link } from './address.js';
import { Badge, Card, Table } from './components.js';
import * as format from './format.js';

const STATES = { up: 'Up', isolated: 'Cut off', unreachable: 'Unreachable' };

export const RegionState = ({ region: { state, nodes, reachable } }) => html`
  <${Badge} tone=${state !== 'up' ? 'critical' : reachable < nodes ? 'warning' : 'good'}>${STATES[state]}<//>`;

const percent = (fraction) => `${Number((100 * fraction).toPrecision(3))}%`;
const lines = (items, line) => (items.length ? items.map((item) => html`<div>${line(item)}</div>`) : format.NONE);

export function Regions({ regions }) {
  if (!regions) return null;
  const hasCredit = regions.some(({ credit }) => credit.length > 0);
  return html`<${Card} title="Regions">
    <${Table} label="Regions" rows=${regions} rowKey=${({ name }) => name} columns=${[
      { title: 'Region', cell: (region) => html`<a href=${link('usage', { region: region.name })}><b>${region.name}</b></a> <${RegionState} region=${region} />
        <small>${region.reachable} of ${region.state === 'unreachable' ? 'at least ' : ''}${format.plural(region.nodes, 'node')}</small>` },
      { title: 'Voters', wide: true, cell: ({ voters }) => voters.join(', ') || format.NONE },
      { title: 'Round trip', cell: ({ roundTripMillis }) => lines(Object.entries(roundTripMillis), ([to, millis]) => html`<span class="unbroken">${millis} ms</span> <span class="muted">to ${to}</span>`) },
      hasCredit && { title: 'Credit left', number: true, cell: ({ credit }) => lines(credit, (one) => html`${percent(one.remaining)} <span class="muted">(${percent(one.held)} held)</span><small>${one.kind} ${format.shorten(one.policy)}</small>`) },
    ]} />
    ${hasCredit && html`<small class="foot">A region that is cut off serves from its credit. The figures are shares of one key's quota or budget, for the key that has the least left.</small>`}
  <//>`;
}
