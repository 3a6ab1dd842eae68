// Import and export of stored consumers, with the files of weir consumer import and export.
import { html, useState } from '../vendor/preact.js';
import { request, save, send } from './api.js';
import { Check, Choice, Dialog, Form, Input, Table, Warnings } from './components.js';
import * as format from './format.js';
import { parseExactly } from './stored.js';

const COLUMNS = ['name', 'external-id', 'disabled', 'plan', 'groups', 'api-keys', 'basic', 'jwt', 'certificates', 'signature-keys', 'metadata'];
const COUNTS = ['created', 'updated', 'unchanged', 'rejected'];
const ENCODINGS = ['Unicode', 'windows-1252', 'windows-1250', 'windows-1251', 'shift_jis', 'gbk', 'big5', 'euc-kr'];
const MAX_BYTES = 8 << 20;
const MAX_ERRORS = 200;

async function textOf(file, encoding) {
  if (file.size > MAX_BYTES) throw new Error(`${file.name} has more than 8 MiB. Use weir consumer import.`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  const unicode = { 255: 'utf-16le', 254: 'utf-16be' }[bytes[0]] ?? 'utf-8';
  try {
    return new TextDecoder(encoding === 'Unicode' ? unicode : encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`${file.name} is not ${encoding} text. Choose its encoding, or save it as CSV in UTF-8.`);
  }
}

const post = (body, merge, headers) => send('POST', 'consumers', { body, query: { merge }, showsWarnings: true, headers: { 'Content-Type': 'application/x-ndjson', ...headers } });

/** Rejected rows are sent too, so that no other row removes a key that they have. */
async function importCsv(body, fields) {
  const query = { 'allow-short-keys': 'short' in fields, 'skip-columns': fields.skip.trim() || null };
  const { lines, warnings } = await send('POST', 'consumers-from-csv', { body, query, showsWarnings: true, headers: { 'Content-Type': 'text/csv' } });
  const report = await post(lines.map(({ json, cause }) => (cause ? `{"rejected":${json}}` : json)).join('\n'), true, { 'Weir-Import': 'last, text' });
  report.errors.forEach(({ line, cause }) => (lines[line - 1].cause ||= cause));
  const errors = lines.filter(({ cause }) => cause);
  return { ...report, errors, rejected: errors.length, warnings: [...warnings, ...report.warnings] };
}

const Imported = ({ report }) => html`
  <p class="notice ${report.rejected ? 'warning' : 'good'}" role="status">${COUNTS.map((name) => `${format.count(report[name])} ${name}`).join(', ')}.</p>
  <${Warnings} report=${report} />
  ${report.rejected > 0 && html`<${Table} label="Rejected lines" rows=${report.errors.slice(0, MAX_ERRORS)}
    columns=${[{ title: 'Line', cell: ({ line }) => line }, { title: 'Cause', cell: ({ cause }) => cause }]} />`}
  ${report.rejected > MAX_ERRORS && html`<small>These are the first ${MAX_ERRORS}.</small>`}`;

export function Import({ onClose }) {
  const [report, setReport] = useState();
  const submit = async (fields) => {
    const text = await textOf(fields.file, fields.encoding);
    const result = await (/^\s*(\{|$)/.test(text) ? post(text, 'merge' in fields) : importCsv(text, fields));
    if (COUNTS.every((name) => !result[name])) throw new Error(`${fields.file.name} has no consumers.`);
    setReport(result);
  };
  return html`<${Dialog} title="Import consumers" onClose=${onClose}>${report ? html`<${Imported} report=${report} />` : html`
    <${Form} button="Import" onSubmit=${submit}>
      <${Input} label="CSV with the column name, or one JSON object on each line" name="file" type="file" required />
      <p class="muted">CSV changes the fields that have a column, and an empty cell removes its field. JSON replaces each consumer that it names. An import can be repeated.</p>
      <${Choice} label="Encoding" name="encoding" options=${ENCODINGS} />
      <${Input} label="CSV columns to leave out, separated by commas (optional)" name="skip" />
      <${Check} label="CSV: accept short keys and placeholders (--allow-short-keys)" name="short" />
      <${Check} label="JSON: change only the fields that a line has" name="merge" />
    <//>`}
  <//>`;
}

/** Spreadsheets run text that starts like a formula, some also after a semicolon. The import removes these apostrophes. */
function cell(value = '') {
  const text = (typeof value === 'object' ? JSON.stringify(value) : String(value)).replace(/^(?='*[\t\r])|(?<![^;\t\r\n])(?='*[ "]*[-=+@])/g, "'");
  return /^[\w./:@-]*$/.test(text) ? text : `"${text.replaceAll('"', '""')}"`;
}

export function Export({ filters, onClose }) {
  const [count, setCount] = useState(0);
  const submit = async (fields) => {
    const csv = fields.format === 'CSV';
    const line = (consumer) => `${csv ? COLUMNS.map((name) => cell(consumer[name])).join(',') : JSON.stringify(consumer)}\n`;
    // Without the byte order mark, spreadsheets assume a code page.
    const parts = csv ? [`\ufeff${COLUMNS.join(',')}\n`] : [];
    let after = '';
    setCount(0);
    do {
      const { consumers, next } = parseExactly(await (await request('consumers', { query: { ...filters, after, limit: 1000 } })).text());
      parts.push(new Blob([consumers.map(line).join('')]));
      setCount((before) => before + consumers.length);
      after = next;
    } while (after);
    save(csv ? 'consumers.csv' : 'consumers.ndjson', new Blob(parts));
    onClose();
  };
  return html`<${Dialog} title="Export consumers" onClose=${onClose}><${Form} button="Download" onSubmit=${submit}>
    <p>The file has all stored consumers${Object.keys(filters).length > 0 && ' that match the filter'}, with the hashes of their keys.</p>
    <${Choice} label="Format" name="format" options=${['CSV', 'JSON lines']} />
    ${count > 0 && html`<p class="muted" role="status">${format.plural(count, 'consumer')} so far</p>`}
  <//><//>`;
}
