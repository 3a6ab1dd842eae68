// Amounts of money, budgets with their top-ups, and the chart of spending.
import { html, useState } from '../vendor/preact.js';
import { may, path, send } from './api.js';
import { Chart } from './chart.js';
import { Badge, Card, Dialog, Form, Input, Meter, Table } from './components.js';
import * as format from './format.js';
import { date, STEP_MILLIS } from './period.js';

/** In a list of all budgets, the key of those who have spent nothing. */
const OTHERS = '*';

/** With the decimals that `scale` needs, so that the amounts of a column line up. */
export function money(value, scale = value) {
  const digits = scale >= 100 || Number(scale) === 0 ? 2 : scale >= 1 ? 4 : 6;
  return Number(value).toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

export const inCurrency = (amount, currency) => `${amount} ${currency}`.trim();

const usedOf = (one) => (Number(one.amount) > 0 ? Math.min(1, one.spent / one.amount) : Number(one.usedUp));

function TopUp({ budget, currency, onClose }) {
  // A second click after a lost response must not add the amount again.
  const [id] = useState(() => `dashboard-${crypto.getRandomValues(new Uint32Array(3)).join('')}`);
  const submit = async (fields) => {
    await send('POST', path`budgets/${budget.policy}/top-ups`, { json: { key: fields.key.trim(), amount: fields.amount.trim(), id } });
    onClose();
  };
  return html`<${Dialog} title="Top up ${budget.policy}" onClose=${onClose}>
    <p class="muted">${budget.resetsAt ? `The amount is added until ${format.time(budget.resetsAt)}.` : 'The amount is added to the balance.'} A top-up cannot be taken back.</p>
    <${Form} button="Top up" onSubmit=${submit}>
      <${Input} label="Consumer, team or other key" name="key" required defaultValue=${budget.key === OTHERS ? '' : budget.key} />
      <${Input} label=${currency ? `Amount in ${currency}` : 'Amount'} name="amount" required inputmode="decimal" placeholder="25.00" />
    <//>
  <//>`;
}

function Used({ budget }) {
  if (!budget.amount) return html`<span class="muted">No ceiling</span>`;
  return html`<div class="row actions">${budget.usedUp && html`<${Badge} tone="critical">Used up<//>`}<${Meter} label="Used" value=${usedOf(budget)} /></div>`;
}

/** `result` is that of useData for /v1/budgets. The fullest come first. */
export function BudgetTable({ result, user, wanted = () => true, max = Infinity, empty }) {
  const [open, setOpen] = useState();
  const { budgets, total, currency } = result.data;
  const rows = budgets.filter(wanted).toSorted((a, b) => b.usedUp - a.usedUp || usedOf(b) - usedOf(a) || b.spent - a.spent);
  const hidden = Math.max(0, rows.length - max) + total - budgets.length;
  const close = () => {
    setOpen();
    result.reload();
  };
  return html`<${Table} label="Budgets" rows=${rows.slice(0, max)} empty=${empty} columns=${[
    { title: 'Budget', cell: (one) => html`${one.policy === '@plan' ? 'Plan' : one.policy}<small>${one.resetsAt ? `until ${format.time(one.resetsAt)}` : 'prepaid'}</small>` },
    { title: 'For', cell: ({ key }) => (key && key !== OTHERS ? format.shorten(key) : html`<span class="muted">${key ? 'Each other key' : 'Those without a value'}</span>`) },
    { title: 'Spent', cell: (one) => html`<span class="words">${inCurrency(one.amount ? `${one.spent} of ${one.amount}` : one.spent, currency)}</span>
      <small>${[one.added > 0 && `${one.added} topped up`, one.reserved > 0 && `${one.reserved} reserved`].filter(Boolean).join(', ')}</small>` },
    { title: 'Used', number: true, cell: (one) => html`<${Used} budget=${one} />` },
    may(user, 'operator') && { title: 'Actions', number: true, cell: (one) => one.amount && html`<button class="quiet" onClick=${() => setOpen(one)}>Top up…</button>` },
  ]} />
  ${hidden > 0 && html`<p class="more">${format.count(hidden)} more have used less. The page of a consumer has all of its budgets.</p>`}
  ${open && html`<${TopUp} budget=${open} currency=${currency} onClose=${close} />`}`;
}

/** `report` is of /v1/spend. */
export function SpendChart({ report }) {
  const end = Math.min(Date.parse(report.to), Date.now());
  const times = [];
  for (let time = Date.parse(report.from); time < end; time += STEP_MILLIS.day) times.push(time);
  const costs = new Map(report.days.map(({ day, cost }) => [day, Number(cost)]));
  const series = [{ label: 'Cost', color: 'blue', bars: true, values: times.map((time) => costs.get(date(time)) ?? 0) }];
  const title = report.currency ? `Cost by day, in ${report.currency}` : 'Cost by day';
  return html`<${Card} title=${title}>
    <${Chart} label=${title} step="day" unit=${(value) => value.toLocaleString('en', { maximumSignificantDigits: 4 })} ...${{ times, series }} />
  <//>`;
}
