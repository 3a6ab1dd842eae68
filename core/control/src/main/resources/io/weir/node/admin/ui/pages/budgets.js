// All budgets with their use.
import { html } from '../vendor/preact.js';
import { link, setQuery } from '../lib/address.js';
import { get, useData } from '../lib/api.js';
import { Field, Heading, Loaded } from '../lib/components.js';
import { BudgetTable, SpendChart } from '../lib/money.js';
import { date, STEP_MILLIS } from '../lib/period.js';

const ROWS = 200;

function View({ query, status, user }) {
  const budgets = useData(() => get('budgets'), [], 15, status?.revision);
  const spend = useData(() => get('spend', { from: date(Date.now() - 29 * STEP_MILLIS.day), by: 'model', top: 1 }), [], 60);
  const text = query.q?.toLowerCase() ?? '';
  const wanted = ({ policy, key }) => `${policy} ${key}`.toLowerCase().includes(text);
  const empty = text ? 'No budget matches.' : 'There is no budget. The policy budget caps the spending on model APIs and tools.';
  return html`
    <${Heading} title="Budgets" note="What is spent in the current period, over all nodes">
      <a class="button" href=${link('spending')}>Spending by consumer and model</a>
    <//>
    ${spend.data?.days.length > 0 && html`<${SpendChart} report=${spend.data} />`}
    <div class="row controls">
      <${Field} label="Search" placeholder="Budget or key" value=${query.q} onChange=${(q) => setQuery({ q })} />
    </div>
    <section class="card">
      <${Loaded} result=${budgets}>${() => html`<${BudgetTable} result=${budgets} max=${ROWS} ...${{ user, wanted, empty }} />`}<//>
    </section>`;
}

export default { path: 'budgets', title: 'Budgets', icon: 'M12 3a9 9 0 1 0 9 9h-9zM16 3.5a9 9 0 0 1 4.5 4.5H16z', View };
