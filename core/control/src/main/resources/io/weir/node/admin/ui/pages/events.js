// Events, their receivers, and what waits for one receiver.
import { html, useState } from '../vendor/preact.js';
import { link } from '../lib/address.js';
import { get, may, path, send, useAction, useData } from '../lib/api.js';
import { Badge, Card, Choice, Dialog, Failure, Form, Heading, Loaded, Name, Pages, Table, Time, useDialog, Zero } from '../lib/components.js';
import { contactOf } from '../lib/contact.js';
import * as format from '../lib/format.js';
import { Source } from '../lib/object.js';

const PAGE = 50;
/** The node counts no further. */
const MAX_PENDING = 100;

const resend = (receiver, { cursor }) => send('POST', path`webhooks/${receiver}/deliveries/${cursor}`);

function State({ receiver: { state, problem, until } }) {
  if (state === 'active') return html`<${Badge} tone=${problem ? 'warning' : 'good'}>${problem ? 'Failing' : 'Active'}<//>`;
  return html`<${Badge} tone=${until ? 'warning' : 'critical'}>${format.capital(state)}<//>${until && html`<small>until ${format.time(until, 'medium')}</small>`}`;
}

function Receivers({ result, only, user }) {
  const action = useAction();
  const resume = (name) => action.run(() => send('POST', path`webhooks/${name}/resume`).then(result.reload));
  return html`<${Card} title=${only ? 'State' : 'Receivers'}><${Failure} error=${action.error} /><${Loaded} result=${result}>${({ webhooks }) => html`
    <${Table} label="Receivers" rows=${webhooks.filter(({ name }) => !only || name === only)} rowKey=${(row) => row.name}
      empty="There is no receiver. Add one with a url to the webhooks of the configuration." columns=${[
      { title: 'Receiver', cell: (row) => html`<div><a href=${link('events', {}, row.name)}>${row.name}</a></div><small>${format.capital(row.problem)}</small>` },
      { title: 'State', cell: (row) => html`<${State} receiver=${row} />` },
      { title: 'Waiting', number: true, cell: ({ pending }) => (pending >= MAX_PENDING ? `${MAX_PENDING}+` : pending || Zero) },
      may(user, 'operator') && { title: 'Actions', number: true, cell: (row) => row.state !== 'active' && html`<button disabled=${action.busy} onClick=${() => resume(row.name)}>Resume</button>` },
    ]} />`}
  <//><//>`;
}

function Event({ event, receivers = [], onClose }) {
  const [queued, setQueued] = useState();
  const submit = async ({ receiver }) => {
    setQueued(null);
    await resend(receiver, event);
    setQueued(receivers.find(({ name }) => name === receiver));
  };
  return html`<${Dialog} title=${event.type} onClose=${onClose}>
    <pre>${JSON.stringify(event, null, 2)}</pre>
    ${receivers.length > 0 && html`<${Form} button="Send again" onSubmit=${submit}>
      <${Choice} label="Receiver" name="receiver" options=${receivers.map(({ name }) => name)} />
      ${queued && html`<p class="notice good" role="status">The event is queued for ${queued.name}${queued.state !== 'active' && `, which is ${queued.state}`}.</p>`}
    <//>`}
  <//>`;
}

/** For rows with an `event`. Some types have no consumer. */
const eventColumns = (show) => [
  { title: 'Event', unbroken: true, cell: ({ event }) => html`<button class="link" onClick=${() => show(event)}>${event.type}</button><small><${Time} value=${event.timestamp} /></small>` },
  { title: 'Consumer', cell: ({ event: { data: { consumer } } }) => (consumer
    ? html`<div><${Name} literal kind="consumer" name=${consumer.name} /></div><small>${Object.values(contactOf(consumer)).filter(Boolean).join(', ')}</small>`
    : format.NONE) },
];

function View({ query, user }) {
  const receivers = useData(() => get('webhooks'), []);
  const result = useData(() => get('consumer-events', { newest: true, limit: PAGE, after: query.after }), [query.after], 10);
  const [dialog, open] = useDialog(receivers);
  const show = (event) => open(Event, { event, receivers: may(user, 'operator') ? receivers.data?.webhooks : [] });
  return html`
    <${Heading} title="Events" note="What Weir reports to your systems. Events are kept for 7 days." />
    <${Receivers} result=${receivers} user=${user} />
    <${Card} title="Latest events"><${Loaded} result=${result}>${({ events, next }) => html`
      <${Table} label="Events" rows=${events.map((event) => ({ event }))} rowKey=${({ event }) => event.cursor} empty="There are no events. Only those that a webhook takes are made."
        columns=${[...eventColumns(show), { title: 'Id', wide: true, cell: ({ event }) => html`<code>${event.id}</code>` }]} />
      <${Pages} query=${query} next=${events.length === PAGE && next} />`}
    <//><//>
    ${dialog}`;
}

function Detail({ id, status, user }) {
  const receivers = useData(() => get('webhooks'), [], 2);
  const result = useData(() => get(path`webhooks/${id}/deliveries`), [id], 2);
  const action = useAction();
  const [dialog, open] = useDialog();
  const [what, consumer] = eventColumns((event) => open(Event, { event }));
  return html`
    <${Heading} parent="events" title=${id} note="A receiver of events" />
    <${Receivers} result=${receivers} only=${id} user=${user} />
    <${Card} title="Waiting events"><${Failure} error=${action.error} /><${Loaded} result=${result}>${({ deliveries }) => html`
      <${Table} label="Waiting events" rows=${deliveries} rowKey=${({ event, due }) => event.cursor + due} empty="No event waits for this receiver." columns=${[
        what,
        { ...consumer, wide: true },
        { title: 'Attempts', cell: (row) => html`${row.attempts}<small>${format.capital(row.problem)}</small>` },
        { title: 'Next attempt', wide: true, cell: ({ due }) => (due ? html`<${Time} value=${due} />` : 'When it has its turn') },
        may(user, 'operator') && { title: 'Actions', number: true, cell: (row) => row.due && html`
          <button class="quiet" disabled=${action.busy} onClick=${() => action.run(() => resend(id, row.event).then(result.reload))}>Send now</button>` },
      ]} />`}
    <//><//>
    <${Source} section="webhooks" name=${id} status=${status} />
    ${dialog}`;
}

export default { path: 'events', title: 'Events', icon: 'M21 3L3 10l7 4l4 7zM21 3L10 14', View, Detail };
