// The portal's page. It uses only the JSON API of docs/reference/portal.md, and makes text nodes of all that it gets.
const main = document.querySelector('main');
const OVERLAPS = { 3600: 'For 1 hour', 86400: 'For 1 day', 604800: 'For 7 days', 2592000: 'For 30 days', 0: 'Not at all' };
const STATUS_MILLIS = 6000;
let portal;
let account;
let renders = 0;
let statusTimer;

function h(name, attributes, ...children) {
  const [tag, ...classes] = name.split('.');
  const element = document.createElement(tag);
  element.classList.add(...classes);
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (key.startsWith('on')) element[key] = value;
    else if (value != null && value !== false) element.setAttribute(key, value);
  }
  element.append(...present(children));
  return element;
}

const present = (items) => items.flat(Infinity).filter(Boolean);
const count = (number) => number.toLocaleString('en');
const time = (text) => new Date(text).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
const muted = (...text) => h('p.muted', null, text);
const card = (title, aside, ...children) => h('section', null, h('div.row.spread', null, h('h2', null, title), aside), children);
const button = (label, onclick, kind = '', description = null) => h(`button${kind}`, { type: 'button', onclick, 'aria-label': description }, label);
const table = (titles, rows) => h('table', null,
  h('thead', null, h('tr', null, titles.map((title) => h('th', { scope: 'col' }, title)))),
  h('tbody', null, rows.map((cells) => h('tr', null, cells.map((cell, i) => h('td', { 'data-label': titles[i] }, cell))))));

async function api(path, method = 'GET', json = null) {
  const content = json && { body: JSON.stringify(json), headers: { 'Content-Type': 'application/json' } };
  const response = await fetch(`api/${path}`, { method, ...content }).catch(() => {
    throw new Error('The portal cannot be reached.');
  });
  const body = await response.json().catch(() => ({}));
  if (response.ok) return body;
  throw new Error(response.status === 401
    ? 'Your session has ended. Reload the page to log in again.'
    : body.detail || body.title || `The portal responded with ${response.status}.`);
}

function announce(text) {
  const status = document.querySelector('#status');
  status.textContent = text;
  clearTimeout(statusTimer);
  statusTimer = setTimeout(() => status.replaceChildren(), STATUS_MILLIS);
}

/** A modal form. It stays open with the message if `submit` fails. Without `submit`, it only has a button that closes it. */
function dialog(title, content, label, submit) {
  const failure = h('p.bad', { role: 'alert' });
  let busy = false;
  const onsubmit = async (event) => {
    event.preventDefault();
    if (busy) return;
    busy = true;
    try {
      const next = await submit?.(Object.fromEntries(new FormData(event.target)));
      element.close();
      // A new key comes first: it must be shown even if the page cannot be loaded.
      if (typeof next === 'function') next();
      else await render(true);
    } catch (error) {
      failure.textContent = error.message;
    }
    busy = false;
  };
  const element = h('dialog', { 'aria-label': title, onclose: () => element.remove() },
    h('form.stack', { onsubmit }, h('h2', null, title), content, failure,
      h('div.row', null, h('button.primary', null, label), submit && button('Cancel', () => element.close()))));
  document.body.append(element);
  element.showModal();
  return element;
}

/** The clipboard needs HTTPS or localhost. Elsewhere the text is selected. */
function copyable(text, label) {
  const block = h('pre', null, text);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      control.textContent = 'Copied';
    } catch {
      getSelection().selectAllChildren(block);
      control.textContent = 'Selected: press Ctrl+C';
    }
  };
  const control = button(label, copy);
  return h('div.stack', null, block, h('div', null, control));
}

function showKey({ name, key }) {
  const example = h('div.stack');
  dialog(`Your new key ${name}`, [h('p', null, 'Copy it now. It is not shown again.'), copyable(key, 'Copy key'), example], 'Done')
    .addEventListener('cancel', () => render(true));
  api(`plans/${account.plan.name}/apis`).then(({ apis }) => {
    const harmless = apis.flatMap((one) => one.operations).find(({ method, curl }) => method === 'GET' && curl.includes('$API_KEY'));
    if (harmless) example.append(h('p', null, 'Try it:'), copyable(harmless.curl.replace('$API_KEY', key), 'Copy command'));
  }, () => example.remove());
}

function keyFrom(path, json) {
  return api(path, 'POST', json).then((made) => () => showKey(made));
}

const newKey = () => dialog('New key',
  h('label', null, 'Name (optional)', h('input', { name: 'name', maxlength: 40, autocomplete: 'off', placeholder: 'production' })),
  'Make key', ({ name }) => keyFrom('keys', name ? { name } : {}));

const rotateKey = (key) => dialog(`Rotate ${key.name}`,
  h('label', null, 'You get a new key. How long should the old one keep working?',
    h('select', { name: 'overlap' }, Object.entries(OVERLAPS).map(([value, text]) => h('option', { value, selected: value === '86400' }, text)))),
  'Rotate key', ({ overlap }) => keyFrom(`keys/${key.id}/rotate`, { overlapSeconds: Number(overlap) }));

const deleteKey = (key) => dialog(`Delete ${key.name}?`, h('p', null, 'Requests with this key are rejected at once.'),
  'Delete key', () => api(`keys/${key.id}`, 'DELETE').then(() => announce('The key is deleted.')));

const choose = (plan) => dialog(`${plan.approval ? 'Request' : 'Choose'} ${plan.name}?`,
  h('p', null, plan.approval ? 'The operator decides on your request. ' : 'It applies at once. ',
    account.plan && (plan.approval ? `Until then you keep ${account.plan.name}.` : 'Your keys keep working, and what you have used still counts.')),
  plan.approval ? 'Send request' : 'Confirm',
  () => api('plan', 'PUT', { plan: plan.name }).then(() => {
    if (!plan.approval) history.pushState(null, '', '#overview');
    announce(plan.approval ? 'Your request is sent.' : `Your plan is ${plan.name}.`);
  }));

const withdraw = () => dialog('Withdraw your request?', null, 'Withdraw',
  () => (account.plan ? api('plan', 'PUT', { plan: account.plan.name }) : api('plan', 'DELETE')));

const leave = () => dialog(`Leave ${account.plan.name}?`, h('p', null, 'All your keys are deleted at once.'), 'Leave plan', () => api('plan', 'DELETE'));

function rate({ perSecond }) {
  const [unit, seconds] = Object.entries({ second: 1, minute: 60, hour: 3600 }).find(([, length]) => perSecond * length >= 0.999) ?? ['day', 86400];
  return `Up to ${count(Math.round(perSecond * seconds * 10) / 10)} requests per ${unit}`;
}

function plans() {
  const open = !account.disabled && !account.planFixed;
  const action = (plan) => {
    if (plan.name === account.plan?.name) return [h('strong', null, 'Your plan'), open && button('Leave', leave)];
    if (plan.name === account.requested) return [h('strong', null, 'Requested'), open && button('Withdraw', withdraw)];
    return open && button(`${plan.approval ? 'Request' : 'Choose'} ${plan.name}`, () => choose(plan), '.primary');
  };
  return card(account.plan ? 'Plans' : 'Choose a plan', null,
    account.planFixed && muted('The operator has set your plan. Please contact them to change it.'),
    h('div.plans', null, (account.planFixed ? [account.plan] : portal.plans).map((plan) => h(plan.name === account.plan?.name ? 'div.plan.current' : 'div.plan', null,
      h('h3', null, plan.name),
      plan.description && h('p.muted.prose', null, plan.description),
      h('ul', null, present([
        plan.quota && `${count(plan.quota.requests)} requests per ${plan.quota.per}`,
        plan.rate && rate(plan.rate),
        plan.budget && `A budget of ${plan.budget.amount} per ${plan.budget.per}`,
        plan.approval && 'Needs approval',
      ]).map((text) => h('li', null, text))),
      h('div.row.spread', null, action(plan))))));
}

function meter(policy, kind, left, total, text, resetsAt) {
  const title = policy === '@plan' ? kind : `${kind} ${policy}`;
  return h('div', null,
    h('div.row.spread', null,
      h(left > 0 ? 'strong' : 'strong.bad', null, left > 0 ? `${title}: ${text} left` : `${title} used up: ${text} left`),
      resetsAt && h('span.muted', null, `Resets ${time(resetsAt)}`)),
    h(left > total * 0.2 ? 'progress' : 'progress.bad', { max: total, value: total - left, 'aria-label': `${title} used` }));
}

function keys(lastUsed) {
  const state = (key) => (key.state === 'valid' && key.expires ? `valid until ${time(key.expires)}` : key.state.replaceAll('-', ' '));
  return card('Keys', account.plan && !account.disabled && button('New key', newKey, '.primary'), account.keys.length
    ? table(['Name', 'State', 'Last used', 'Actions'], account.keys.map((key) => [
      h('code', null, key.name),
      state(key),
      lastUsed?.[key.id] ? time(lastUsed[key.id]) : '–',
      h('div.row', null,
        key.state === 'valid' && !key.expires && !account.disabled && button('Rotate', () => rotateKey(key), '', `Rotate ${key.name}`),
        button('Delete', () => deleteKey(key), '', `Delete ${key.name}`)),
    ]))
    : muted('You have no key yet.'));
}

const failure = (error) => h('p.notice.bad', { role: 'alert' }, error.message);
const refresh = () => button('Refresh', () => render(true));

async function overview() {
  if (!account.plan) return [plans(), account.keys.length > 0 && keys()];
  const usage = await api('usage').catch((error) => ({ error }));
  if (usage.error) return [failure(usage.error), keys()];
  return [
    card(`Your plan: ${account.plan.name}`, refresh(),
      usage.quotas.map((one) => meter(one.policy, 'Quota', one.left, one.requests, `${count(one.left)} of ${count(one.requests)} requests`, one.resetsAt)),
      usage.budgets.filter((one) => one.amount).map((one) => meter(one.policy, 'Budget', Number(one.left), Number(one.amount), `${one.left} of ${one.amount}`, one.resetsAt)),
      account.plan.rate && muted(rate(account.plan.rate)),
      muted('Your client id: ', h('code', null, account.consumer))),
    keys(usage.lastUsed),
    card('Requests of the last 31 days', null, usage.days.length
      ? table(['Day (UTC)', 'Requests', 'Rejected', 'Server errors'], usage.days.reverse().map((day) => [day.day, ...[day.requests, day.denied, day.errors].map(count)]))
      : muted('None yet.')),
  ];
}

async function errors() {
  const report = await api('errors');
  return card('Recent errors', refresh(),
    muted('Give the request id when you ask for help. Requests without one of your keys are not listed.'),
    !report.complete && h('p.notice', null, 'Some errors may be missing at the moment.'),
    report.errors.length
      ? table(['Time', 'Request', 'Status', 'Key', 'Request id'], report.errors.map((error) => [
        time(error.time), h('code', null, `${error.method} ${error.path}`), `${error.status} ${error.problem ?? ''}`, error.apiKey, h('code', null, error.requestId),
      ]))
      : h('p', null, 'No recent errors.'));
}

const operation = (one) => h('details', null,
  h('summary', null, h('code', null, h('strong', null, one.method), ` ${one.path} `), h('span.muted', null, one.summary, one.deprecated && ' (deprecated)')),
  h('div.stack', null,
    one.description && h('p.prose', null, one.description),
    one.parameters.length > 0 && table(['Parameter', 'In', 'Type', 'Description'], one.parameters.map((parameter) => [
      h('span', null, h('code', null, parameter.name), parameter.required && ' (required)'), parameter.in, parameter.type, parameter.description,
    ])),
    Object.entries(one.responses).map(([status, text]) => h('p', null, h('strong', null, `Response ${status}: `), text)),
    copyable(one.curl, 'Copy command')));

async function reference(chosen) {
  const names = [...new Set(present([account.plan?.name, portal.plans.map((plan) => plan.name)]))];
  const plan = names.includes(chosen) ? chosen : names[0];
  const { apis } = await api(`plans/${plan}/apis`);
  return [
    names.length > 1 && h('p.row', null, 'Plan:', names.map((name) => (name === plan ? h('strong', null, name) : h('a', { href: `#api/${name}` }, name)))),
    muted('The commands take your key from the shell: ', h('code', null, 'API_KEY=weir_…')),
    apis.map((one) => card(one.title, h('a', { href: `api/${one.openapi}`, download: 'openapi.json' }, 'Download OpenAPI'),
      one.description && h('p.prose', null, one.description), one.operations.map(operation))),
    !apis.length && h('p.notice', null, 'This plan has no description.'),
  ];
}

const PAGES = { overview: ['Overview', overview], plans: ['Plans', plans], api: ['API', reference], errors: ['Errors', errors] };

/** Black or white, whichever has more contrast (WCAG 2). */
function textOn(colour) {
  const [r, g, b] = [1, 3, 5].map((at) => (parseInt(colour.slice(at, at + 2), 16) / 255) ** 2.2);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b > 0.18 ? '#000' : '#fff';
}

function frame() {
  document.documentElement.style.setProperty('--accent', portal.colour);
  document.documentElement.style.setProperty('--on-accent', textOn(portal.colour));
  document.querySelector('#brand').append(...present([portal.logo && h('img', { src: 'logo', alt: '' }), h('h1', null, portal.name)]));
  document.querySelector('#user').append(...present([
    h('span', null, account.email || account.name),
    portal.logout && h('a', { href: portal.logout }, 'Log out'),
  ]));
  document.querySelector('nav').append(...Object.entries(PAGES).map(([name, [title]]) => h('a', { href: `#${name}` }, title)));
}

const notices = () => [
  account.disabled && h('p.notice.bad', null, 'The operator has disabled this account. Its keys do not work.'),
  account.requested && h('p.notice', null, `Your request for ${account.requested} waits for approval.`),
  account.rejected && h('p.notice', null, `Your request for ${account.rejected.plan} was rejected. ${account.rejected.reason}`),
];

/** With `focus`, the keyboard goes on at the start of the content, because the element that had it is gone. */
async function render(focus) {
  const turn = ++renders;
  const [wanted, argument] = location.hash.slice(1).split('/');
  const page = Object.hasOwn(PAGES, wanted) ? wanted : 'overview';
  let content;
  try {
    [portal, account] = await Promise.all([portal ?? api('portal'), api('account')]);
    if (!document.querySelector('h1')) frame();
    document.title = `${PAGES[page][0]} – ${portal.name}`;
    content = [notices(), await PAGES[page][1](argument)];
  } catch (error) {
    content = [failure(error), h('div', null, button('Reload', () => location.reload()))];
  }
  if (turn !== renders) return;
  document.querySelectorAll('nav a').forEach((link) => { link.ariaCurrent = link.hash === `#${page}` ? 'page' : null; });
  main.replaceChildren(...present(content));
  if (focus) main.focus({ preventScroll: true });
}

addEventListener('hashchange', () => render(true));
render(false);
