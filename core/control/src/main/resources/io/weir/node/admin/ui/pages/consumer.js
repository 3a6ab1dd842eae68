// One consumer.
import { html } from '../vendor/preact.js';
import { AccessOfConsumer } from '../lib/access.js';
import { link } from '../lib/address.js';
import { get, may, path, useData } from '../lib/api.js';
import { BILLING_COLUMNS, BILLING_NOTE, CsvButton, MONTHS } from '../lib/billing.js';
import { Badge, Card, Failure, Heading, Loaded, Table, Time, useDialog, Zero } from '../lib/components.js';
import { contactOf } from '../lib/contact.js';
import * as format from '../lib/format.js';
import { ErrorsOf } from '../lib/groups.js';
import { ChangePlan, DeleteKey, NewKey, RevokeKey } from '../lib/keys.js';
import { LimitTable, usedOf } from '../lib/limits.js';
import { BudgetTable } from '../lib/money.js';
import { Unconfigured, useConsumer } from '../lib/object.js';
import { month, periodOf, PeriodPicker } from '../lib/period.js';
import { ProblemsOf } from '../lib/problems.js';
import { DeleteConsumer, EditAsJson, EditConsumer, MoveConsumers, SwitchConsumer } from '../lib/stored.js';
import { Gaps, Top, Totals, TrafficCharts, useSeries } from '../lib/traffic.js';

const KEY_TONES = { valid: 'good', revoked: 'critical', expired: 'warning' };

function Keys({ name, stored, result, user, writable, open }) {
  const moment = (value) => (value ? html`<${Time} value=${value} />` : html`<span class="muted">Not in 31 days</span>`);
  const actions = (key) => key.sha256 && html`<div class="row actions">
    ${may(user, 'operator') && key.state !== 'revoked' && html`<button class="quiet" onClick=${() => open(RevokeKey, key)}>Revoke…</button>`}
    ${writable && html`<button class="quiet" onClick=${() => open(DeleteKey, key)}>Delete…</button>`}
  </div>`;
  return html`<${Card} title="API keys" aside=${writable && html`<button onClick=${() => open(NewKey)}>New key…</button>`}>
    <${Loaded} result=${result}>${({ keys }) => html`<${Table} label="API keys" rows=${keys} empty="This consumer has no API key." columns=${[
      { title: 'Key', cell: (key) => html`<a href=${link('usage', { consumer: name, key: key.name, period: '24h' })}>${key.name}</a>
        <small>${[...key.scopes, key.expires && `expires ${format.time(key.expires)}`].filter(Boolean).join(', ')}</small>` },
      { title: 'State', cell: (key) => html`<${Badge} tone=${KEY_TONES[key.state]}>${format.capital(key.state.replaceAll('-', ' '))}<//>` },
      { title: 'Last used', cell: (key) => moment(key.lastUsed) },
      { title: stored ? 'Requests, 2 days' : 'Requests, 24 h', number: true, wide: true, cell: (key) => (key.requests ? format.count(key.requests) : Zero) },
      { title: 'Denied', number: true, wide: true, cell: (key) => (key.denied ? html`${format.count(key.denied)}<small>last at ${format.time(key.lastDenied)}</small>` : Zero) },
      (writable || may(user, 'operator')) && { title: 'Actions', number: true, cell: actions },
    ]} />`}<//>
  <//>`;
}

function Billing({ filters }) {
  const load = async (offset) => ({ offset, ...await get('usage', { ...filters, ...month(Number(offset)) }) });
  const result = useData(() => Promise.all(Object.keys(MONTHS).map(load)), [filters], 15);
  return html`<${Card} title="Monthly usage" aside=${html`<a href=${link('bills', { search: filters.consumer })}>Show bill</a>`}><${Loaded} result=${result}>${(reports) => html`
    ${reports.map((report) => html`<${Loaded} result=${{ data: report }}>${() => html`<${Gaps} billing report=${report} />`}<//>`)}
    <${Table} label="Monthly usage" rows=${reports.map((report) => ({ ...report, figures: report.total }))} columns=${[
      { title: 'Period', cell: ({ offset }) => MONTHS[offset] },
      ...BILLING_COLUMNS,
      { title: 'By route', number: true, cell: ({ offset }) => html`<${CsvButton} quiet filters=${filters} query=${{ by: 'route', ...month(Number(offset)) }}>CSV<//>` },
    ]} />
    <small class="foot">${BILLING_NOTE}</small>`}
  <//><//>`;
}

export function Consumer({ id: name, query, status, user }) {
  const filters = { consumer: name };
  const period = periodOf(query, '1h');
  const series = useSeries(filters, period);
  const object = useConsumer(name, status);
  const { value, part, stored } = object.data ?? {};
  const keys = useData(async () => value && get(path`consumers/${name}/keys`), [name, !value], 10, status?.revision);
  const limits = useData(() => get('limits/consumers', filters), [name], 10, status?.revision);
  const budgets = useData(async () => value && get('budgets', { key: name }).catch(() => null), [name, !value], 10, status?.revision);
  const [dialog, show] = useDialog(object, keys, limits);
  const open = (View, apiKey) => show(View, { apiKey, consumer: { name, ...object.data } });
  const action = (View, label) => html`<button onClick=${() => open(View)}>${label}…</button>`;
  const contact = contactOf(value);
  const writable = value && (may(user, 'admin') || (!stored && user.part === part));
  const groups = [value?.groups ?? []].flat();
  const facts = [
    value?.plan ? `Plan ${value.plan}` : 'No plan',
    groups.length && `Groups: ${groups.join(', ')}`,
    value?.['external-id'] && `External id ${value['external-id']}`,
    stored && 'Stored',
  ];
  return html`
    <${Heading} parent="consumers" title=${name} note=${value && facts.filter(Boolean).join(' · ')}>
      <a class="button" href=${link('requests', filters)}>Recent requests</a><${PeriodPicker} period=${period} />
    <//>
    <${Failure} error=${object.error} />
    ${(writable || contact.name || contact.email) && html`<div class="card row spread">
      <div class="wrap">${contact.name ? html`<b>${contact.name}</b>` : html`<span class="muted">No contact name</span>`}<small>${contact.email || 'No e-mail address'}</small></div>
      ${writable && html`<div class="row">
        ${action(EditConsumer, 'Edit')}${stored && action(EditAsJson, 'Edit as JSON')}${action(SwitchConsumer, value.disabled ? 'Enable' : 'Disable')}
        ${stored ? action(DeleteConsumer, 'Delete consumer') : may(user, 'admin') && action(MoveConsumers, 'Move to stored')}
      </div>`}
    </div>`}
    ${object.data && !value && html`<${Unconfigured} kind="consumer" />`}
    ${value?.disabled && html`<p class="notice critical"><b>This consumer is disabled.</b> Its requests get 401.</p>`}
    ${limits.data?.limits.filter((use) => use.limit.quota && usedOf(use) >= 1).map(({ limit }) => html`
      <p class="notice critical"><b>The quota ${limit.policy} is exhausted</b> until ${format.time(limit.quota.resetsAt)}.</p>`)}
    <${ProblemsOf} ...${{ status, filters }} />
    <${Loaded} result=${series}>${(report) => html`<${Totals} ...${{ report, filters }} />`}<//>
    <div class="grid">
      <${Billing} filters=${filters} />
      <${Card} title="Plan and quota" aside=${writable && html`<button onClick=${() => open(ChangePlan)}>Change plan…</button>`}>
        <${Loaded} result=${limits}>${(report) => html`<${LimitTable} limits=${report.limits} empty="No rate limit or quota by consumer has counted its requests." />`}<//>
      <//>
    </div>
    ${budgets.data?.budgets?.length > 0 && html`<${Card} title="Budgets" aside=${html`<a href=${link('spending', { ...filters, by: 'model' })}>Spending by model</a>`}>
      <${BudgetTable} result=${budgets} user=${user} />
    <//>`}
    ${value && html`<${Keys} result=${keys} ...${{ name, stored, user, writable, open }} />`}
    ${value && html`<${AccessOfConsumer} key=${JSON.stringify(value)} consumer=${name} status=${status} />`}
    <div class="grid"><${ErrorsOf} ...${{ filters, period }} /><${Top} by="route" ...${{ filters, period }} /></div>
    ${series.data && html`<${TrafficCharts} report=${series.data} step=${period.step} ...${{ filters, status }} />`}
    ${dialog}`;
}
