// The period of a page: one of a list, or `from` and `to` after a zoom.
import { html } from '../vendor/preact.js';
import { linkWith, setQuery } from './address.js';
import * as format from './format.js';

export const STEP_MILLIS = { minute: 60e3, hour: 3600e3, day: 86400e3 };
export const PERIODS = { '5m': '5 minutes', '15m': '15 minutes', '1h': 'hour', '6h': '6 hours', '24h': '24 hours', '7d': '7 days', '30d': '30 days' };
export const NO_ZOOM = { from: null, to: null };

const STEPS = { '24h': 'hour', '7d': 'hour', '30d': 'day' };
const { hour, day } = STEP_MILLIS;

export const iso = (millis) => new Date(millis).toISOString().replace('.000', '');
export const date = (millis) => iso(millis).slice(0, 10);
export const zoom = (from, to) => setQuery({ from: iso(from), to: iso(to) });

/** The UTC month that is `offset` months from this one, as a range of /v1/usage. */
export function month(offset) {
  const now = new Date();
  const first = (months) => date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + months));
  return offset ? { from: first(offset), to: first(offset + 1) } : { from: first(0) };
}

/** { range, step, label } from a time to another. Usage keeps minutes for a day and hours for 90 days. */
export function between(from, to) {
  const age = Date.now() - from;
  const step = to - from <= 6 * hour && age < 23 * hour ? 'minute' : to - from <= 8 * day && age < 89 * day ? 'hour' : 'day';
  return { range: { from: iso(from), to: to < Date.now() ? iso(to) : null }, step, label: `${format.time(from)} to ${format.time(to)}`, zoomed: true };
}

/** { name, range, step, label, zoomed } for an address. */
export function periodOf(query, fallback, names = Object.keys(PERIODS)) {
  const [from, to] = [Date.parse(query.from), Date.parse(query.to)];
  if (from < to) return { names, ...between(from, to) };
  const name = names.includes(query.period) ? query.period : fallback;
  return { names, name, range: { from: name }, step: STEPS[name] ?? 'minute', label: `last ${PERIODS[name]}` };
}

export const Zoomed = ({ period }) => (period.zoomed
  ? html`<a class="chip" href=${linkWith(NO_ZOOM)} title="End the zoom">${period.label} ×</a>` : null);

export const PeriodPicker = ({ period }) => html`
  <${Zoomed} period=${period} />
  <div class="tabs" role="group" aria-label="Period">
    ${period.names.map((name) => html`<a href=${linkWith({ ...NO_ZOOM, period: name })} aria-current=${String(name === period.name)} title="Last ${PERIODS[name]}">${name}</a>`)}
  </div>`;
