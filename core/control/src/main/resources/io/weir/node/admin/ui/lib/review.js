// Reviewing a change of the configuration, and confirming it.
import { html, useEffect, useState } from '../vendor/preact.js';
import { get, may, send, useAction, useData } from './api.js';
import { Dialog, Diff, Failure, Form, Input, Time } from './components.js';
import * as format from './format.js';

const MAX_EFFECTS = 5;
const CONFIRM = { '': 'Keep it', '1m': 'Roll back unless confirmed in 1 minute', '5m': 'Roll back unless confirmed in 5 minutes', '30m': 'Roll back unless confirmed in 30 minutes' };

export const Changes = ({ report }) => html`
  ${report.warnings?.map((text) => html`<p class="notice warning">${text}</p>`)}
  ${report.newAccess?.length > 0 && html`<div class="notice plain"><b>New access</b>
    ${report.newAccess.slice(0, MAX_EFFECTS).map(({ text }) => html`<p>To ${format.shortenWords(text)}</p>`)}
    ${report.newAccess.length > MAX_EFFECTS && html`<p>And ${format.count(report.newAccess.length - MAX_EFFECTS)} more.</p>`}</div>`}
  ${report.lostCounts?.map((text) => html`<p class="notice warning">${format.capital(text)}.</p>`)}
  ${report.hiddenValues?.length > 0 && html`<p class="notice warning">This sets ${report.hiddenValues.join(', ')} to "hidden", which replaces secrets in a viewer's copy.</p>`}
  <p class="wrap">${report.changes.slice(0, 20).join('; ') || 'No object changes.'}${report.changes.length > 20 && '; …'}</p>
  ${report.diff && html`<${Diff} text=${report.diff} />`}`;

/** What /v1/what-if finds when it replays the recent requests with a new text of a part. */
export function Effects({ part, text, type }) {
  const { data, error } = useData(() => send('POST', 'what-if', { query: { part }, body: text, headers: { 'Content-Type': type } }), [part, text], 600);
  if (!data) return html`<p class="muted">${error ? `The effect on recent requests is not known: ${error.message}` : 'Replaying recent requests…'}</p>`;
  const describe = ({ what, before, after }) => `${what} ${before || '(none)'} → ${after || '(none)'}`;
  return data.requests > 0 && html`<div class="notice ${data.changed ? 'warning' : 'plain'}" role="status">
    <b>${format.count(data.changed)} of ${format.plural(data.requests, 'recent request')} would change${data.uncertain > 0 && `; ${format.count(data.uncertain)} uncertain`}.</b>
    ${data.changes.slice(0, MAX_EFFECTS).map(({ requests, route, differences }) => html`
      <p>${format.count(requests)} of ${format.shorten(route) || '(no route)'}: ${format.shortenWords(differences.map(describe).join(', '))}</p>`)}
  </div>`;
}

/** Keeps a form from being submitted until the user has agreed to the access that its change gives back. */
const RestoredAccess = ({ report: { restoredAccess = [] } }) => restoredAccess.length > 0 && html`
  <p class="notice warning">This change will ${restoredAccess.slice(0, 20).join('; ')}${restoredAccess.length > 20 ? '; …' : '.'}</p>
  <label class="check"><input type="checkbox" name="access" required />Give this access back</label>`;

/** The same for the other effects that a change has to name. */
export const ToAccept = ({ report: { toAccept = [] } }) => toAccept.length > 0 && html`
  ${[...new Set(toAccept.map(({ effect }) => effect))].slice(0, 20).map((text) => html`<p class="notice warning">${format.capital(text)}.</p>`)}
  <label class="check"><input type="checkbox" name="accept" required />Accept this for ${[...new Set(toAccept.map(({ name }) => name))].slice(0, 20).join(', ')}</label>`;

/** The value of the parameter `accept` for what a dry run has shown. */
export function accepted({ toAccept = [] }) {
  const names = [...new Set(toAccept.map(({ name }) => name))];
  return names.length > 20 ? '*' : names;
}

/** Shows the result of a dry run. `apply` makes the same request with the options that it is given. */
export function Review({ title, report, apply, onClose, children }) {
  const submit = ({ message, confirm }) => apply({ confirm: confirm || null, accept: accepted(report) }, message ? { 'X-Weir-Message': encodeURIComponent(message) } : {}).then(onClose);
  return html`<${Dialog} ...${{ title, onClose }}>
    ${children}
    <${Changes} report=${report} />
    <${Form} button="Apply on all nodes" onSubmit=${submit}>
      <${RestoredAccess} report=${report} />
      <${ToAccept} report=${{ toAccept: report.toAccept?.filter(({ effect }) => !report.restoredAccess?.some((action) => effect.endsWith(action))) }} />
      <${Input} label="Reason, for the history" name="message" maxlength="500" />
      <label>Afterwards<select name="confirm">${Object.entries(CONFIRM).map(([value, text]) => html`<option value=${value}>${text}</option>`)}</select></label>
    <//>
  <//>`;
}

export function Pending({ revision, user }) {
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

/** [revision, onApplied]. The response to a change comes before the status has its revision. */
export function useRevision(status) {
  const [applied, onApplied] = useState(0);
  useEffect(() => onApplied(0), [status?.revision]);
  return [status && Math.max(applied, status.revision), onApplied];
}

/** A form whose change of the configuration is reviewed first. `prepare(fields)` gives { method, target, json, headers }. */
export function ReviewedChange({ title, prepare, onApplied, onClose, children }) {
  const [checked, setChecked] = useState();
  const change = ({ method, target, json, headers }, query, more) => send(method, target, { json, query, headers: { ...headers, ...more } });
  const check = async (fields) => {
    const request = await prepare(fields);
    setChecked({ request, report: await change(request, { 'dry-run': true }) });
  };
  const apply = (query, headers) => change(checked.request, query, headers).then(onApplied).then(onClose);
  return html`<${Dialog} ...${{ title, onClose }}><${Form} button="Check and review…" onSubmit=${check}>${children}<//><//>
    ${checked && html`<${Review} title="Review: ${title}" report=${checked.report} apply=${apply} onClose=${() => setChecked(null)} />`}`;
}
