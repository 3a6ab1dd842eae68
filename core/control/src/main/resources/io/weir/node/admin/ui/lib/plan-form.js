// The dialogs that create, change and delete a plan.
import { html } from '../vendor/preact.js';
import { link } from './address.js';
import { path } from './api.js';
import { Check, Choice, Input } from './components.js';
import { ReviewedChange } from './review.js';

const PERIODS = ['minute', 'hour', 'day', 'week', 'month', 'year'];
const LISTS = ['routes', 'apis', 'tags', 'except'];
const TEXTS = ['description', 'rate', 'quota.per', 'budget.per'];
const NUMBERS = ['burst', 'quota.requests', 'budget.amount', 'price.fixed', 'price.included', 'price.unit', 'price.per'];
/** A mapping exists while one of these fields has a value. */
const MAPPINGS = { quota: ['requests'], budget: ['amount'], price: ['fixed', 'included', 'unit', 'per'] };

const shown = (plan, name) => [name.split('.').reduce((value, field) => value?.[field], plan) ?? []].flat().join(', ');

function parse(name, text) {
  if (!text) return null;
  if (LISTS.includes(name)) return text.split(',').map((item) => item.trim()).filter(Boolean);
  return NUMBERS.includes(name) ? Number(text) : text;
}

/** A merge patch with only what was edited, so that other fields and their spelling stay. */
function changes(plan, fields) {
  const patch = {};
  for (const name of [...TEXTS, ...LISTS, ...NUMBERS].filter((one) => fields[one] !== shown(plan, one))) {
    const [outer, inner] = name.split('.');
    const value = parse(name, fields[name].trim());
    patch[outer] = inner ? { ...patch[outer], [inner]: value } : value;
  }
  for (const [name, needed] of Object.entries(MAPPINGS)) {
    if (!needed.some((field) => fields[`${name}.${field}`])) patch[name] = plan[name] && null;
  }
  if ('approval' in fields !== Boolean(plan.approval)) patch.approval = 'approval' in fields || null;
  return patch;
}

/** Without `etag`, it creates a plan. */
export function EditPlan({ value: plan = {}, etag, onClose }) {
  const prepare = (fields) => ({
    method: etag ? 'PATCH' : 'PUT',
    target: path`config/plans/${plan.name ?? fields.name.trim()}`,
    headers: etag ? { 'If-Match': etag } : { 'If-None-Match': '*' },
    json: changes(plan, fields),
  });
  const input = (name, label, more) => html`<${Input} ...${{ name, label, ...more }} defaultValue=${shown(plan, name)} />`;
  // A field of the type number drops a decimal comma, so that 0,50 would become 50.
  const number = (name, label) => input(name, label, { inputmode: 'numeric', pattern: '\\d+', title: 'A whole number' });
  const money = (name, label) => input(name, label, { inputmode: 'decimal', pattern: '\\d+(\\.\\d+)?([eE]-\\d+)?', title: 'A number such as 0.50' });
  const period = (name, label) => html`<${Choice} ...${{ name, label }} options=${PERIODS} chosen=${shown(plan, name) || 'month'} />`;
  return html`<${ReviewedChange} title=${etag ? `Edit the plan ${plan.name}` : 'New plan'} ...${{ prepare, onClose }}>
    ${!etag && input('name', 'Name', { required: true, autofocus: true })}
    <label>Description, for customers<textarea name="description" rows="2" defaultValue=${shown(plan, 'description')} /></label>
    ${input('routes', 'Routes, or patterns such as orders-*, separated by commas')}
    <div class="grid fields">${input('apis', 'APIs')}${input('tags', 'OpenAPI tags')}${input('except', 'Except these routes')}</div>
    <h3>Limits</h3>
    <div class="grid fields">${input('rate', 'Rate, such as 100/s')}${number('burst', 'Burst')}${number('quota.requests', 'Quota of requests')}${period('quota.per', 'Period of the quota')}</div>
    <div class="grid fields">${money('budget.amount', 'Budget')}${period('budget.per', 'Period of the budget')}</div>
    <h3>Price</h3>
    <div class="grid fields">
      ${money('price.fixed', 'Fee for a month')}${number('price.included', 'Included units')}${money('price.unit', 'Price of more units')}${number('price.per', 'For how many units')}
    </div>
    <${Check} label="A sign-up needs approval" name="approval" defaultChecked=${plan.approval} />
  <//>`;
}

export const DeletePlan = ({ value: { name }, etag, onClose }) => html`<${ReviewedChange} title="Delete the plan ${name}" onClose=${onClose}
  prepare=${() => ({ method: 'DELETE', target: path`config/plans/${name}`, headers: { 'If-Match': etag } })} onApplied=${() => location.assign(link('plans'))}>
  <p>Its consumers get 403 on the routes of other plans until they have one of those. A route that is in no other plan opens to all consumers, except the customers of a portal.</p>
<//>`;
