import { html, useState } from '../vendor/preact.js';
import { oneOf, pick, setQuery } from '../lib/address.js';
import { get, may, useData } from '../lib/api.js';
import { BILLING_COLUMNS, BILLING_NOTE, CsvButton, MONTHS } from '../lib/billing.js';
import { Card, Field, Filters, Heading, Loaded, Name, Tabs, useDialog } from '../lib/components.js';
import { contactOf } from '../lib/contact.js';
import * as format from '../lib/format.js';
import { NewConsumer } from '../lib/keys.js';
import { LimitTable, usedOf } from '../lib/limits.js';
import { List, Search } from '../lib/list.js';
import { month } from '../lib/period.js';
import { ConsumerTable, CONTACT, FIELDS, MoveConsumers } from '../lib/stored.js';
import { figuresBy, Gaps, REQUESTS, trafficColumns } from '../lib/traffic.js';
import { Export, Import } from '../lib/transfer.js';
import { Consumer } from './consumer.js';
import { SignUps } from './sign-ups.js';
import { Versions } from './versions.js';

const TABS = { consumers: 'Configured', stored: 'Stored', 'sign-ups': 'Sign-ups', billing: 'Monthly usage', limits: 'Limits' };
const FILTERS = { search: 'Name or e-mail address', prefix: 'Name starts with', plan: 'Plan', group: 'Group', 'external-id': 'External id' };
const NEAR = 0.8;
const NAME = { title: 'Consumer', sort: 'name', value: (row) => row.key.consumer, cell: (row) => html`<${Name} kind="consumer" name=${row.key.consumer} />` };

const useLimits = () => useData(() => get('limits/consumers'), [], 15);

function Limits({ query }) {
  const wanted = ({ limit }) => !query.policy || `${limit.policy}/`.startsWith(`${query.policy}/`);
  return html`<${Card} title="Limits of the busiest consumers" aside=${html`<${Filters} values=${pick(query, ['policy'])} />`}>
    <${Loaded} result=${useLimits()}>${({ limits }) => html`<${LimitTable} named limits=${limits.filter(wanted)} empty="No such limit counts by consumer. Its denials are under Errors, as rejections." />`}<//>
  <//>`;
}

function Configured({ query, status, user }) {
  const result = useData(() => get('config/consumers'), [], 60, status?.revision);
  const usage = useData(() => get('usage', { by: 'consumer', from: '24h' }), [], 15).data;
  const near = useLimits().data?.limits.filter((use) => usedOf(use) >= NEAR).slice(0, 5);
  const figures = figuresBy(usage);
  const [dialog, open] = useDialog(result);
  const hasContacts = result.data?.objects.some(({ value }) => Object.values(contactOf(value)).some(Boolean));
  const columns = [NAME, hasContacts && { ...CONTACT, wide: true }, ...FIELDS, ...trafficColumns(usage)];
  return html`
    ${near?.length > 0 && html`<${Card} title="At or near a limit"><${LimitTable} named limits=${near} /><//>`}
    <${Card} title="Last 24 hours" aside=${html`<div class="row">
      <${Search} query=${query} placeholder="Name, e-mail, plan, group" />
      ${may(user, 'admin') && result.data?.objects.length > 0 && html`<button onClick=${() => open(MoveConsumers)}>Move all to stored…</button>`}
    </div>`}>
      ${dialog}
      <${Loaded} result=${result}>${({ objects }) => html`
        <${List} label="Consumers" ...${{ query, columns }} rowKey=${(row) => row.name} words=${(row) => [row.name, row.plan, row.groups, Object.values(contactOf(row))]} empty="The configuration has no consumers."
          rows=${objects.map(({ name, value }) => ({ ...value, name, key: { consumer: name }, figures: figures(name) }))} />`}
      <//>
    <//>`;
}

/** There may be millions, so the node filters and pages. */
function Stored({ query, creating, user }) {
  const filters = pick(query, Object.keys(FILTERS));
  const selection = { ...filters, after: query.after };
  const filtered = Object.keys(filters).length > 0;
  // A filter may read all consumers, so it is rarely repeated.
  const result = useData(() => get('consumers', selection), [selection], filtered ? 600 : 30, creating);
  const [dialog, open] = useDialog(result);
  return html`
    <div class="row filters">${Object.entries(FILTERS).map(([name, label]) => html`
      <${Field} bare type="search" label=${label} placeholder=${label} value=${query[name]} onChange=${(value) => setQuery({ [name]: value, after: null })} />`)}
    </div>
    <${Card} title="Stored consumers" aside=${html`<div class="row">
      ${may(user, 'admin') && html`<button onClick=${() => open(Import)}>Import…</button>`}<button onClick=${() => open(Export, { filters })}>Export…</button>
    </div>`}>
      <${ConsumerTable} label="Stored consumers" ...${{ result, query }} empty=${filtered ? 'Nothing matches the filter.' : 'No consumer is stored.'} />
    <//>
    ${dialog}`;
}

function Billing({ query }) {
  const offset = oneOf(MONTHS, query.month);
  const selection = { by: 'consumer', ...month(Number(offset)) };
  const result = useData(() => get('usage', selection), [selection], 60);
  const [forwarded, ...others] = BILLING_COLUMNS;
  const columns = [NAME, { ...forwarded, sort: 'forwarded', value: (row) => row.figures.forwarded }, ...others, { ...REQUESTS, title: 'All requests', wide: true, sort: null }];
  return html`<${Card} title="${MONTHS[offset]}, by consumer" aside=${html`<div class="row">
    <${Tabs} label="Month" name="month" value=${offset} options=${MONTHS} /><${Search} query=${query} placeholder="Name" /><${CsvButton} query=${selection}>Download CSV<//>
  </div>`}>
    <${Loaded} result=${result}>${(report) => html`
      <${Gaps} billing report=${report} />
      <${List} label="Monthly usage" ...${{ query, columns }} rows=${report.rows} rowKey=${NAME.value} words=${(row) => [row.key.consumer]} empty="No requests in this month." />
      <small class="foot">${BILLING_NOTE}</small>`}
    <//>
  <//>`;
}

/** The one that has consumers. */
async function firstTab() {
  const hasStored = await get('consumers', { limit: 1 }).then(({ consumers }) => consumers.length > 0, () => false);
  return hasStored && await get('config/consumers').then(({ objects }) => !objects.length, () => false) ? 'stored' : 'consumers';
}

function Consumers({ query, status, user }) {
  const [creating, setCreating] = useState(false);
  // Shared links can still name the versions, which are under Routes.
  const views = { consumers: Configured, stored: Stored, 'sign-ups': SignUps, billing: Billing, limits: Limits, versions: Versions };
  const first = useData(firstTab, [], 600).data;
  const view = Object.hasOwn(views, query.view) ? query.view : first;
  return html`
    <${Heading} title="Consumers" note="Each has a page with its keys, quota, errors and usage.">
      <${Tabs} label="View" name="view" value=${view} options=${TABS} />
      ${(may(user, 'admin') || (user.part && view !== 'stored')) && html`<button class="primary" onClick=${() => setCreating(true)}>New consumer…</button>`}
    <//>
    ${view && html`<${views[view]} ...${{ query, status, creating, user }} />`}
    ${creating && html`<${NewConsumer} stored=${view === 'stored'} onClose=${() => setCreating(false)} />`}`;
}

export default { path: 'consumers', title: 'Consumers', icon: 'M8 8a4 4 0 1 0 8 0a4 4 0 1 0-8 0M4 21c0-7 16-7 16 0', View: Consumers, Detail: Consumer };
