// Dialogs that change a consumer.
import { html, useState } from '../vendor/preact.js';
import { get, path, send, useData } from './api.js';
import { Dialog, Form, Input } from './components.js';
import * as format from './format.js';

const hex = (bytes) => [...new Uint8Array(bytes)].map((byte) => byte.toString(16).padStart(2, '0')).join('');

const LETTERS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

function crc32(text) {
  let sum = ~0;
  for (const byte of new TextEncoder().encode(text)) {
    sum ^= byte;
    for (let bit = 0; bit < 8; bit++) sum = (sum >>> 1) ^ (sum & 1 ? 0xedb88320 : 0);
  }
  return (~sum >>> 0).toString(16).padStart(8, '0');
}

/** The key is made here, in the format of docs/reference/consumers.md; the node only gets its hash. */
async function newKey() {
  if (!crypto.subtle) throw new Error('Keys can only be made over HTTPS or on localhost. Use weir key new.');
  const start = `weir_${[...crypto.getRandomValues(new Uint32Array(35))].map((number) => LETTERS[number % LETTERS.length]).join('')}`;
  const secret = start + crc32(start);
  return { secret, sha256: hex(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(secret))) };
}

/** A change of a stored consumer has no dry run. */
const checkPlan = async (plan) => ({ unknownNames: plan ? (await get('access', { plan })).unknown : [] });

/**
 * `prepare(fields)` gives { json, secret }. A change whose dry run raises doubts has to be submitted again. Without `consumer`,
 * it creates the one that the field `name` names, in the configuration unless `stored`.
 */
export function Change({ title, button, consumer, stored = consumer?.stored, prepare, onClose, children }) {
  const [secret, setSecret] = useState();
  const [doubts, setDoubts] = useState([]);
  const submit = async (fields) => {
    const { json, secret: made } = await prepare(fields);
    const target = (stored ? '' : 'config/') + path`consumers/${consumer?.name ?? fields.name.trim()}`;
    const change = (query) => (consumer
      ? send('PATCH', target, { query, json, headers: { 'If-Match': consumer.etag } })
      : send('PUT', target, { query, json, headers: { 'If-None-Match': '*' } }));
    const { unknownNames = [], restoredAccess = [], toAccept = [] } = stored ? await checkPlan(json.plan) : await change({ 'dry-run': true });
    const found = [...unknownNames, ...restoredAccess.map((action) => `this will ${action}`), ...toAccept.map(({ effect }) => effect)];
    setDoubts(found);
    if (found.some((text) => !doubts.includes(text))) return;
    await change({ accept: toAccept.map(({ name }) => name) });
    if (made) setSecret(made);
    else onClose();
  };
  return html`<${Dialog} ...${{ title, onClose }}>${secret
    ? html`<p class="notice good" role="status">The API key is valid on all nodes. Copy it now: it is not shown again.</p><pre>${secret}</pre>`
    : html`<${Form} button=${doubts.length ? 'Do it anyway' : button} onSubmit=${submit}>
      ${children}
      ${doubts.map((text) => html`<p class="notice warning" role="alert">Nothing was changed yet: ${text}</p>`)}
    <//>`}
  <//>`;
}

function Plan(attributes) {
  const [sold, policies] = ['plans', 'policies'].map((section) => useData(() => get(`config/${section}`), [], 600).data?.objects ?? []);
  const plans = new Set([...sold, ...policies.flatMap(({ value }) => value['rate-limit']?.plans ?? [])].map(({ name }) => name));
  return html`<${Input} name="plan" list="plans" ...${attributes} />
    <datalist id="plans">${[...plans].map((name) => html`<option value=${name} />`)}</datalist>`;
}

export function NewConsumer({ stored, onClose }) {
  const prepare = async ({ plan, groups }) => {
    const { secret, sha256 } = await newKey();
    return { secret, json: { plan: plan.trim() || undefined, groups: groups.match(/[^\s,]+/g) ?? undefined, 'api-keys': [{ sha256 }] } };
  };
  return html`<${Change} title=${stored ? 'New stored consumer' : 'New consumer'} button="Create with a key" ...${{ stored, prepare, onClose }}>
    <${Input} label="Name" name="name" maxlength="200" required autofocus />
    <${Plan} label="Plan (optional)" />
    <${Input} label="Groups, separated by commas (optional)" name="groups" />
  <//>`;
}

const keysOf = (consumer) => [consumer.value['api-keys'] ?? []].flat();

export function NewKey({ consumer, onClose }) {
  const keys = keysOf(consumer);
  const prepare = async (fields) => {
    const name = fields.name.trim();
    if (keys.some((key) => key.name === name)) throw new Error(`${consumer.name} already has a key named ${name}. Usage could not tell them apart.`);
    const { secret, sha256 } = await newKey();
    const expires = fields.expires ? `${fields.expires}T00:00:00Z` : undefined;
    return { secret, json: { 'api-keys': [...keys, { name, sha256, expires, scopes: fields.scopes.match(/\S+/g) ?? undefined }] } };
  };
  return html`<${Change} title="New key for ${consumer.name}" button="Create key" ...${{ consumer, prepare, onClose }}>
    <${Input} label="Name, for logs and usage" name="name" required autofocus />
    <${Input} label="Scopes, separated by spaces (optional)" name="scopes" defaultValue=${[keys.at(-1)?.scopes ?? []].flat().join(' ')} />
    <${Input} label="Expires at 00:00 UTC of (optional)" name="expires" type="date" min=${new Date(Date.now() + 86400e3).toISOString().slice(0, 10)} />
    <p class="muted">The other keys stay valid. Revoke the old one when it is no longer used.</p>
  <//>`;
}

export const ChangePlan = ({ consumer, onClose }) => html`<${Change} title="Plan of ${consumer.name}" button="Change plan" ...${{ consumer, onClose }}
  prepare=${({ plan }) => ({ json: { plan: plan.trim() || null } })}>
  <${Plan} label="Plan; empty for none" defaultValue=${consumer.value.plan} autofocus />
  <p class="muted">The change holds at once. What was used of the quota in this period carries over, if both plans have the same period and time zone. Only the plans inside a rate-limit policy count separately.</p>
<//>`;

const LastUse = ({ apiKey }) => html`<p>${apiKey.lastUsed ? html`It was last used at <b>${format.time(apiKey.lastUsed, 'medium')}</b>.` : 'It was not used in the last 31 days.'}</p>`;

export const DeleteKey = ({ consumer, apiKey, onClose }) => html`<${Change} title="Delete the key ${apiKey.name}" button="Delete key" ...${{ consumer, onClose }}
  prepare=${() => ({ json: { 'api-keys': keysOf(consumer).filter(({ sha256 }) => sha256.toLowerCase() !== apiKey.sha256) } })}>
  <${LastUse} apiKey=${apiKey} />
  ${apiKey.state !== 'revoked' && !consumer.stored && html`<p class="muted">If it has leaked, revoke it first: a restored revision would make it valid again.</p>`}
<//>`;

export function RevokeKey({ apiKey, onClose }) {
  const revoke = async () => {
    const { missing } = await send('POST', 'revocations', { json: { kind: 'api-key', value: apiKey.sha256 } });
    if (missing.length) throw new Error(`The revocation is stored, but ${missing.join(', ')} has not confirmed it yet.`);
    onClose();
  };
  return html`<${Dialog} title="Revoke the key ${apiKey.name}" onClose=${onClose}><${Form} button="Revoke on all nodes" onSubmit=${revoke}>
    <${LastUse} apiKey=${apiKey} />
    <p class="muted">Requests with it get 401 at once, also after a rollback of the configuration.</p>
  <//><//>`;
}
