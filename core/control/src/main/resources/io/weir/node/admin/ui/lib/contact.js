// Who a consumer is, for people.
import { useEffect, useState } from '../vendor/preact.js';
import { get } from './api.js';

/** Portals make up the names of their consumers. */
const SIGNED_UP = 'portal-';
const KEEP_MILLIS = 300000;
const lookups = new Map();

export const text = (value) => (typeof value === 'string' && value.trim() ? value : '');

/** By the rule of Contact.java: the operator's metadata, or else that of a portal. */
export const contactOf = ({ metadata } = {}) => ({
  name: text(metadata?.name) || text(metadata?.portal?.name),
  email: text(metadata?.email) || text(metadata?.portal?.email),
});

function lookUp(consumer) {
  if (!lookups.has(consumer)) {
    // Browsers report each 404 as an error, so the list is asked.
    const contact = get('consumers', { prefix: consumer, limit: 1 }).then(({ consumers }) => contactOf(consumers.find(({ name }) => name === consumer)));
    lookups.set(consumer, contact.then(({ name, email }) => name || email, () => ''));
    setTimeout(() => lookups.delete(consumer), KEEP_MILLIS);
  }
  return lookups.get(consumer);
}

/** The name of the company or person who has signed up as this consumer. For any other, and until it is known, the consumer's own. */
export function useCustomerName(consumer) {
  const [found, setFound] = useState({});
  useEffect(() => {
    if (consumer?.startsWith(SIGNED_UP)) lookUp(consumer).then((name) => setFound({ consumer, name }));
  }, [consumer]);
  return (found.consumer === consumer && found.name) || consumer;
}
