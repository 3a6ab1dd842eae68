// The state of a page is in its address: #/PATH/ID?QUERY.
import { useLayoutEffect, useState } from '../vendor/preact.js';

/** Leaves out null and undefined. An empty text is a value. */
export function search(query = {}) {
  const text = new URLSearchParams(Object.entries(query).flatMap(([name, value]) => [value ?? []].flat().map((one) => [name, one]))).toString();
  return text && `?${text}`;
}

export const link = (path, query, id) => `#/${path}${id ? `/${encodeURIComponent(id)}` : ''}${search(query)}`;

function read() {
  const [, path, id, query] = location.hash.match(/^#?\/?([^/?]*)\/?([^?]*)(.*)$/);
  try {
    return { path, id: decodeURIComponent(id), query: Object.fromEntries(new URLSearchParams(query)) };
  } catch {
    return { path: 'malformed', id: '', query: {} };
  }
}

/** The current address with changed parameters. */
export function linkWith(changes) {
  const { path, id, query } = read();
  return link(path, { ...query, ...changes }, id);
}

/** The page of a route, upstream or consumer, for the period of the current page. `shown` is that page's default. */
export function linkTo(kind, name, shown) {
  const { from, to, period = shown } = read().query;
  return link(`${kind}s`, { period, ...(from && to && { from, to }) }, name);
}

export function setQuery(changes) {
  location.hash = linkWith(changes);
}

export const pick = (query, names) => Object.fromEntries(Object.entries(query).filter(([name]) => names.includes(name)));

/** A parameter that must be a key of `options`. The first key is the default. */
export const oneOf = (options, value) => (Object.hasOwn(options, value) ? value : Object.keys(options)[0]);

export function useAddress() {
  const [address, setAddress] = useState(read);
  useLayoutEffect(() => {
    const update = () => setAddress(read());
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return address;
}
