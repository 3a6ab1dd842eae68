// Tables of error groups.
import { html } from '../vendor/preact.js';
import { link } from './address.js';
import { get, useData } from './api.js';
import { Sparkline } from './chart.js';
import { Badge, Card, Customer, Loaded, Table, Time } from './components.js';
import * as format from './format.js';

const TONES = { open: 'warning', regressed: 'critical', resolved: 'good' };
const FIRST = 6;

const OF_FIREWALL = { 'waf-detected': 'The firewall would deny', 'waf-denied': 'The firewall denies' };

/** The rules that only add up the scores of others have no field. */
const ruleOf = (matches = []) => matches.find(({ field }) => field) ?? matches[0];
const labelOf = ({ type, status }) => (OF_FIREWALL[type] ? ['Firewall', status].filter(Boolean).join(' ') : status || 'Reset');

export function titleOf({ type, status, cause, matches }) {
  const match = OF_FIREWALL[type] && ruleOf(matches);
  if (match) return `${OF_FIREWALL[type]} ${match.field || 'a request'}: ${match.message || `rule ${match.rule}`}`;
  if (type === 'upstream-response') return `The upstream responded with ${cause || status}`;
  if (type === 'local-response') return `Fixed or cached response with ${cause || status}`;
  // A cause of one word names a policy or a reason, and means little without the type.
  return format.capital(cause.includes(' ') ? cause : [type.replaceAll('-', ' '), cause].filter(Boolean).join(': '));
}

export const placeOf = (group) => [group.route || '(no route)', group.endpoint || group.upstream].filter(Boolean).map(format.shorten).join(' → ');
export const State = ({ group }) => html`<${Badge} tone=${!group.byClient && TONES[group.state]}>${format.capital(group.state)}<//>`;

export function affected({ consumers, count }) {
  const [first, ...others] = consumers.filter((one) => one.consumer);
  if (!first) return format.NONE;
  const name = html`<${Customer} name=${first.consumer} />`;
  if (first.count === count) return html`only <b>${name}</b>`;
  return html`${name}${others.length > 0 && ` and ${others.length} more`}`;
}

/** With a consumer: that consumer's part. A group lists only its most affected consumers. */
const countOf = ({ count, countOfConsumer }, consumer) => (consumer
  ? html`${countOfConsumer == null ? 'some' : format.count(countOfConsumer)} <span class="muted">of ${format.count(count)}</span>`
  : format.count(count));

const trend = ({ minutes, byClient }) => html`<${Sparkline} values=${minutes} bad=${byClient ? [] : minutes} label="${minutes.reduce((a, b) => a + b, 0)} in the last hour" />`;

export const GroupTable = ({ groups, consumer, brief, empty }) => html`<${Table} label="Error groups" rows=${groups} rowKey=${(group) => group.id} empty=${empty} columns=${[
  { title: 'Error', cell: (group) => html`<a href=${link('errors', { consumer }, group.id)}><b>${titleOf(group)}</b></a><small>${labelOf(group)} · ${placeOf(group)}</small>` },
  !brief && { title: 'Consumers', cell: affected },
  !brief && { title: 'State', wide: true, cell: (group) => html`<${State} group=${group} />` },
  !brief && { title: consumer ? 'Last hour, all consumers' : 'Last hour', wide: true, cell: trend },
  brief && !consumer && { title: 'In period', number: true, cell: ({ countInPeriod }) => (countInPeriod == null ? format.NONE : format.count(countInPeriod)) },
  !(brief && !consumer) && { title: consumer ? 'This consumer, in total' : 'Total', number: true, cell: (group) => countOf(group, consumer) },
  { title: 'Last seen', number: true, wide: true, cell: (group) => html`<${Time} value=${group.countOfConsumer ? group.consumers[0].last : group.last} />` },
]} />`;

/** A card with the failures and rejections of one route, upstream or consumer that occurred in a period. */
export function ErrorsOf({ filters, period }) {
  const selection = { ...filters, ...period.range, status: '4xx,5xx,reset,waf' };
  const result = useData(() => get('errors', { ...selection, limit: FIRST }), [selection], 10);
  return html`<${Card} title="Errors and rejections" aside=${html`<a href=${link('errors', { ...selection, state: 'all' })}>All errors</a>`}>
    <${Loaded} result=${result}>${({ groups }) => html`<${GroupTable} brief groups=${groups} consumer=${filters.consumer} empty="None in this period." />`}<//>
  <//>`;
}
