// How listeners, routes and policies refer to each other.
import { html } from '../vendor/preact.js';
import { link } from './address.js';
import { get, useData } from './api.js';
import * as format from './format.js';

/** A result of useData with { listeners, policies, routes }. The first two are objects of the configuration. */
export const useWiring = (status) => useData(async () => {
  const [listeners, policies, { routes }] = await Promise.all(['config/listeners', 'config/policies', 'routes'].map((path) => get(path)));
  return { listeners: listeners.objects, policies: policies.objects, routes };
}, [], 600, status?.revision);

export const kindOf = (policy) => Object.keys(policy?.value ?? {}).find((field) => field !== 'name');

export const serves = ({ name, value }, route) => route.listeners?.includes(name) ?? !value.tcp;

/** Links to the first `max` objects of a page. */
export const Links = ({ page, names, max = 5 }) => (names.length ? html`
  ${names.slice(0, max).map((name, index) => html`${index > 0 && ', '}<a href=${link(page, {}, name)}>${format.shorten(name)}</a>`)}
  ${names.length > max && ` and ${format.count(names.length - max)} more`}` : format.NONE);
