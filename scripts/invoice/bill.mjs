// `./weir test --bill`: many customers call through three nodes while some of them upgrade. Then the month ends, and `weir bill` is
// compared with what the backend has counted. In the second month a node is killed, which may only affect the customers that use it.
import { Agent, createServer, get } from 'node:http';
import { cli, command, dataPort, file, NODES, startCluster, token, until } from './cluster.mjs';

const [customers, faketime] = [Number(process.argv[3]), process.argv[4]];
const KILLED = 1;
const PARALLEL = 48;
const ALL = Array.from({ length: customers }, (_, number) => number);
const upgrades = (number) => number % 10 === 0;
const YEAR = new Date().getUTCFullYear() + 1;

/** In cents. The fee and the included units are those of one day in April. */
const PRICES = { basic: { fee: 0, included: 0, unit: 5 }, business: { fee: 200, included: 1, unit: 2 } };
const REPORT_UNITS = 7;

let counted = new Map();
const backend = createServer((request, response) => {
  const row = `${request.headers['x-consumer-name']} ${request.headers['x-consumer-plan']}`;
  if (request.url !== '/account') counted.set(row, (counted.get(row) ?? 0) + (request.url === '/reports' ? REPORT_UNITS : 1));
  response.end();
});
backend.keepAliveTimeout = 0;
await new Promise((done) => backend.listen(0, '127.0.0.1', done));

const setClock = (time) => file('clock', `+${Math.round((Date.parse(`${YEAR}-${time}Z`) - Date.now()) / 1000)}\n`);
const nodes = await startCluster({
  weir: 1,
  defaults: { currency: 'USD' },
  listeners: [{ name: 'public', address: `127.0.0.1:${dataPort}` }],
  upstreams: [{ name: 'api', endpoints: [`127.0.0.1:${backend.address().port}`] }],
  policies: [
    { name: 'keys', authenticate: { 'any-of': [{ 'api-key': { header: 'X-Api-Key' } }] } },
    { name: 'heavy', 'rate-limit': { key: 'consumer', rate: '1000/s', cost: REPORT_UNITS } },
  ],
  routes: ['orders', 'reports', 'account'].map((name) => ({ name, match: { path: `/${name}` }, policies: name === 'reports' ? ['keys', 'heavy'] : ['keys'], to: 'api' })),
  plans: [
    { name: 'basic', routes: ['orders'], price: { unit: 0.05 } },
    { name: 'business', routes: ['orders', 'reports'], quota: { requests: 1_000_000, per: 'month' }, price: { fixed: 60, included: 30, unit: 20, per: 1000 } },
  ],
}, {
  LD_PRELOAD: faketime, FAKETIME_TIMESTAMP_FILE: setClock('04-01T12:00'), FAKETIME_CACHE_DURATION: 1, FAKETIME_DONT_FAKE_MONOTONIC: 1, FAKETIME_FORCE_MONOTONIC_FIX: 0,
});

async function goTo(time) {
  setClock(time);
  const dateOf = async (node) => Date.parse((await fetch(`http://127.0.0.1:${dataPort + node}/`)).headers.get('Date'));
  const running = NODES.filter((node) => !nodes[node].killed);
  await until(`the clocks are at ${time}`, async () => (await Promise.all(running.map(dateOf))).every((date) => date >= Date.parse(`${YEAR}-${time}Z`)));
}

async function timed(what, task) {
  const start = performance.now();
  const result = await task();
  console.log(`${what}: ${((performance.now() - start) / 1000).toFixed(1)} s`);
  return result;
}

const agent = new Agent({ keepAlive: true });
const statuses = {};
/** The number of responses with 503, by the phase of the test and the problem. */
const unavailable = {};
let phase = 'before the upgrades';
const send = (node, number, path) => new Promise((done) => {
  get({ agent, host: '127.0.0.1', port: dataPort + node, path, headers: { 'X-Api-Key': token + number } }, (response) => {
    let body = '';
    response.on('data', (part) => (body += part)).on('close', () => {
      if (response.statusCode === 503) {
        const cause = `${phase}: ${/"title":\s*"([^"]*)"/.exec(body)?.[1] ?? body}`;
        unavailable[cause] = (unavailable[cause] ?? 0) + 1;
      }
      done(response.statusCode);
    });
  }).on('error', () => done('cut'));
}).then((status) => (statuses[status] = (statuses[status] ?? 0) + 1));

/** Most customers call once. Some never do, and some also call routes that are heavy, closed to them, or in no plan. */
async function load(nodeOf, onStart = () => {}) {
  const numbers = ALL.values();
  await Promise.all(Array.from({ length: PARALLEL }, async () => {
    for (const number of numbers) {
      onStart(number);
      for (const path of number % 17 === 0 ? [] : number % 25 === 0 ? ['/orders', '/reports', '/reports', '/account'] : ['/orders']) await send(nodeOf(number), number, path);
    }
  }));
}

const importRows = (header, rows) => command('consumer', 'import', file('customers.csv', [header, ...rows, ''].join('\n')));

/** The closed bill, and its lines whose units differ from the backend's. */
async function close(month, time) {
  await goTo(time);
  await timed(`Closing ${month}`, () => until('the month is closed', async () => (await cli('get', 'bills')).some((bill) => bill.month === month)));
  const bill = await timed('Reading it as JSON', () => cli('bill', month));
  const billed = new Map(bill.lines.map((line) => [`${line.consumer} ${line.plan}`, line.units]));
  const rows = [...new Set([...counted.keys(), ...billed.keys()])].map((row) => ({ row, counted: counted.get(row) ?? 0, billed: billed.get(row) ?? 0 }));
  const sum = (field) => rows.reduce((total, row) => total + row[field], 0);
  const wrong = rows.filter((row) => row.counted !== row.billed);
  console.log(`${month}: the backend has ${sum('counted')} units and the bill ${sum('billed')}; ${rows.length - wrong.length} of ${rows.length} lines are equal. Total: ${bill.total}`);
  counted = new Map();
  return { bill, wrong };
}

function hasRightAmount({ consumer, email, externalId, plan, days, units, amount }) {
  const number = Number(consumer.slice(1));
  const { fee, included, unit } = PRICES[plan];
  return email === `${consumer}@example.com` && externalId === `cus_${number}` && days === (plan === 'business' ? 10 : upgrades(number) ? 20 : 30)
    && amount === ((fee * days + unit * Math.max(0, units - included * days)) / 100).toFixed(2);
}

const anyNode = () => Math.floor(Math.random() * NODES.length);
await timed('Import', () => importRows('name,plan,external-id,metadata.email,api-key', ALL.map((number) => `c${number},basic,cus_${number},c${number}@example.com,${token}${number}`)));
await load(anyNode);
await goTo('04-21T12:00');
phase = 'during the upgrades';
await Promise.all([load(anyNode), importRows('name,plan', ALL.filter(upgrades).map((number) => `c${number},business`))]);
const preview = await timed('Reading the open month as CSV', () => command('bill', '-o', 'csv'));
const april = await close(`${YEAR}-04`, '05-01T00:02');
const faults = [...april.wrong, ...april.bill.lines.filter((line) => !hasRightAmount(line))];
if (april.bill.lines.length !== customers + ALL.filter(upgrades).length) faults.push('the number of lines');

const home = (number) => number % NODES.length;
phase = 'in the month of the crash';
await load((number) => (nodes[home(number)].killed ? 0 : home(number)), (number) => number === Math.floor(customers / 2) && nodes[KILLED].kill('SIGKILL'));
await until('the others have a leader', async () => Boolean(await cli('get', 'bills')));
const may = await close(`${YEAR}-05`, '06-01T00:11');
faults.push(...may.wrong.filter((line) => home(parseInt(line.row.slice(1), 10)) !== KILLED || line.billed > line.counted));
if (![...may.bill.missing, ...may.bill.crashes.map(({ node }) => node)].includes(`node-${KILLED}`)) faults.push('the killed node is not named');
if (await command('bill', `${YEAR}-04`, '-o', 'csv') !== preview) faults.push('the closed month differs from its last preview');
faults.push(...Object.entries(unavailable).map(([cause, count]) => `${count} requests got 503 ${cause}`));

console.log('Responses:', statuses);
faults.slice(0, 20).forEach((fault) => console.log('Wrong:', fault));
console.log(faults.length ? `FAILED with ${faults.length} faults.` : 'The bills agree with the backend.');
process.exit(faults.length ? 1 : 0);
