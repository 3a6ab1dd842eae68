// The endpoints of upstreams, with their health, figures and actions.
import { html, useState } from '../vendor/preact.js';
import { get, may, path, send, useAction, useData } from './api.js';
import { Sparkline } from './chart.js';
import { Badge, Code, Dialog, Failure, Form, Input } from './components.js';
import * as format from './format.js';
import { ABANDONED, awaiting, errorsColumn, figuresBy, latency, P99, REQUESTS, timesOf } from './traffic.js';

const MAX_SPARKLINES = 200;

/** The probes' view, and what /v1/status has found in the traffic: hanging, failing or slow. */
function health(upstream, { endpoint, usable, draining, reduced, reasons, outOfReach }, status) {
  const finding = status?.problems.find(({ kind, name }) => kind === 'endpoint' && name === `${upstream}/${endpoint}`);
  if (outOfReach) return { state: 'Out of reach', reasons };
  if (!usable) return { state: 'Down', tone: 'critical', reasons };
  if (draining) return { state: 'Draining', tone: 'warning', reasons };
  if (finding) {
    const [state, ...reason] = finding.text.split(': ');
    return { state: format.capital(state), tone: finding.severity, reasons: [`Now ${reason.join(': ')}`, ...reasons] };
  }
  return reduced ? { state: 'Reduced', tone: 'warning', reasons } : { state: 'Healthy', tone: 'good', reasons };
}

export const endpointsOf = ({ name, endpoints }, status) => endpoints.map((one) => ({ ...one, upstream: name, ...health(name, one, status) }));

export const useUpstreams = (status) => useData(() => get('upstreams'), [], 3, JSON.stringify([status?.revision, status?.problems.map(({ name }) => name)]));

/** A badge for all endpoints of an upstream. */
export function Summary({ endpoints: all }) {
  const endpoints = all.filter(({ outOfReach }) => !outOfReach);
  if (all.length > 0 && endpoints.length === 0) return html`<${Badge}>Out of reach<//>`;
  const unhealthy = endpoints.filter(({ tone }) => tone !== 'good');
  if (!endpoints.some(({ usable }) => usable)) return html`<${Badge} tone="critical">${endpoints.length ? 'All down' : 'No endpoints'}<//>`;
  return html`<${Badge} tone=${unhealthy.length ? 'warning' : 'good'}>${endpoints.length - unhealthy.length} of ${endpoints.length} healthy<//>`;
}

/** Usage by endpoint: `totals`, and `byMinute(upstream, endpoint)` with the figures by time. */
export function useEndpointUsage(selection) {
  const query = { ...selection, by: 'upstream,endpoint' };
  const { data, error } = useData(() => Promise.all([get('usage', query), get('usage', { ...query, step: 'minute', top: MAX_SPARKLINES })]), [query], 10);
  const [totals, series] = data ?? [];
  const minutes = new Map();
  for (const { key, time, figures } of series?.rows ?? []) {
    const id = `${key.upstream} ${key.endpoint}`;
    minutes.set(id, (minutes.get(id) ?? new Map()).set(Date.parse(time), figures));
  }
  return { error, totals, times: series && timesOf(series, 'minute'), byMinute: (upstream, endpoint) => minutes.get(`${upstream} ${endpoint}`) };
}

function Weight({ row, onClose }) {
  const save = async ({ weight }) => {
    await send('PATCH', path`config/upstreams/${row.upstream}/endpoints/${row.endpoint}`, { json: { weight: Number(weight) } });
    onClose();
  };
  return html`<${Dialog} title="${row.endpoint} of ${format.shorten(row.upstream)}" onClose=${onClose}>
    <${Form} button="Set weight" onSubmit=${save}>
      <${Input} label="Weight" name="weight" type="number" min="0" max="1000" defaultValue=${row.weight} required autofocus />
      <p class="muted">This changes the configuration. With 0, the endpoint gets no new requests.</p>
    <//>
  <//>`;
}

/** `columns` for rows of `endpointsOf` after `withFigures`, and the `overlay` with their dialog and failures. */
export function useEndpointTable({ usage, user, reload }) {
  const [edited, setEdited] = useState();
  const action = useAction();
  const drain = (row) => action.run(async () => {
    const { missing } = await send('POST', path`upstreams/${row.upstream}/endpoints/${row.endpoint}/${row.draining ? 'undrain' : 'drain'}`);
    reload();
    if (missing.length) throw new Error(`The change is stored, but ${missing.join(', ')} has not confirmed it yet.`);
  });
  const trend = (row) => {
    const minutes = usage.byMinute(row.upstream, row.endpoint);
    const values = (read) => usage.times.slice(-60).map((time) => (minutes.has(time) ? read(minutes.get(time)) : 0));
    return minutes && html`<${Sparkline} values=${values((one) => one.requests)} bad=${values((one) => one.errors + one.abandoned)} label="Requests and failures by minute" />`;
  };
  const figures = figuresBy(usage.totals);
  const columns = [
    { title: 'Endpoint', cell: (row) => html`<${Code} text=${row.endpoint} /><small class="unbroken">${row.region && `${row.region}, `}${row.weight != null && `weight ${row.weight}, ${row.inFlight} in flight`}</small>` },
    { title: 'Health', cell: (row) => html`<${Badge} tone=${row.tone}>${row.state}<//>${row.reasons.map((text) => html`<small>${text}</small>`)}
      ${row.figures.requests > 0 && html`<small class="phone">${format.share(row.figures.errors, row.figures.requests)} errors, p99 ${latency(row.figures)}</small>`}` },
    ...[
      { title: 'By minute', wide: true, cell: trend },
      { ...REQUESTS, wide: true },
      { ...errorsColumn(usage.totals ?? {}), wide: true },
      ABANDONED,
      { title: 'p50', number: true, wide: true, cell: (row) => latency(row.figures, 'p50Millis') },
      P99,
    ].map((column) => ({ ...column, sort: null })).map(awaiting(usage.totals)),
    may(user, 'operator') && { title: 'Actions', number: true, cell: (row) => row.weight != null && html`<div class="row actions">
      <button class="quiet" onClick=${() => drain(row)}>${row.draining ? 'Undrain' : 'Drain'}</button>
      ${may(user, 'admin') && html`<button class="quiet" onClick=${() => setEdited(row)}>Weight…</button>`}
    </div>` },
  ];
  return {
    columns,
    withFigures: (row) => ({ ...row, key: { upstream: row.upstream }, figures: figures(row.upstream, row.endpoint) }),
    overlay: html`<${Failure} error=${action.error ?? usage.error} />${edited && html`<${Weight} row=${edited} onClose=${() => setEdited(null)} />`}`,
  };
}
