import { html } from '../vendor/preact.js';
import { may, path, send, useAction } from './api.js';
import { Badge, Card, Failure, Name, Table } from './components.js';
import * as format from './format.js';

const millis = (title, field, wide) => ({ title, number: true, wide, cell: (side) => (side[field] ? format.millis(side[field]) : format.NONE) });

/** A running rollout, with both sides in its current step. */
export function Rollout({ rollout: { route, from, to, share, steps, each, by, detail, baseline, canary }, user }) {
  const action = useAction();
  const abort = () => action.run(() => send('DELETE', path`rollouts/${route}`));
  const columns = [
    { title: 'Upstream', cell: (side) => html`<${Name} kind="upstream" name=${side.name} /> <span class="muted">${side.label}</span>` },
    { title: 'Requests', number: true, cell: (side) => format.count(side.requests) },
    { title: 'Errors', number: true, cell: (side) => format.share(side.errors, side.requests) },
    { title: '4xx', number: true, wide: true, cell: (side) => format.share(side.clientErrors, side.requests) },
    millis('p50', 'p50Millis', true),
    millis('p95', 'p95Millis'),
  ];
  const sides = [{ name: from, label: 'old', ...baseline }, { name: to, label: 'new', ...canary }];
  const button = may(user, 'operator') && html`<button disabled=${action.busy} onClick=${abort}>Abort</button>`;
  return html`<${Card} title="Rollout of ${format.shorten(route)} to ${format.shorten(to)}" aside=${button}>
    <div class="stack">
      <${Failure} error=${action.error} />
      <div class="row">
        ${[...steps, '100%'].map((step) => (step === share ? html`<${Badge} tone="good">${step} now<//>` : html`<span class="muted">${step}</span>`))}
      </div>
      <p class="muted wrap">${format.capital(detail)}. Each step takes at least ${each}. Started by ${by}.</p>
      <${Table} label="Rollout of ${route}" columns=${columns} rows=${sides} rowKey=${(side) => side.name} />
    </div>
  <//>`;
}
