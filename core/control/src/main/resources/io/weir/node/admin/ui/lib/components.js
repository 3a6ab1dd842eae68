// What all pages are built of. Values are rendered as text; the CSP forbids innerHTML.
import { html, useLayoutEffect, useRef, useState } from '../vendor/preact.js';
import { link, linkTo, linkWith } from './address.js';
import { useAction } from './api.js';
import { useCustomerName } from './contact.js';
import * as format from './format.js';

const MAX_TITLE = 160;
const MAX_UNBROKEN_NAME = 14;

/** `parent` is the path of the list that the page belongs to. */
export const Heading = ({ parent, title, note, children }) => html`<div class="row spread heading">
  <div class="wrap">
    ${parent && html`<a class="parent" href=${link(parent)}>← ${format.capital(parent)}</a>`}
    <h1 class=${title.length > 40 ? 'long' : ''} title=${title.length > MAX_TITLE ? title : null}>${format.shortenTo(title, MAX_TITLE)}</h1>
    ${note && html`<p class="muted">${note}</p>`}
  </div>
  <div class="row">${children}</div>
</div>`;

export const Card = ({ title, aside, children }) => html`<section class="card">
  <div class="row spread title"><h2>${title}</h2>${aside}</div>
  ${children}
</section>`;

export const Stat = ({ label, value, note, tone }) => html`<div class="card stat">
  <span class="muted">${label}</span><b class=${tone || ''}>${value ?? format.NONE}</b><small>${note}</small>
</div>`;

/** tone: good, warning, critical, or none. */
export const Badge = ({ tone, children }) => html`<span class="badge ${tone || ''}">${children}</span>`;

/**
 * A link to the page of a route, upstream or consumer. Usage has the empty name for none, and (other) for rare ones. A customer of a
 * portal has its own name, unless `literal` is set.
 */
export function Name({ kind, name, period, literal }) {
  const shown = format.shorten(useCustomerName(kind === 'consumer' && !literal ? name : '') || name || '');
  return name && name !== '(other)'
    ? html`<a href=${linkTo(kind, name, period)} class=${shown.length <= MAX_UNBROKEN_NAME ? 'unbroken' : null} title=${shown === name ? null : name}>${shown}</a>`
    : html`<span class="muted">${name || `(no ${kind})`}</span>`;
}

/** The same without a link. */
export const Customer = ({ name }) => useCustomerName(name);

/** Short texts stay on one line. */
export const Code = ({ text }) => html`<code class=${text.length <= 28 ? 'unbroken' : ''}>${text}</code>`;

export const Zero = html`<span class="muted">0</span>`;

/** A share of a capacity: amber from 80 %, red at 100 %. */
export const Meter = ({ label, value }) => html`<span class="meter ${value >= 1 ? 'full' : value >= 0.8 ? 'near' : ''}">
  <progress aria-label=${label} value=${String(value)} /><span>${Math.floor(100 * value)}%</span>
</span>`;

export const Empty = ({ children }) => html`<p class="empty">${children}</p>`;

export const Failure = ({ error }) => (error ? html`<p class="notice critical" role="alert">${error.message}</p>` : null);

export const Time = ({ value }) => html`<time datetime=${value} title=${value}>${format.time(value, 'medium')}</time>`;

/** Shows a result of useData. Its child is a function of the data. */
export const Loaded = ({ result: { data, error }, children }) => html`
  <${Failure} error=${error} />
  ${data?.missing?.length > 0 && html`<p class="notice warning">No reply from ${data.missing.join(', ')}. The latest requests may be missing.</p>`}
  ${data ? children(data) : !error && html`<p class="empty" aria-busy="true">Loading…</p>`}`;

/** options: labels by value. */
export const Select = ({ label, value, options, onChange }) => html`<label>${label}
  <select name=${label} value=${value} onChange=${(event) => onChange(event.target.value)}>
    ${Object.entries(options).map(([key, text]) => html`<option value=${key}>${text}</option>`)}
  </select>
</label>`;

/** Reports finished edits. Live updates of the page leave what is being typed alone. */
export function Field({ label, value = '', onChange, bare, ...attributes }) {
  const input = useRef();
  useLayoutEffect(() => {
    if (input.current.value !== value) input.current.value = value;
  }, [value]);
  return html`<label>${!bare && label}
    <input ref=${input} name=${label} aria-label=${label} ...${attributes} onChange=${(event) => onChange(event.target.value || null)} />
  </label>`;
}

/** Links that set the parameter `name` of the address. */
export const Tabs = ({ label, name, value, options }) => html`<div class="tabs" role="group" aria-label=${label}>
  ${Object.entries(options).map(([key, text]) => html`<a href=${linkWith({ [name]: key })} aria-current=${String(key === value)}>${text}</a>`)}
</div>`;

/** The parameters that narrow a page, each with a link that removes it. */
export const Filters = ({ values }) => Object.entries(values).map(([name, value]) => html`
  <a class="chip" href=${linkWith({ [name]: null })} title="Remove this filter">${name}: <b>${format.shorten(value) || '(none)'}</b> ×</a>`);

/** values: by label. Empty ones are left out. */
export const Facts = ({ values }) => html`<dl>
  ${Object.entries(values).filter(([, value]) => value !== '').map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}
</dl>`;

/**
 * A column is { title, cell(row), number, wide, unbroken, sort }. `wide` hides it on phones. With `sort`, its title sets that
 * parameter of the address; the page supplies the rows in that order. With `group`, a row with `head(row)` precedes
 * each run of rows with the same `of(row)`.
 */
export function Table({ label, columns, rows, rowKey, sort, group, empty }) {
  if (!rows.length) return html`<${Empty}>${empty}<//>`;
  const shown = columns.filter(Boolean);
  const classes = (column) => ['number', 'wide', 'unbroken'].filter((name) => column[name]).join(' ');
  const order = (column) => (column.number ? 'descending' : 'ascending');
  return html`<div class="scroll" role="group" tabindex="0" aria-label=${label}><table>
    <thead><tr>
      ${shown.map((column) => html`<th scope="col" class=${classes(column)} aria-sort=${sort && column.sort === sort ? order(column) : null}>
        ${sort && column.sort ? html`<a href=${linkWith({ sort: column.sort })}>${column.title}</a>` : column.title}
      </th>`)}
    </tr></thead>
    <tbody>
      ${rows.flatMap((row, index) => [
        group && (!index || group.of(row) !== group.of(rows[index - 1])) && html`<tr key="group ${group.of(row)}" class="group"><td colspan=${shown.length}>${group.head(row)}</td></tr>`,
        html`<tr key=${rowKey?.(row)}>${shown.map((column) => html`<td class=${classes(column)}>${column.cell(row)}</td>`)}</tr>`,
      ].filter(Boolean))}
    </tbody>
  </table></div>`;
}

/** A modal dialog, open for as long as it is rendered. */
export function Dialog({ title, onClose, children }) {
  const dialog = useRef();
  useLayoutEffect(() => dialog.current.showModal(), []);
  return html`<dialog ref=${dialog} class="card" aria-label=${title} onClose=${onClose}>
    <div class="row spread title"><h2>${title}</h2><button onClick=${() => dialog.current.close()}>Close</button></div>
    <div class="stack">${children}</div>
  </dialog>`;
}

/** [dialog, open]. `open(View, props)` shows a dialog that takes `onClose`. The `results` of useData are reloaded after it. */
export function useDialog(...results) {
  const [shown, show] = useState();
  const close = () => {
    show(null);
    results.forEach((result) => result.reload());
  };
  return [shown && html`<${shown.View} ...${shown.props} onClose=${close} />`, (View, props) => show({ View, props })];
}

/** For a list that the node pages. `next` is the parameter `after` of the next page. */
export const Pages = ({ query, next }) => (next || query.after) && html`<p class="more">
  ${query.after && html`<a href=${linkWith({ after: null })}>First page</a>`} ${next && html`<a href=${linkWith({ after: next })}>Next page</a>`}
</p>`;

/** The `warnings` and the `missing` nodes of a change. */
export const Warnings = ({ report: { warnings = [], missing = [] } }) => html`
  ${warnings.map((text) => html`<p class="notice warning">${format.capital(text)}</p>`)}
  ${missing.length > 0 && html`<p class="notice warning">No reply from ${missing.join(', ')}.</p>`}`;

/** A form that calls `onSubmit` with the values of its fields, and shows a failure. */
export function Form({ button, onSubmit, children }) {
  const action = useAction();
  const submit = (event) => {
    event.preventDefault();
    action.run(() => onSubmit(Object.fromEntries(new FormData(event.target))));
  };
  return html`<form class="stack" onSubmit=${submit}>
    ${children}
    <${Failure} error=${action.error} />
    <div><button class="primary" disabled=${action.busy}>${button}</button></div>
  </form>`;
}

/** A field of a Form. */
export const Input = ({ label, ...attributes }) => html`<label>${label}<input autocomplete="off" ...${attributes} /></label>`;

export const Check = ({ label, ...attributes }) => html`<label class="check"><input type="checkbox" ...${attributes} />${label}</label>`;

/** options: a list of values. */
export const Choice = ({ label, name, options, chosen }) => html`<label>${label}
  <select name=${name}>${options.map((value) => html`<option value=${value} defaultSelected=${value === chosen}>${value}</option>`)}</select>
</label>`;

const DIFF_TONES = { '+': 'good', '-': 'critical', '@': 'muted' };
const MAX_DIFF_LINES = 2000;

export function Diff({ text }) {
  const lines = text.trimEnd().split('\n');
  return html`<pre>${lines.slice(0, MAX_DIFF_LINES).map((line) => html`<span class=${/^(--- |\+\+\+ )/.test(line) ? 'muted' : DIFF_TONES[line[0]]}>${line}</span>`)}</pre>
    ${lines.length > MAX_DIFF_LINES && html`<p class="muted">${format.plural(lines.length - MAX_DIFF_LINES, 'more line')}</p>`}`;
}
