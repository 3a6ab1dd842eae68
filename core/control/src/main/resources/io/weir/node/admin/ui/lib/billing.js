// The figures for a bill.
import { html } from '../vendor/preact.js';
import { download, useAction } from './api.js';
import { Failure } from './components.js';
import * as format from './format.js';
import { countColumn } from './traffic.js';

export const MONTHS = { 0: 'This month', '-1': 'Last month' };
export const BILLING_NOTE = 'Forwarded is what the backends received. Units are the requests that were not denied, each with its weight in rate limits. Months are in UTC.';

export const BILLING_COLUMNS = [
  { ...countColumn('Forwarded', 'forwarded', false), cell: (row) => html`<b>${format.count(row.figures.forwarded)}</b>` },
  countColumn('Cached', 'cached'),
  countColumn('Denied', 'denied', false),
  countColumn('Units', 'cost'),
];

/** Downloads a report of /v1/usage. The file is named for the filters, the grouping and the first day. */
export function CsvButton({ query, filters = {}, quiet, children }) {
  const action = useAction();
  const name = ['usage', ...Object.values(filters), 'by', query?.by, query?.from.slice(0, 10)].join('-').replace(/[^\p{L}\p{N}._-]+/gu, '-').slice(0, 200);
  const save = () => action.run(() => download(`${name}.csv`, 'usage', { ...filters, ...query, format: 'csv' }));
  return html`<${Failure} error=${action.error} /><button class=${quiet ? 'quiet' : ''} onClick=${save} disabled=${action.busy || !query}>${children}</button>`;
}
