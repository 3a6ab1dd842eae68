// A table of rows that are all in the browser, with filter, order and length in the address.
import { html } from '../vendor/preact.js';
import { linkWith, setQuery } from './address.js';
import { Field, Table } from './components.js';
import * as format from './format.js';

const PAGE = 100;
const collator = new Intl.Collator('en', { numeric: true });

export const Search = ({ query, placeholder }) => html`
  <${Field} bare label="Filter" type="search" placeholder=${placeholder} value=${query.q} onChange=${(q) => setQuery({ q, top: null })} />`;

export const Toggle = ({ query, name, children }) => html`<label class="check">
  <input type="checkbox" name=${name} checked=${name in query} onChange=${(event) => setQuery({ [name]: event.target.checked || null })} />${children}
</label>`;

/** As Table. A column with `sort` also has `value(row)`; the first is the default. `words(row)` is what the filter searches. */
export function List({ query, columns, rows, words, empty, ...table }) {
  const wanted = (query.q ?? '').toLowerCase().split(' ');
  const found = rows.filter((row) => {
    const text = words(row).join(' ').toLowerCase();
    return wanted.every((word) => text.includes(word));
  });
  const sortable = columns.filter((column) => column?.sort);
  const order = sortable.find((column) => column.sort === query.sort) ?? sortable[0];
  if (order) found.sort((a, b) => (order.number ? order.value(b) - order.value(a) : collator.compare(order.value(a), order.value(b))));
  const top = Number(query.top) > 0 ? Number(query.top) : PAGE;
  return html`
    <${Table} ...${table} columns=${columns} rows=${found.slice(0, top)} sort=${order?.sort} empty=${rows.length ? 'Nothing matches the filter.' : empty} />
    ${found.length > top && html`<p class="more">${format.count(top)} of ${format.count(found.length)}. <a href=${linkWith({ top: top * 2 })}>Show more</a></p>`}`;
}
