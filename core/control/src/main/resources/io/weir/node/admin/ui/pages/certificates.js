import { html, useState } from '../vendor/preact.js';
import { link } from '../lib/address.js';
import { get, may, path, send, useAction, useData } from '../lib/api.js';
import { Badge, Dialog, Empty, Failure, Form, Heading, Input, Loaded } from '../lib/components.js';
import * as format from '../lib/format.js';
import { List, Search } from '../lib/list.js';

function Upload({ name, onClose }) {
  const upload = async (fields) => {
    const body = `${await fields.chain.text()}\n${await fields.key.text()}`;
    await send('PUT', path`certificates/${fields.name}`, { body, headers: { 'Content-Type': 'application/x-pem-file' } });
    onClose();
  };
  return html`<${Dialog} title="Upload a certificate" onClose=${onClose}><${Form} button="Upload" onSubmit=${upload}>
    <${Input} label="Name in the configuration" name="name" defaultValue=${name} required autofocus />
    <${Input} label="Certificate and its issuers (PEM)" name="chain" type="file" required />
    <${Input} label="Private key, unless it is in that file" name="key" type="file" />
  <//><//>`;
}

const None = () => html`<${Empty}>
  <b>There are no certificates.</b><br />Upload one, or let Weir order and renew one: add a certificate with <code>acme</code>
  ${' '}to the <a class="count" href=${link('configuration')}>configuration</a>.
<//>`;

function View({ query, status, user }) {
  const result = useData(() => get('certificates'), [], 5, status?.revision);
  const [upload, setUpload] = useState();
  const action = useAction();
  const order = (row) => action.run(() => send('POST', path`certificates/${row.name}/order`).then(result.reload));
  // The status covers all nodes, so its text explains a colour that another node has caused.
  const finding = (row) => status?.problems.find(({ kind, name }) => kind === 'certificate' && name === row.name);
  const tone = (row) => finding(row)?.severity ?? (row.live && 'good');
  const left = ({ daysLeft }) => (daysLeft == null ? 'Not issued' : daysLeft < 0 ? 'Expired' : `${format.plural(daysLeft, 'day')} left`);
  const columns = [
    { title: 'Certificate', cell: (row) => html`<b>${row.name}</b><small>${row.names?.join(', ') ?? row.subject}</small><small class="bad">${row.problem ?? row.order?.problem ?? finding(row)?.text}</small>` },
    { title: 'Expires', sort: 'expiry', value: (row) => row.expires ?? '', cell: (row) => html`<${Badge} tone=${tone(row)}>${left(row)}<//><small>${row.expires && format.time(row.expires)}</small>` },
    { title: 'Source', wide: true, cell: (row) => html`${row.source}${row.order && ` (${row.order.state})`}<small>${row.issuer}</small>` },
    { title: 'Used by', wide: true, cell: (row) => row.usedBy?.join(', ') ?? (row.live ? format.NONE : 'Not in use') },
    may(user, 'admin') && { title: 'Actions', number: true, cell: (row) => ({
      acme: html`<button disabled=${action.busy} onClick=${() => order(row)}>Renew</button>`,
      uploaded: html`<button onClick=${() => setUpload(row)}>Replace…</button>`,
    })[row.source] },
  ];
  const close = () => {
    setUpload(null);
    result.reload();
  };
  return html`
    <${Heading} title="Certificates" note="As this node has them. Files are read again when they change.">
      ${may(user, 'admin') && html`<button class="primary" onClick=${() => setUpload({})}>Upload…</button>`}
    <//>
    ${result.data?.certificates.length > 0 && html`<div class="row controls"><${Search} query=${query} placeholder="Name or host" /></div>`}
    <${Failure} error=${action.error} />
    <section class="card"><${Loaded} result=${result}>${({ certificates }) => (!certificates.length ? html`<${None} />` : html`
      <${List} label="Certificates" ...${{ query, columns }} rows=${certificates} rowKey=${(row) => row.name} words=${(row) => [row.name, row.names]} />`)}
    <//></section>
    ${upload && html`<${Upload} name=${upload.name} onClose=${close} />`}`;
}

export default { path: 'certificates', title: 'Certificates', icon: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4', View };
