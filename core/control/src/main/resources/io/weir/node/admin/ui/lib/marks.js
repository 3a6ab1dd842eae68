// Revisions, rollouts and alerts, for the time axis of charts.
import { link } from './address.js';
import { get, useData } from './api.js';

/** Whether an alert is about one of the objects in `filters`. */
export const concerns = ({ subject: { kind, name } }, filters) => filters[kind] === name || (kind === 'api' && filters.route?.startsWith(`${name}/`));

export function useMarks(filters, status) {
  const changes = JSON.stringify([status?.revision, status?.problems.filter(({ kind }) => kind === 'alert').map(({ name }) => name)]);
  const { data } = useData(() => Promise.all(['config/revisions', 'rollouts', 'alerts'].map((name) => get(name))), [], 60, changes);
  if (!data) return [];
  const [{ revisions }, { rollouts }, { alerts }] = data;
  const all = !Object.keys(filters).length;
  return [
    ...rollouts.filter(({ route }) => route === (filters.route ?? route)).map(({ route, to, state, share, since }) => ({
      at: Date.parse(since), label: 'rollout', text: `Rollout of ${route} to ${to}: ${state === 'running' ? share : state}`, href: link('routes', {}, route),
    })),
    ...revisions.filter(({ state }) => state !== 'apart').map(({ id, at, by, message }) => ({
      at: Date.parse(at), label: `r${id}`, text: `Revision ${id} by ${by}${message ? `: ${message}` : ''}`, href: link('history', {}, id),
    })),
    ...alerts.filter((alert) => all || concerns(alert, filters)).flatMap(({ name, history }) => history.map(({ from, to, value }) => ({
      at: Date.parse(from), until: Date.parse(to) || Date.now(), text: `Alert ${name}: ${value}`, href: link('alerts', { q: name }),
    }))),
  ];
}
