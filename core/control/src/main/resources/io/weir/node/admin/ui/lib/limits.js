// Buckets and quotas of /v1/limits/consumers.
import { html } from '../vendor/preact.js';
import { Badge, Meter, Name, Table } from './components.js';
import * as format from './format.js';

/** The share that is used, of the quota if there is one. A bucket is empty for a moment only. */
export const usedOf = ({ used, limit: { quota } }) => (quota ? Math.min(1, quota.spent / Math.max(1, quota.requests)) : used);

const amount = ({ quota, ratePerSecond, burst }) => (quota
  ? html`${format.count(quota.spent)} of ${format.count(quota.requests)}<small>until ${format.time(quota.resetsAt)}${quota.reserved > 0 && `, ${format.count(quota.reserved)} reserved`}</small>`
  : html`${format.compact(ratePerSecond)}/s<small>burst ${format.count(burst)}</small>`);

export const LimitTable = ({ limits, named, empty }) => html`<${Table} label="Limits" rows=${limits.toSorted((a, b) => usedOf(b) - usedOf(a))} empty=${empty} columns=${[
  named && { title: 'Consumer', cell: (use) => html`<${Name} kind="consumer" name=${use.consumer} />` },
  { title: 'Limit', wide: named, cell: ({ consumer, limit }) => html`${limit.policy}<small>${limit.key !== consumer && format.shorten(limit.key)}</small>` },
  { title: 'Quota or rate', cell: ({ limit }) => amount(limit) },
  { title: 'Used', number: true, cell: (use) => html`<div class="row actions">
    ${usedOf(use) >= 1 && html`<${Badge} tone="critical">Exhausted<//>`}<${Meter} label="Used" value=${usedOf(use)} />
  </div>` },
]} />`;
