import { html } from '../vendor/preact.js';
import { linkWith, oneOf, pick, setQuery } from '../lib/address.js';
import { download, get, useAction, useData } from '../lib/api.js';
import { Card, Failure, Field, Heading, Loaded, Select, Stat, Table, Tabs } from '../lib/components.js';
import * as format from '../lib/format.js';
import { BudgetTable, inCurrency, money, SpendChart } from '../lib/money.js';
import { date, month, STEP_MILLIS } from '../lib/period.js';

const GROUPS = { consumer: 'Consumer', model: 'Model', 'consumer,model': 'Both' };
const PERIODS = { month: 'This month', today: 'Today', week: 'Last 7 days', 'last-month': 'Last month' };
const ROWS = 100;

function range(period) {
  if (period === 'today') return { from: date(Date.now()) };
  if (period === 'week') return { from: date(Date.now() - 6 * STEP_MILLIS.day) };
  return month(period === 'month' ? 0 : -1);
}

function Breakdown({ report, by }) {
  const name = (field) => ({
    title: GROUPS[field],
    cell: (row) => (row[field] ? html`<a href=${linkWith({ [field]: row[field], by: field === 'model' ? 'consumer' : 'model' })} title=${row[field]}>${format.shorten(row[field])}</a>` : '(none)'),
  });
  const count = (title, field, wide) => ({ title, number: true, wide, cell: (row) => format.count(row[field]) });
  return html`
    <${Table} label="Spending" rows=${report.rows} empty="Nothing was spent in this period. Requests count on routes with a budget, and calls of MCP tools." columns=${[
      ...by.split(',').map(name),
      { title: 'Cost', number: true, cell: (row) => money(row.cost, report.total.cost) },
      count('Requests', 'requests'),
      count('Input tokens', 'inputTokens', true),
      count('Of these cached', 'cachedTokens', true),
      count('Output tokens', 'outputTokens', true),
    ]} />
    ${report.moreRows > 0 && html`<p class="more">${format.count(report.moreRows)} more are in the CSV.</p>`}`;
}

function View({ query, user }) {
  const period = oneOf(PERIODS, query.period);
  const by = oneOf(GROUPS, query.by);
  const filters = pick(query, ['consumer', 'model']);
  const selection = { ...filters, ...range(period), by };
  const spend = useData(() => get('spend', { ...selection, top: ROWS }), [selection], 15);
  // Consumers from tokens have no budgets that can be looked up by name.
  const budgets = useData(async () => filters.consumer && get('budgets', { key: filters.consumer }).catch(() => null), [filters.consumer], 15);
  const csv = useAction();
  return html`
    <${Heading} title="Spending" note="Money and tokens of all nodes, by UTC day">
      <button onClick=${() => csv.run(() => download('spending.csv', 'spend', { ...selection, format: 'csv' }))}>Download CSV</button>
    <//>
    <${Failure} error=${csv.error} />
    <div class="row controls">
      <${Select} label="Period" value=${period} options=${PERIODS} onChange=${(value) => setQuery({ period: value })} />
      <${Field} label="Consumer" placeholder="Any" value=${filters.consumer} onChange=${(consumer) => setQuery({ consumer })} />
      <${Field} label="Model" placeholder="Any" value=${filters.model} onChange=${(model) => setQuery({ model })} />
    </div>
    <${Loaded} result=${spend}>${(report) => html`
      <div class="grid stats">
        <${Stat} label="Cost" value=${inCurrency(money(report.total.cost), report.currency)} note=${report.total.unknown > 0 && `${format.plural(report.total.unknown, 'request')} with an unknown result or usage`} />
        <${Stat} label="Requests" value=${format.count(report.total.requests)} />
        <${Stat} label="Input tokens" value=${format.compact(report.total.inputTokens)} note="${format.compact(report.total.cachedTokens)} cached" />
        <${Stat} label="Output tokens" value=${format.compact(report.total.outputTokens)} />
      </div>
      ${budgets.data?.budgets?.length > 0 && html`<${Card} title="Budgets"><${BudgetTable} result=${budgets} user=${user} /><//>`}
      ${report.days.length > 1 && html`<${SpendChart} report=${report} />`}
      <${Card} title="Breakdown" aside=${html`<${Tabs} label="Group by" name="by" value=${by} options=${GROUPS} />`}>
        <${Breakdown} ...${{ report, by }} />
      <//>`}
    <//>`;
}

export default { path: 'spending', title: 'Spending', icon: 'M3 7h18v12H3zM3 11h18M7 15h3', View };
