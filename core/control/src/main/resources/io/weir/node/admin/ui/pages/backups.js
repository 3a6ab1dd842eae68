// Scheduled backups, a backup as a download, and the restore of a file.
import { html, useState } from '../vendor/preact.js';
import { get, may, request, save, useData } from '../lib/api.js';
import { MIN_PASSPHRASE, seal, unseal } from '../lib/backup-file.js';
import { Badge, Card, Check, Dialog, Failure, Form, Heading, Input, Loaded, Table, Time, useDialog, Warnings } from '../lib/components.js';
import * as format from '../lib/format.js';
import { outline, preview, restore } from '../lib/restore.js';
import { accepted, Changes, ToAccept } from '../lib/review.js';

const describe = (head) => `the state of ${format.time(head.created, 'medium')}, with revision ${head.revision}`;

function Download({ onClose }) {
  const [saved, setSaved] = useState();
  const submit = async ({ passphrase, repeated }) => {
    if (passphrase !== repeated) throw new Error('The passphrases differ.');
    const { file, packed } = await seal(passphrase, async () => (await request('backup', { method: 'POST', headers: { 'Weir-Include-Secret': 'true' } })).body);
    const { head } = await outline(packed);
    const name = `backup-${head.created.slice(0, 19).replace(/[-:]/g, '')}Z.weir`;
    save(name, file);
    setSaved({ name, head });
  };
  return html`<${Dialog} title="Download a backup" onClose=${onClose}>${saved
    ? html`<p class="notice good" role="status"><b>${saved.name}</b> has ${describe(saved.head)}.</p><${Warnings} report=${saved.head} />`
    : html`<${Form} button="Download" onSubmit=${submit}>
      <${Input} label="Passphrase, of at least ${MIN_PASSPHRASE} characters" name="passphrase" type="password" autocomplete="new-password" minlength=${MIN_PASSPHRASE} required autofocus />
      <${Input} label="Repeat it" name="repeated" type="password" autocomplete="new-password" required />
      <p class="muted">The browser encrypts the file, and does not send the passphrase. If you have provided the cluster secret, keep it too: certificates and signing keys cannot be restored without it.</p>
    <//>`}
  <//>`;
}

function Restore({ onRestore, onClose }) {
  const [checked, setChecked] = useState();
  const check = async ({ file, passphrase }) => setChecked(await preview(await unseal(file, passphrase)));
  const begin = async () => {
    onRestore(checked);
    onClose();
  };
  return html`<${Dialog} title="Verify or restore a backup" onClose=${onClose}>${checked
    ? html`<p class="notice good" role="status">The file is intact. It has ${describe(checked.head)}. Nothing was changed yet.</p>
      <h3>Changes of the configuration</h3>
      <${Changes} report=${checked.report} />
      ${checked.undone.length > 0 && html`<h3>The restore would</h3><ul class="lines">${checked.undone.map((text) => html`<li>${text}</li>`)}</ul>`}
      <${Form} key="restore" button="Restore on all nodes" onSubmit=${begin}><${ToAccept} report=${checked.report} /><${Check} label="Return the cluster to this state" name="agreed" required /><//>`
    : html`<${Form} key="check" button="Verify and preview" onSubmit=${check}>
      <${Input} label="Backup file" name="file" type="file" required />
      <${Input} label="Passphrase" name="passphrase" type="password" required />
    <//>`}
  <//>`;
}

function state({ overdue, problem, last }) {
  const [tone, text] = overdue ? ['critical', 'Overdue'] : problem ? ['warning', 'Problem'] : last ? ['good', 'Written'] : [null, 'Waiting'];
  return html`<${Badge} tone=${tone}>${text}<//>`;
}

const moment = (value) => (value ? html`<${Time} value=${value} />` : format.NONE);
const COLUMNS = [
  { title: 'Schedule', cell: (row) => html`<b>${row.name}</b><small class="bad">${format.capital(row.problem)}</small>` },
  { title: 'State', cell: state },
  { title: 'Last', cell: (row) => moment(row.last) },
  { title: 'Next', wide: true, cell: (row) => moment(row.due) },
  { title: 'File', wide: true, cell: (row) => (row.file ? html`<code>${row.file}</code><small>${format.bytes(row.bytes)}, by ${row.node}</small>` : format.NONE) },
];

function View({ status, user }) {
  const result = useData(() => get('backups'), [], 10, status?.revision);
  const [dialog, open] = useDialog();
  // Outside of the dialog, so that closing it does not hide a failure.
  const [{ running, report, error }, setRestore] = useState({});
  const onRestore = (checked) => {
    setRestore({ running: true });
    restore(checked, accepted(checked.report)).then((done) => setRestore({ report: done }), (failure) => setRestore({ error: failure }));
  };
  return html`
    <${Heading} title="Backups" note="Encrypted files with the configuration, the state and the usage of the cluster.">${may(user, 'admin') && html`
      <button disabled=${running} onClick=${() => open(Restore, { onRestore })}>Verify or restore…</button>
      <button class="primary" disabled=${running} onClick=${() => open(Download)}>Download a backup…</button>`}
    <//>
    ${running && html`<p class="notice warning" role="status">The restore is running. Stay on this page until it has ended.</p>`}
    ${report && html`<p class="notice good" role="status">The backup is restored, and revision ${report.revision} is live.</p><${Warnings} report=${report} />`}
    <${Failure} error=${error} />
    <${Card} title="Schedules"><${Loaded} result=${result}>${({ backups }) => html`
      <${Table} label="Schedules" rows=${backups} columns=${COLUMNS} empty="The cluster writes no backups by itself. Add a schedule to the backups of the configuration." />`}
    <//><//>
    ${dialog}`;
}

export default { path: 'backups', title: 'Backups', icon: 'M3 4h18v5H3zM5 9v11h14V9M10 13h4', View };
