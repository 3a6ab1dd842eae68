import { html, useEffect, useMemo, useState } from '../vendor/preact.js';
import { link, oneOf, setQuery } from '../lib/address.js';
import { describeMistake, drafts, get, may, path, request, send, useAction, useData } from '../lib/api.js';
import { Badge, Card, Dialog, Diff, Failure, Form, Heading, Input, Loaded, Select, Table, Tabs, Time } from '../lib/components.js';
import * as format from '../lib/format.js';

const VIEWS = { editor: 'Editor', history: 'History' };
const CONFIRM = { '': 'Keep it', '1m': 'Roll back unless confirmed in 1 minute', '5m': 'Roll back unless confirmed in 5 minutes', '30m': 'Roll back unless confirmed in 30 minutes' };
const NAMED_CHANGES = 4;

const Changes = ({ report }) => html`
  ${report.warnings?.map((text) => html`<p class="notice warning">${text}</p>`)}
  ${report.hiddenValues?.length > 0 && html`<p class="notice warning">This sets ${report.hiddenValues.join(', ')} to "hidden", which replaces secrets in a viewer's copy.</p>`}
  <p class="wrap">${report.changes.slice(0, 20).join('; ') || 'No object changes.'}${report.changes.length > 20 && '; …'}</p>
  ${report.diff && html`<${Diff} text=${report.diff} />`}`;

/** Keeps a form from being submitted until the user has agreed to the access that its change gives back. */
const RestoredAccess = ({ report: { restoredAccess = [] } }) => restoredAccess.length > 0 && html`
  <p class="notice warning">This change will ${restoredAccess.slice(0, 20).join('; ')}${restoredAccess.length > 20 ? '; …' : '.'}</p>
  <label class="check"><input type="checkbox" name="access" required />Give this access back</label>`;

/** Shows the result of a dry run. `apply` makes the same request with the options that it is given. */
function Review({ title, report, apply, onClose }) {
  const submit = ({ message, confirm }) => apply({ confirm: confirm || null }, message ? { 'X-Weir-Message': encodeURIComponent(message) } : {}).then(onClose);
  return html`<${Dialog} ...${{ title, onClose }}>
    <${Changes} report=${report} />
    <${Form} button="Apply on all nodes" onSubmit=${submit}>
      <${RestoredAccess} report=${report} />
      <${Input} label="Reason, for the history" name="message" maxlength="500" />
      <label>Afterwards<select name="confirm">${Object.entries(CONFIRM).map(([value, text]) => html`<option value=${value}>${text}</option>`)}</select></label>
    <//>
  <//>`;
}

async function loadPart(name, exists) {
  const [{ Editor }, schema, response] = await Promise.all([import('../lib/editor.js'), get('config/schema'), exists && request(path`config/parts/${name}`)]);
  return { Editor, schema, text: response ? await response.text() : 'weir: 1\n', etag: response ? response.headers.get('ETag') : '' };
}

function PartEditor({ name, live: { Editor, schema, ...live }, writable, onApplied }) {
  const [draft, setDraft] = useState(drafts.get(name));
  const [discards, setDiscards] = useState(0);
  const [report, setReport] = useState();
  const check = useAction();
  const base = draft?.base ?? live;
  const keep = (next) => {
    if (next) drafts.set(name, next);
    else drafts.delete(name);
    setDraft(next);
  };
  const discard = () => check.run(async () => {
    keep(null);
    setDiscards(discards + 1);
  });
  const put = (query, headers) => send('PUT', path`config/parts/${name}`, {
    query,
    body: draft.text,
    headers: { ...headers, 'Content-Type': /^\s*{/.test(draft.text) ? 'application/json' : 'application/yaml', ...(base.etag && { 'If-Match': base.etag }) },
  });
  const apply = async (query, headers) => {
    const { revision } = await put(query, headers);
    keep(null);
    onApplied(revision);
  };
  const mistakes = useMemo(() => (check.error?.problem?.errors ?? [])
    .filter((mistake) => (mistake.part || name) === name)
    .map((mistake) => ({ line: mistake.line, text: describeMistake(mistake) })), [check.error]);
  return html`
    ${base.etag !== live.etag && !report && html`<p class="notice warning">This part was changed while you edited it. Copy your changes, then discard them to get the new text.</p>`}
    <${Editor} key=${base.etag + discards} text=${draft?.text ?? live.text} ...${{ schema, mistakes }} readOnly=${!writable}
      onChange=${(text) => keep(text === base.text ? null : { base, text })} />
    <${Failure} error=${check.error} />
    ${writable ? html`<div class="row">
      <button class="primary" disabled=${!draft || check.busy} onClick=${() => check.run(() => put({ 'dry-run': true }).then(setReport))}>Check and review…</button>
      <button disabled=${!draft} onClick=${discard}>Discard</button>
      <span class="muted wide">Ctrl+Space lists the fields that are allowed at the cursor.</span>
    </div>` : html`<p class="muted">The role admin is needed to change this part, and to see its comments.</p>`}
    ${report && html`<${Review} title="Changes to ${name}" ...${{ report, apply }} onClose=${() => setReport(null)} />`}`;
}

function Parts({ query, revision, user, onApplied }) {
  const name = query.part ?? (user.part || 'main');
  const result = useData(async () => {
    const [list, live] = await Promise.all([revision ? get('config/parts') : { parts: [] }, loadPart(name, revision > 0)]);
    return { live, options: Object.fromEntries([{ name }, ...list.parts].map((part) => [part.name, part.name])) };
  }, [name], 600, revision);
  return html`<${Loaded} result=${result}>${({ live, options }) => html`
    ${Object.keys(options).length > 1 && html`<div class="row"><${Select} label="Part" value=${name} options=${options} onChange=${(part) => setQuery({ part })} /></div>`}
    <${PartEditor} key=${name} ...${{ name, live, onApplied }} writable=${may(user, 'admin') || user.part === name} />`}
  <//>`;
}

function History({ revision }) {
  const result = useData(() => get('config/revisions'), [], 60, revision);
  const summary = ({ objects, changed }) => objects.slice(0, NAMED_CHANGES).map(({ section, name, change }) => `${section}/${name} ${change}`).join(', ')
    + (changed > NAMED_CHANGES ? ` and ${format.count(changed - NAMED_CHANGES)} more` : '');
  return html`<section class="card"><${Loaded} result=${result}>${({ revisions }) => html`
    <${Table} label="Revisions" rows=${revisions} rowKey=${(row) => row.id} empty="There is no revision yet." columns=${[
      { title: 'Revision', cell: (row) => html`<div class="row"><a href=${link('configuration', {}, row.id)}>Revision ${row.id}</a>
        ${row.state !== 'earlier' && html`<${Badge} tone=${row.state === 'live' ? 'good' : 'warning'}>${row.state}<//>`}</div>` },
      { title: 'When', cell: (row) => html`<${Time} value=${row.at} /><small>${row.by}</small>` },
      { title: 'Change', cell: (row) => html`${row.message}<small>${summary(row)}</small>` },
    ]} />`}
  <//></section>`;
}

function Revision({ id, revision, user }) {
  const result = useData(() => get(path`config/revisions/${id}/diff`), [id], 600);
  const [review, setReview] = useState();
  const check = useAction();
  const restore = (query, headers) => send('POST', path`config/revisions/${id}/restore`, { query, headers });
  const begin = () => check.run(async () => setReview({ base: revision, report: await restore({ 'dry-run': true }) }));
  const apply = async (query, headers) => {
    await restore(query, { ...headers, 'If-Match': `"r${review.base}"` });
    location.hash = link('configuration', { view: 'history' });
  };
  return html`
    <${Heading} title="Revision ${id}">
      <a href=${link('configuration', { view: 'history' })}>All revisions</a>
      ${may(user, 'admin') && id !== String(revision) && html`<button class="primary" disabled=${check.busy} onClick=${begin}>Restore…</button>`}
    <//>
    <${Failure} error=${check.error} />
    <${Card} title="What it changed"><div class="stack"><${Loaded} result=${result}>${(report) => html`<${Changes} report=${report} />`}<//></div><//>
    ${review && html`<${Review} title="Return to revision ${id}" report=${review.report} apply=${apply} onClose=${() => setReview(null)} />`}`;
}

function Pending({ revision, user }) {
  const pending = useData(() => get('config/confirm'), [], 10, revision).data?.pending;
  const action = useAction();
  const [review, setReview] = useState();
  if (!pending) return null;
  const decide = (method, query) => send(method, 'config/confirm', { query: { base: pending.base, ...query } });
  const rollBack = async () => {
    const report = await decide('DELETE', { 'dry-run': true });
    if (report.restoredAccess?.length) setReview({ base: pending.base, report });
    else await decide('DELETE');
  };
  return html`<div class="notice warning row spread">
    <p>The change by ${pending.by} is rolled back at <${Time} value=${pending.deadline} /> unless it is confirmed.</p>
    ${(may(user, 'admin') || pending.parts.includes(user.part)) && html`<div class="row">
      <button disabled=${action.busy} onClick=${() => action.run(() => decide('POST'))}>Confirm</button>
      <button disabled=${action.busy} onClick=${() => action.run(rollBack)}>Roll back now</button>
    </div>`}
  </div><${Failure} error=${action.error} />
  ${review?.base === pending.base && html`<${Dialog} title="Roll back" onClose=${() => setReview(null)}>
    <${Form} button="Roll back on all nodes" onSubmit=${() => decide('DELETE').then(() => setReview(null))}><${RestoredAccess} report=${review.report} /><//>
  <//>`}`;
}

function View({ id, query, status, user }) {
  // The response to a change comes before the status has its revision.
  const [applied, onApplied] = useState(0);
  useEffect(() => onApplied(0), [status?.revision]);
  if (!status) return html`<${Loaded} result=${{}} />`;
  const revision = Math.max(applied, status.revision);
  if (id) return html`<${Revision} ...${{ id, revision, user }} />`;
  const view = oneOf(VIEWS, query.view);
  return html`
    <${Heading} title="Configuration" note=${revision ? `Revision ${revision} is live.` : 'There is none yet.'} />
    <${Pending} ...${{ revision, user }} />
    <${Tabs} label="View" name="view" value=${view} options=${VIEWS} />
    <${view === 'history' ? History : Parts} ...${{ query, revision, user, onApplied }} />`;
}

export default { path: 'configuration', title: 'Configuration', icon: 'M6 3h8l5 5v13H6zM10 12h5M10 16h5', View };
