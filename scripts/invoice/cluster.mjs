// Three nodes of the launcher that is the script's first argument. Their files are in the folder `run`.
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { openSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const weir = process.argv[2];
export const NODES = [0, 1, 2];
export const token = randomBytes(24).toString('hex');
export const file = (name, text) => (text && writeFileSync(`run/${name}`, text, { mode: 0o600 }), resolve('run', name));

/** The first of three ports in a row. Each node adds its number to the port of the listener. */
async function freePorts() {
  const listen = (port) => new Promise((done) => {
    const server = createServer().once('error', () => done()).listen(port, '127.0.0.1', () => server.close(() => done(true)));
  });
  const first = 10_000 + 3 * Math.floor(Math.random() * 7000);
  return (await Promise.all(NODES.map((node) => listen(first + node)))).every(Boolean) ? first : freePorts();
}
export const [dataPort, adminPort, clusterPort] = [await freePorts(), await freePorts(), await freePorts()];

export async function until(what, holds) {
  for (let tries = 0; !await holds().catch(() => false); tries++) {
    if (tries === 120) throw new Error(`not within two minutes: ${what}; the logs are in ${resolve('run')}`);
    await sleep(1000);
  }
}

export async function startCluster(configuration, environment = {}) {
  const shared = {
    'node.document': file('weir.json', JSON.stringify(configuration)), 'admin.token-file': file('token', token), 'node.warm-up': 'never',
    'cluster.seeds': NODES.map((seed) => `127.0.0.1:${clusterPort + seed}`).join(),
  };
  const nodes = NODES.map((node) => {
    const settings = Object.entries({
      ...shared, 'node.name': `node-${node}`, 'node.data-dir': file(`node-${node}`), 'node.port-offset': node,
      'admin.port': adminPort + node, 'cluster.port': clusterPort + node,
    }).map(([name, value]) => `--set=weir.${name}=${value}`);
    const log = openSync(file(`node-${node}.log`), 'w');
    return spawn(weir, ['node', ...settings], { stdio: ['ignore', log, log], env: { ...process.env, ...environment } });
  });
  process.on('exit', () => nodes.forEach((node) => node.kill('SIGKILL')));
  await until('all nodes are ready', async () => (await Promise.all(NODES.map((node) => fetch(`http://127.0.0.1:${adminPort + node}/health/ready`)))).every((ready) => ready.ok));
  return nodes;
}

/** The output of a command, also if it exits with 1 because a node is missing. */
export const command = async (...words) => (await promisify(execFile)(weir, words, {
  env: { ...process.env, WEIR_SERVER: `http://127.0.0.1:${adminPort}`, WEIR_TOKEN_FILE: file('token') }, maxBuffer: Infinity,
}).catch((partial) => (partial.code === 1 ? partial : Promise.reject(new Error(partial.stderr))))).stdout;

export const cli = async (...words) => JSON.parse(await command(...words, '-o', 'json'));
