import { html, useState } from '../vendor/preact.js';
import { oneOf, pick } from '../lib/address.js';
import { get, may, path, send, useData } from '../lib/api.js';
import { Badge, Card, Dialog, Facts, Form, Input, Loaded, Name, Pages, Table, Tabs, Time } from '../lib/components.js';
import * as format from '../lib/format.js';

const SCOPES = { pending: 'Waiting', all: 'All' };

const email = (row) => (row.email ? `${row.email}${row.emailVerified ? '' : ' (not verified)'}` : format.NONE);

function Decision({ row, verb, onClose }) {
  const submit = ({ reason }) => send('POST', path`sign-ups/${row.consumer}/${verb}`, { json: { plan: row.requested, ...(reason && { reason }) } }).then(onClose);
  return html`<${Dialog} title="${format.capital(verb)} the plan ${row.requested}" onClose=${onClose}>
    <${Facts} values=${{ Name: row.name || format.NONE, 'E-mail': email(row), Issuer: row.issuer, Subject: row.subject }} />
    <${Form} button=${format.capital(verb)} onSubmit=${submit}>
      ${verb === 'reject' && html`<${Input} name="reason" maxlength="200" label="Reason, which the customer sees (optional)" />`}
    <//>
  <//>`;
}

export function SignUps({ query, user }) {
  const [decision, setDecision] = useState(null);
  const scope = oneOf(SCOPES, query.scope);
  const selection = { all: String(scope === 'all'), ...pick(query, ['after']) };
  const result = useData(() => get('sign-ups', selection), [selection], 30);
  const close = () => {
    setDecision(null);
    result.reload();
  };
  const decide = (row, verb) => html`<button onClick=${() => setDecision({ row, verb })}>${format.capital(verb)}…</button>`;
  return html`<${Card} title="Customers of portals" aside=${html`<${Tabs} label="Sign-ups" name="scope" value=${scope} options=${SCOPES} />`}>
    <${Loaded} result=${result}>${({ signUps, next }) => html`
      <${Table} label="Sign-ups" rows=${signUps} rowKey=${(row) => row.consumer} empty=${scope === 'all' ? 'Nobody has signed up at a portal.' : 'No sign-up waits for approval.'} columns=${[
        { title: 'Customer', cell: (row) => html`${row.name || row.subject}<br /><small>${email(row)}</small>` },
        { title: 'Consumer', wide: true, cell: (row) => html`<${Name} literal kind="consumer" name=${row.consumer} />` },
        { title: 'State', wide: true, cell: (row) => html`<${Badge} tone=${row.state === 'disabled' && 'critical'}>${format.capital(row.state)}<//>` },
        { title: 'Plan', wide: true, cell: (row) => row.plan || format.NONE },
        { title: 'Requested', cell: (row) => (row.requested ? html`${row.requested}<br /><small><${Time} value=${row.requestedAt} /></small>` : format.NONE) },
        may(user, 'admin') && { title: 'Decision', cell: (row) => row.requested && html`<div class="row">${decide(row, 'approve')}${decide(row, 'reject')}</div>` },
      ]} />
      <${Pages} ...${{ query, next }} />`}
    <//>
    ${decision && html`<${Decision} ...${decision} onClose=${close} />`}
  <//>`;
}
