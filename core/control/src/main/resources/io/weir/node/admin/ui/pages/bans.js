import { html, useState } from '../vendor/preact.js';
import { linkWith } from '../lib/address.js';
import { get, may, send, useData } from '../lib/api.js';
import { Badge, Choice, Code, Dialog, Facts, Form, Heading, Input, Loaded, Name, Table, Time, Warnings, useDialog } from '../lib/components.js';
import * as format from '../lib/format.js';
import { Search } from '../lib/list.js';

const PAGE = 100;
const MAX_ROWS = 3200;
const ALL = 'all policies';

const clientOf = (text) => ({ [/^(\d+(\.\d+){3}|[\da-f]*:[\da-f]*:[\da-f:.]*)(\/\d+)?$/i.test(text) ? 'address' : 'consumer']: text });

function Add({ policies, onDone, onClose }) {
  const submit = ({ kind, client, policy, duration, reason }) => send('POST', 'bans', {
    showsWarnings: true,
    json: { [kind]: client.trim(), ...(policy !== ALL && { policy }), ...(duration && { for: duration.trim() }), ...(reason && { reason }) },
  }).then(onDone).then(onClose);
  return html`<${Dialog} title="Ban a client" onClose=${onClose}>
    <${Form} button="Ban" onSubmit=${submit}>
      <${Choice} label="Kind" name="kind" options=${['address', 'consumer']} />
      <${Input} label="Address, network or name" name="client" required autofocus />
      <${Choice} label="Policy" name="policy" options=${[ALL, ...policies]} />
      <${Input} label="Duration, such as 1d (optional)" name="duration" />
      <${Input} label="Reason (optional)" name="reason" maxlength="120" />
    <//>
  <//>`;
}

const Lift = ({ ban, onDone, onClose }) => html`<${Dialog} title="Lift the ban of ${format.shorten(ban.client)}" onClose=${onClose}>
  <${Facts} values=${{ Policy: ban.policy, Reason: ban.reason, Since: format.time(ban.since), Issuer: ban.issuer }} />
  <${Form} button="Lift" onSubmit=${() => send('DELETE', 'bans', { query: { [ban.kind]: ban.client, policy: ban.policy } }).then(onDone).then(onClose)} />
<//>`;

const COLUMNS = [
  { title: 'Client', cell: (ban) => html`${ban.kind === 'address' ? html`<${Code} text=${ban.client} />` : html`<${Name} kind="consumer" name=${ban.client} />`} ${ban.shadow && html`<${Badge}>Shadow<//>`}
    <br /><small class="wrap">${ban.reason}${ban.by && ` (by ${ban.by})`}</small>` },
  { title: 'Policy', wide: true, cell: (ban) => ban.policy },
  { title: 'Times', wide: true, number: true, cell: (ban) => ban.times },
  { title: 'Since', wide: true, cell: (ban) => html`<${Time} value=${ban.since} />` },
  { title: 'Until', cell: (ban) => html`<${Time} value=${ban.until} />` },
];

function View({ query, user }) {
  const limit = Math.min(MAX_ROWS, Number(query.top) > 0 ? Number(query.top) : PAGE);
  const selection = { limit, ...(query.q && clientOf(query.q.trim())) };
  const result = useData(() => get('bans', selection), [selection]);
  const [dialog, open] = useDialog(result);
  const [changed, onDone] = useState({});
  const policies = result.data?.policies ?? [];
  const empty = policies.length ? `${query.q ? 'This client is not' : 'Nobody is'} banned.` : 'The configuration has no ban policy.';
  return html`
    <${Heading} title="Bans" note="Clients that all nodes reject for a time. The audit log has earlier bans.">
      <${Search} query=${query} placeholder="Address or consumer" />
      ${may(user, 'operator') && policies.length > 0 && html`<button class="primary" onClick=${() => open(Add, { policies, onDone })}>Ban a client…</button>`}
    <//>
    <${Warnings} report=${changed} />
    <section class="card"><${Loaded} result=${result}>${({ bans, total }) => html`
      <${Table} label="Bans" rows=${bans} rowKey=${(ban) => [ban.policy, ban.issuer, ban.client].join()} empty=${empty} columns=${[
        ...COLUMNS,
        may(user, 'operator') && { title: 'Action', cell: (ban) => html`<button class="unbroken" onClick=${() => open(Lift, { ban, onDone })}>Lift…</button>` },
      ]} />
      ${total > bans.length && html`<p class="more">${format.count(bans.length)} of ${format.count(total)}. ${limit < MAX_ROWS && html`<a href=${linkWith({ top: limit * 2 })}>Show more</a>`}</p>`}`}
    <//></section>
    ${dialog}`;
}

export default { path: 'bans', title: 'Bans', icon: 'M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M5.6 5.6l12.8 12.8', View };
