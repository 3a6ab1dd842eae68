// The shell: sign-in, navigation, theme and the live status.
import { html, render, useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from './vendor/preact.js';
import { link, useAddress } from './lib/address.js';
import { get, signIn, useAction, useData, useSession, useStatus, useWarnings } from './lib/api.js';
import { Badge, Empty, Failure, Heading, Select, Warnings } from './lib/components.js';
import { beginLogin, finishLogin, logOut } from './lib/login.js';
import alerts from './pages/alerts.js';
import audit from './pages/audit.js';
import backups from './pages/backups.js';
import bans from './pages/bans.js';
import bills from './pages/bills.js';
import budgets from './pages/budgets.js';
import certificates from './pages/certificates.js';
import configuration from './pages/configuration.js';
import consumers from './pages/consumers.js';
import errors from './pages/errors.js';
import events from './pages/events.js';
import history from './pages/history.js';
import listeners from './pages/listeners.js';
import nodes from './pages/nodes.js';
import overview from './pages/overview.js';
import plans from './pages/plans.js';
import policies from './pages/policies.js';
import requests from './pages/requests.js';
import routes from './pages/routes.js';
import signingKeys from './pages/signing-keys.js';
import spending from './pages/spending.js';
import upstreams from './pages/upstreams.js';
import usage from './pages/usage.js';

// A page is { path, title, icon, View, Detail }. Both get { id, query, status, user }; Detail is for addresses with an id.
const SECTIONS = {
  Monitor: [overview, alerts, errors, requests, usage, spending, budgets],
  Traffic: [listeners, routes, policies, upstreams, bans],
  Customers: [consumers, plans, bills, events],
  Operate: [configuration, history, certificates, signingKeys, backups, nodes, audit],
};
const PAGES = Object.values(SECTIONS).flat();
// The kinds of problems that the menu counts beside a page.
const KINDS = { alerts: ['alert'], bills: ['bill'], budgets: ['budget', 'model'], upstreams: ['upstream', 'endpoint'], history: ['revision', 'confirmation'], certificates: ['certificate'], nodes: ['node', 'region'], events: ['webhook'], backups: ['backup'] };
const NOT_FOUND = {
  title: 'Not found',
  View: () => html`<${Heading} title="Not found" /><${Empty}>There is no page at this address.<//>`,
};

const Brand = () => html`<span class="brand"><img src="icon.svg" alt="" width="28" height="28" />Weir</span>`;

function SignIn({ reason }) {
  const action = useAction();
  const input = useRef();
  const issuer = useData(() => get('login'), [], 600).data?.issuer;
  useEffect(() => input.current?.focus(), []);
  const submit = (event) => {
    event.preventDefault();
    action.run(() => signIn(input.current.value.trim()));
  };
  return html`<main class="sign-in">
    <form class="card stack" onSubmit=${submit}>
      <${Brand} />
      <h1>Sign in</h1>
      <${Failure} error=${action.error ?? reason} />
      ${issuer && html`<button type="button" class="primary wrap" disabled=${action.busy} onClick=${() => action.run(beginLogin)}>Sign in with ${new URL(issuer).host}</button>
        <p class="muted">Or use a token:</p>`}
      <label>Token<input ref=${input} name="token" type="password" autocomplete="off" required /></label>
      <button class=${issuer ? '' : 'primary'} disabled=${action.busy}>Sign in</button>
      <p class="muted">Any token of the admin API works, also a viewer's. A node's own is in the file <code>admin-token</code> of its data directory.
        It is kept in this tab until you close it or sign out.</p>
    </form>
  </main>`;
}

function Page({ page, ...props }) {
  const [error] = useErrorBoundary((cause) => console.error(cause));
  return error ? html`<${Failure} error=${error} />` : html`<${(props.id && page.Detail) || page.View} ...${props} />`;
}

function MenuItem({ page, current, status, waiting }) {
  const problems = status?.problems.filter(({ kind }) => page === overview || KINDS[page.path]?.includes(kind)) ?? [];
  return html`<div class="item">
    <a href=${link(page.path)} aria-current=${current ? 'page' : 'false'}><svg viewBox="0 0 24 24" aria-hidden="true"><path d=${page.icon} /></svg>${page.title}</a>
    ${problems.length > 0 && html`<${Badge} tone=${problems[0].severity}>${problems.length}<//>`}
    ${page === consumers && waiting > 0 && html`<${Badge} tone="warning">${waiting} waiting<//>`}
  </div>`;
}

function Shell({ user, theme, setTheme }) {
  const { path, id, query } = useAddress();
  const { status, lost } = useStatus();
  const page = path ? (PAGES.find((one) => one.path === path) ?? NOT_FOUND) : PAGES[0];
  const problems = status?.problems.length ?? 0;
  const [warnings, setWarnings] = useWarnings();
  useEffect(() => setWarnings([]), [path]);
  // The node reads all customers for this, so it is rarely repeated.
  const waiting = useData(() => get('sign-ups'), [], 600, page === consumers).data?.signUps.length;
  const main = useRef();
  const [menu, setMenu] = useState(false);
  useEffect(() => {
    document.title = `${problems ? `(${problems}) ` : ''}${id ? `${id} · ` : ''}${page.title} · Weir`;
  }, [page, id, problems]);
  useLayoutEffect(() => {
    main.current.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page, id]);
  return html`<div class="shell">
    <header>
      <div class="row spread">
        <${Brand} />
        <${Badge} tone=${lost ? 'critical' : status && 'good'}>${lost ? 'Offline' : status ? 'Live' : 'Connecting'}<//>
        <button class="menu" aria-expanded=${String(menu)} onClick=${() => setMenu(!menu)}>Menu</button>
      </div>
      <nav aria-label="Pages" class=${menu ? 'open' : ''} onClick=${() => setMenu(false)}>
        ${Object.entries(SECTIONS).map(([title, pages]) => html`<div>
          <small>${title}</small>
          ${pages.map((one) => html`<${MenuItem} page=${one} current=${one === page} ...${{ status, waiting }} />`)}
        </div>`)}
      </nav>
    </header>
    <main class="stack" tabindex="-1" ref=${main}>
      ${lost && html`<p class="notice critical" role="alert">The connection to the node is lost, and this page may be out of date. Reconnecting…</p>`}
      ${warnings.length > 0 && html`<div class="stack" role="status">
        <${Warnings} report=${{ warnings }} />
        <div><button onClick=${() => setWarnings([])}>Dismiss</button></div>
      </div>`}
      <${Page} key=${`${path}/${id}`} ...${{ page, id, query, status, user }} />
    </main>
    <footer>
      <${Select} label="Theme" value=${theme} onChange=${setTheme} options=${{ system: 'System', light: 'Light', dark: 'Dark' }} />
      <div class="row spread">
        <div class="wrap"><b>${user.name}</b><small>Role: ${user.role}${user.part && ` of ${user.part}`}</small></div>
        <button onClick=${logOut}>Sign out</button>
      </div>
    </footer>
  </div>`;
}

function useTheme() {
  const [theme, setTheme] = useState(localStorage.getItem('weir.theme') ?? 'system');
  useLayoutEffect(() => {
    const dark = matchMedia('(prefers-color-scheme: dark)');
    const apply = () => {
      document.documentElement.classList.toggle('dark', theme === 'system' ? dark.matches : theme === 'dark');
      dispatchEvent(new Event('weir-theme'));
    };
    localStorage.setItem('weir.theme', theme);
    apply();
    dark.addEventListener('change', apply);
    return () => dark.removeEventListener('change', apply);
  }, [theme]);
  return { theme, setTheme };
}

const login = finishLogin();

function App() {
  const theme = useTheme();
  const session = useSession(login);
  if (!session) return null;
  return session.user ? html`<${Shell} user=${session.user} ...${theme} />` : html`<${SignIn} reason=${session.reason} />`;
}

render(html`<${App} />`, document.getElementById('app'));
