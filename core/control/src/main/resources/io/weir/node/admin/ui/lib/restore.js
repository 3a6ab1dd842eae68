// The steps of a restore, as weir restore takes them. `packed` is the content of a backup file.
import { send } from './api.js';
import { linesOf } from './backup-file.js';
import { plural } from './format.js';

const BATCH_LINES = 500;
const BATCH_CHARACTERS = 2 << 20;
const MAX_NAMES = 100;

/** Each line is an object with one field. */
const is = (kind, line) => line.startsWith(`{"${kind}":`);
const post = (target, lines, query) => send('POST', target, { query, showsWarnings: true, body: lines.join('\n'), headers: { 'Content-Type': 'application/x-ndjson' } });

/** { head, state }: the description of a backup, and its lines other than files, rows and usage. */
export async function outline(packed) {
  const state = [];
  let last;
  for await (last of linesOf(packed)) if (!['file', 'rows', 'usage'].some((kind) => is(kind, last))) state.push(last);
  const head = state.find((line) => is('head', line));
  if (!head || last !== '{"end":true}') throw new Error('The backup is not complete.');
  return { head: JSON.parse(head).head, state };
}

/** Sends the lines of one kind in batches, and returns the responses. */
async function upload(packed, kind, query) {
  const results = [];
  const batch = [];
  let characters = 0;
  const flush = async () => {
    if (batch.length) results.push(await post(`restore/${kind}`, batch.splice(0), query));
    characters = 0;
  };
  for await (const line of linesOf(packed)) {
    if (!is(kind, line)) continue;
    batch.push(line);
    characters += line.length;
    if (batch.length >= BATCH_LINES || characters >= BATCH_CHARACTERS) await flush();
  }
  await flush();
  return results;
}

/** Even a dry run needs the bundled files, because the nodes try the configuration. The pieces of each follow one another. */
async function uploadFiles(packed) {
  const pieces = [];
  for await (const line of linesOf(packed)) {
    if (!is('file', line)) continue;
    const { sha256, size, bytes } = JSON.parse(line).file;
    pieces.push(Uint8Array.from(atob(bytes), (character) => character.charCodeAt(0)));
    if (pieces.reduce((sum, piece) => sum + piece.length, 0) >= size) await send('PUT', `files/${sha256}`, { body: new Blob(pieces.splice(0)) });
  }
}

function describeRows(results) {
  const sum = (field) => results.reduce((total, result) => total + result[field], 0);
  const phrase = (field, verb, noun, rest = '') => sum(field) > 0 && `${verb} ${plural(sum(field), noun)}${rest}`;
  const names = results.flatMap(({ regaining }) => regaining).slice(0, MAX_NAMES);
  return [
    phrase('consumersDeleted', 'delete', 'stored consumer'),
    phrase('consumersChanged', 'return', 'stored consumer', ' to earlier keys and fields'),
    phrase('consumersAdded', 'add', 'stored consumer'),
    phrase('consumersRegaining', 'give', 'stored consumer', ` earlier credentials or attributes back: ${names.join(', ')}${sum('consumersRegaining') > names.length ? ', …' : ''}`),
    phrase('consumersWithheld', 'leave', 'stored consumer', ` without the access that was withdrawn since the backup: ${results.flatMap(({ withheld }) => withheld).slice(0, MAX_NAMES).join(', ')}`),
    phrase('countsLowered', 'set back', 'quota count', `, by ${plural(sum('requestsLowered'), 'request')} in all`),
    phrase('countsRaised', 'raise', 'quota count'),
  ].filter(Boolean);
}

/** Changes nothing. The result is the argument of `restore`. */
export async function preview(packed) {
  const { head, state } = await outline(packed);
  await uploadFiles(packed);
  const report = await post('restore', state, { 'dry-run': true });
  return { packed, head, state, report, undone: [...report.undone, ...describeRows(await upload(packed, 'rows', { 'dry-run': true }))] };
}

export async function restore({ packed, state, report }, accept) {
  const result = await post('restore', state, { plan: report.plan, accept });
  const keepOpen = (event) => event.preventDefault();
  addEventListener('beforeunload', keepOpen);
  try {
    await upload(packed, 'rows');
    await upload(packed, 'usage');
  } catch (error) {
    throw new Error(`Stored consumers, quotas or usage are not fully restored; repeat the restore. ${error.message}`);
  } finally {
    removeEventListener('beforeunload', keepOpen);
  }
  return result;
}
