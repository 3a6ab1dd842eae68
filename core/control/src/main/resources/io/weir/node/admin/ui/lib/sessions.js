// The sticky sessions by key of one upstream.
import { html, useState } from '../vendor/preact.js';
import { linkWith } from './address.js';
import { get, may, send, useData } from './api.js';
import { Card, Choice, Code, Dialog, Facts, Filters, Form, Input, Loaded, Pages, Table, useDialog } from './components.js';
import * as format from './format.js';

const PAGE = 20;

function Session({ upstream, session: { key, endpoint }, usable, user, onClose }) {
  const others = usable.filter((other) => other !== endpoint);
  const change = (action) => (fields) => send('POST', `sessions/${action}`, { json: { upstream, key, ...fields } }).then(onClose);
  return html`<${Dialog} title="Session of ${format.shorten(upstream)}" onClose=${onClose}>
    <${Facts} values=${{ Key: html`<${Code} text=${key} />`, Endpoint: endpoint }} />
    ${may(user, 'operator') && html`
      ${others.length > 0 && html`<${Form} button="Move session" onSubmit=${change('move')}><${Choice} label="New endpoint" name="endpoint" options=${others} /><//>`}
      <${Form} button="End session" onSubmit=${change('end')}><p class="muted">After its end, the next request with this key is balanced like a new one.</p><//>`}
  <//>`;
}

/** A key may be a credential, so it is sent in a body and stays out of the address. */
function Find(props) {
  const [session, setSession] = useState();
  const find = ({ key }) => send('POST', 'sessions/find', { json: { upstream: props.upstream, key } }).then(setSession);
  return session ? html`<${Session} ...${props} session=${session} />` : html`<${Dialog} title="Find a session" onClose=${props.onClose}>
    <${Form} button="Find" onSubmit=${find}><${Input} label="Key, as clients send it" name="key" required autofocus /><//>
  <//>`;
}

/** Shows nothing while the upstream has no sessions. */
export function Sessions({ upstream, endpoints, query, user }) {
  const selection = { upstream, limit: PAGE, ...(query.at && { endpoint: query.at }), ...(query.after && { after: query.after }) };
  const result = useData(() => get('sessions', selection), [selection], 10);
  const [dialog, open] = useDialog(result);
  const shared = { upstream, user, usable: endpoints.filter(({ usable }) => usable).map(({ endpoint }) => endpoint) };
  if (!result.data?.count && !query.at && !query.after && !dialog) return null;
  return html`<${Card} title="Sticky sessions" aside=${html`<button onClick=${() => open(Find, shared)}>Find a session…</button>`}>
    <${Loaded} result=${result}>${({ endpoints: counts, sessions, next }) => html`
      <${Table} label="Sessions by endpoint" rows=${counts} rowKey=${(row) => row.endpoint} empty="There are no counts." columns=${[
        { title: 'Endpoint', cell: ({ endpoint }) => html`<a href=${linkWith({ at: endpoint, after: null })}>${endpoint}</a>` },
        { title: 'Sessions', number: true, cell: ({ count }) => format.count(count) },
      ]} />
      ${query.at && html`<p><${Filters} values=${{ at: query.at }} /></p>`}
      <${Table} label="Sessions" rows=${sessions} rowKey=${(row) => row.key} empty="There are no sessions here." columns=${[
        { title: 'Key', cell: ({ key }) => html`<${Code} text=${key} />` },
        { title: 'Endpoint', wide: true, cell: ({ endpoint }) => endpoint },
        may(user, 'operator') && { title: 'Action', number: true, cell: (session) => html`<button class="quiet unbroken" onClick=${() => open(Session, { ...shared, session })}>Move or end…</button>` },
      ]} />
      <${Pages} ...${{ query, next }} />`}
    <//>
    ${dialog}
  <//>`;
}
