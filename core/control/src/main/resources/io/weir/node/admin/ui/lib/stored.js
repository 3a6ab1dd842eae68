// Stored consumers: their list, and the dialogs that change one as a whole.
import { html, useState } from '../vendor/preact.js';
import { link } from './address.js';
import { path, send } from './api.js';
import { Badge, Dialog, Form, Input, Loaded, Name, Pages, Table, Warnings } from './components.js';
import { contactOf, text } from './contact.js';
import * as format from './format.js';
import { Change } from './keys.js';

function contactCell(consumer) {
  const { name, email } = contactOf(consumer);
  return name || email ? html`${name}<small>${email}</small>` : format.NONE;
}

export const CONTACT = { title: 'Contact', cell: contactCell };

export const FIELDS = [
  { title: 'Plan', wide: true, cell: (row) => row.plan ?? format.NONE },
  { title: 'Groups', wide: true, cell: (row) => [row.groups ?? format.NONE].flat().join(', ') },
  { title: 'Keys', wide: true, number: true, cell: (row) => row['api-keys']?.length ?? 0 },
];

/** `result` has a page of /v1/consumers. */
export const ConsumerTable = ({ label, result, query, empty }) => html`<${Loaded} result=${result}>${({ consumers, next }) => html`
  <${Table} ...${{ label, empty }} rows=${consumers} columns=${[
    { title: 'Consumer', cell: (row) => html`<${Name} literal kind="consumer" name=${row.name} /> ${row.disabled && html`<${Badge} tone="critical">Disabled<//>`}` },
    CONTACT,
    { title: 'External id', wide: true, cell: (row) => row['external-id'] ?? format.NONE },
    ...FIELDS,
  ]} />
  <${Pages} ...${{ query, next }} />`}
<//>`;

export function EditConsumer({ consumer, onClose }) {
  const { metadata, groups = [], 'external-id': id } = consumer.value;
  const ofLogin = contactOf({ metadata: { portal: metadata?.portal } });
  const own = (fields, name) => fields[name].trim() || (text(metadata?.[name]) ? null : undefined);
  const prepare = (fields) => {
    const contact = { name: own(fields, 'name'), email: own(fields, 'email') };
    return { json: {
      'external-id': fields['external-id'].trim() || null,
      groups: fields.groups.match(/[^\s,]+/g),
      metadata: metadata || contact.name || contact.email ? contact : undefined,
    } };
  };
  return html`<${Change} title="Edit ${consumer.name}" button="Save" ...${{ consumer, prepare, onClose }}>
    <${Input} label="Name of the person or company" name="name" defaultValue=${text(metadata?.name)} placeholder=${ofLogin.name} autofocus />
    <${Input} label="E-mail address" name="email" inputmode="email" defaultValue=${text(metadata?.email)} placeholder=${ofLogin.email} />
    <${Input} label="External id, such as that in your billing service" name="external-id" defaultValue=${id} />
    <${Input} label="Groups, separated by commas" name="groups" defaultValue=${[groups].flat().join(', ')} />
  <//>`;
}

/** JavaScript would round a number of more than 15 digits. */
export const parseExactly = (json) => JSON.parse(json, (key, value, context) => (typeof value === 'number' && JSON.rawJSON ? JSON.rawJSON(context.source) : value));

export function EditAsJson({ consumer, onClose }) {
  const put = ({ json }) => send('PUT', path`consumers/${consumer.name}`, { body: json, headers: { 'Content-Type': 'application/json', 'If-Match': consumer.etag } });
  // An empty body would be a consumer without any field.
  const submit = async (fields) => (fields.json.trim() ? put(fields).then(onClose) : Promise.reject(new Error('The text is empty. Expected: one JSON object.')));
  return html`<${Dialog} title="All fields of ${consumer.name}" onClose=${onClose}><${Form} button="Save" onSubmit=${submit}>
    <label>JSON, also with metadata, signature keys, certificates and subjects
      <textarea class="code" name="json" rows="18" spellcheck=${false} defaultValue=${JSON.stringify(parseExactly(consumer.text), null, 2)} />
    </label>
  <//><//>`;
}

export function SwitchConsumer({ consumer, onClose }) {
  const { disabled } = consumer.value;
  const verb = disabled ? 'Enable' : 'Disable';
  return html`<${Change} title="${verb} ${consumer.name}" button="${verb} consumer" ...${{ consumer, onClose }} prepare=${() => ({ json: { disabled: disabled ? null : true } })}>
    <p>${disabled ? 'Its credentials are valid again at once.' : 'Its requests get 401 at once. Its keys, plan and counts are kept.'}</p>
  <//>`;
}

export function DeleteConsumer({ consumer, onClose }) {
  const remove = async () => {
    await send('DELETE', path`consumers/${consumer.name}`, { headers: { 'If-Match': consumer.etag } });
    location.hash = link('consumers', { view: 'stored' });
  };
  return html`<${Dialog} title="Delete ${consumer.name}" onClose=${onClose}><${Form} button="Delete consumer" onSubmit=${remove}>
    <p>Its keys become invalid at once, and no rollback brings them back. To stop its requests for a time, disable it instead.</p>
  <//><//>`;
}

/** Moves all configured consumers, or one. */
export function MoveConsumers({ consumer, onClose }) {
  const [report, setReport] = useState();
  const move = () => send('POST', 'config/move-consumers', { query: { name: consumer?.name }, showsWarnings: true }).then(setReport);
  return html`<${Dialog} title="Move ${consumer?.name ?? 'all consumers'} out of the configuration" onClose=${onClose}>${report
    ? html`<p class="notice ${report.staying ? 'plain' : 'good'}" role="status">${format.count(report.moved)} moved, ${format.count(report.staying)} stay in the configuration.</p><${Warnings} report=${report} />`
    : html`<${Form} button="Move" onSubmit=${move}>
      <p>A stored consumer changes without a revision. No request fails, and quotas and usage go on. If your configuration comes from a repository, remove the consumers there too.</p>
    <//>`}
  <//>`;
}
