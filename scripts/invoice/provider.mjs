// A model server that keeps its own invoice. It shares no code with Weir: it first decides what a request uses and costs, by the rules
// that OpenAI and Anthropic publish, and then describes that in the provider's format. The prices are made up.
import { createServer } from 'node:http';

/** In cents for a million tokens. */
const PRICES = {
  gpt: { input: 250, read: 25, write: 250, output: 1500, audioIn: 4000, audioOut: 8000 },
  claude: { input: 300, read: 30, write: 375, writeHour: 600, output: 1500 },
  advisor: { input: 1500, read: 150, write: 1875, writeHour: 3000, output: 7500 },
  deep: { input: 27, read: 7, output: 110 },
  embed: { input: 2 },
  painter: { input: 500, output: 4000 },
};

/** The same in Weir's configuration. Long contexts begin early, so that the requests stay small. */
export const WEIR_PRICES = {
  gpt: {
    input: 2.5, 'cached-input': 0.25, 'cache-write': 2.5, output: 15, 'audio-input': 40, 'audio-output': 80, factors: { flex: 0.5, priority: 2 },
    'long-context': [{ above: 2720, input: 5, 'cached-input': 0.5, 'cache-write': 5, output: 22.5 }],
  },
  claude: { input: 3, 'cached-input': 0.3, output: 15, factors: { fast: 6, us: 1.1 }, fees: { 'server_tool_use.web_search_requests': 0.01 } },
  advisor: { input: 15, 'cached-input': 1.5, output: 75 },
  deep: { input: 0.27, 'cached-input': 0.07, output: 1.1, 'output-field': 'max_tokens' },
  embed: { input: 0.02, output: 0 },
  painter: { input: 5, output: 40, 'per-image': { '*': 0.25 } },
  voice: { 'per-million-characters': 15 },
  ear: { 'per-minute': 0.006 },
  guard: { 'per-request': 0 },
};

/** Whole numbers from 0 to below a bound, in a fixed order. */
export function numbers(seed) {
  return (bound) => {
    seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
    return Math.floor((seed / 2 ** 32) * bound);
  };
}

/** The invoice counts in whole parts of a millionth, so that nothing is rounded. */
export const PARTS = 10_000;
const cost = (model, tokens, percent = () => 100) => Object.entries(tokens).reduce((sum, [kind, count]) => sum + count * PRICES[model][kind] * percent(kind), 0);

function openAi(body, size, random) {
  const model = body.model.replace(/-\d{4}-\d\d-\d\d$/, '');
  const all = 1 + Math.floor(size / 4);
  const read = random(all);
  const write = model === 'gpt' && body.input ? random(all - read) : 0;
  const audioIn = body.audio ? random(all - read) : 0;
  const produced = 1 + random(body.max_output_tokens ?? body.max_tokens ?? Math.min(500, body.max_completion_tokens));
  const audioOut = body.audio ? random(produced) : 0;
  const tier = model === 'gpt' ? body.service_tier ?? ['default', 'priority'][random(2)] : undefined;
  const isLong = model === 'gpt' && all > 2720;
  const percent = (kind) => ({ flex: 50, priority: 200 }[tier] ?? 100) * (!isLong || kind.startsWith('audio') ? 1 : kind === 'output' ? 1.5 : 2);
  const tokens = Object.entries({ input: all - read - write - audioIn, read, write, audioIn, output: produced - audioOut, audioOut });
  const lines = { [body.model]: cost(model, Object.fromEntries(tokens.filter(([, count]) => count)), percent) };
  const head = { id: 'r', model: body.model, service_tier: tier };
  if (body.input) {
    const usage = { input_tokens: all, input_tokens_details: { cached_tokens: read, cache_write_tokens: write }, output_tokens: produced, output_tokens_details: { reasoning_tokens: random(produced) }, total_tokens: all + produced };
    const response = { ...head, object: 'response', error: null, output: [], usage };
    const events = [{ type: 'response.created', response: { ...response, service_tier: 'auto', usage: null } }, { type: 'response.output_text.delta', delta: 'a' }, { type: 'response.completed', response }];
    return { lines, json: response, events };
  }
  const details = model === 'deep'
    ? { prompt_cache_hit_tokens: read, prompt_cache_miss_tokens: all - read }
    : { prompt_tokens_details: { cached_tokens: read, audio_tokens: audioIn }, completion_tokens_details: { audio_tokens: audioOut } };
  const usage = { prompt_tokens: all, completion_tokens: produced, total_tokens: all + produced, ...details };
  const chunks = [{ role: 'assistant', content: '' }, { content: 'a' }].map((delta) => ({ ...head, choices: [{ index: 0, delta }] }));
  const events = body.stream_options?.include_usage ? [...chunks, { ...head, choices: [], usage }] : chunks;
  return { lines, json: { ...head, choices: [{ message: { content: 'a' } }], usage }, events };
}

function anthropic(body, size, random) {
  const percent = () => (body.speed === 'fast' ? 6 : 1) * (body.inference_geo === 'us' ? 110 : 100);
  const lines = {};
  const run = (type, model) => {
    const part = () => random(size / 16);
    const tokens = { input: 1 + part(), read: part(), write: part(), writeHour: part(), output: 1 + random(body.max_tokens) };
    lines[model] = (lines[model] ?? 0) + cost(model, tokens, percent);
    return {
      type, model, input_tokens: tokens.input, output_tokens: tokens.output, cache_read_input_tokens: tokens.read,
      cache_creation_input_tokens: tokens.write + tokens.writeHour,
      cache_creation: { ephemeral_5m_input_tokens: tokens.write, ephemeral_1h_input_tokens: tokens.writeHour },
    };
  };
  const { type, model, ...own } = run('message', 'claude');
  const tool = body.tools?.[0].name;
  const others = [body.context_management && { ...run('compaction', 'claude'), model: undefined }, tool === 'advisor' && run('advisor_message', 'advisor')].filter(Boolean);
  const searches = tool === 'web_search' ? 1 + random(3) : 0;
  lines.claude += searches * 10_000 * PARTS;
  const end = { output_tokens: own.output_tokens, iterations: others.length ? [...others, { type, model, ...own }] : null, server_tool_use: { web_search_requests: searches, web_fetch_requests: searches } };
  const start = { ...own, output_tokens: 1, service_tier: 'standard', speed: body.speed ?? 'standard', inference_geo: body.inference_geo ?? 'global' };
  const message = { id: 'm', type: 'message', role: 'assistant', model, content: [] };
  const events = [
    { type: 'message_start', message: { ...message, usage: start } },
    { type: 'content_block_start', index: 0, content_block: { type: 'text', text: 'a' } },
    { type: 'message_delta', delta: { stop_reason: 'end_turn' }, usage: end },
    { type: 'message_stop' },
  ];
  return { lines, json: { ...message, usage: { ...start, ...end } }, events };
}

function serve(path, bytes, random) {
  if (path.endsWith('/transcriptions')) {
    const seconds = Math.ceil(bytes.length / 4000);
    return { lines: { ear: seconds * 100 * PARTS }, json: { text: 'a', usage: { type: 'duration', seconds } } };
  }
  const body = JSON.parse(bytes);
  const input = 1 + Math.floor(bytes.length / 4);
  if (path.endsWith('/speech')) return { lines: { voice: [...body.input].length * 15 * PARTS }, json: 'audio' };
  if (path.endsWith('/moderations')) return { lines: { guard: 0 }, json: { results: [] } };
  if (path.endsWith('/embeddings')) return { lines: { embed: cost('embed', { input }) }, json: { data: [], usage: { prompt_tokens: input, total_tokens: input } } };
  if (path.endsWith('/generations')) {
    const output = 272 + random(4000);
    return { lines: { painter: cost('painter', { input, output }) }, json: { data: [{ b64_json: 'A'.repeat(300_000) }], usage: { input_tokens: input, output_tokens: output } } };
  }
  return { ...(path.endsWith('/messages') ? anthropic : openAi)(body, bytes.length, random), streams: body.stream };
}

function stream(response, events) {
  response.writeHead(200, { 'Content-Type': 'text/event-stream' });
  events.forEach((event) => response.write(`${event.type ? `event: ${event.type}\n` : ''}data: ${JSON.stringify(event)}\n\n`));
  response.end();
}

/** `bill(id, lines)` gets the cost of each request by model. Below /flaky, a third of the requests fail, and cost nothing. */
export function startProvider(bill) {
  const server = createServer(async (request, response) => {
    const bytes = Buffer.concat(await request.toArray().catch(() => []));
    if (!request.complete) return;
    const id = Number(request.headers['x-test-id']);
    const random = numbers(id * 2654435761);
    const { lines, json, events, streams } = serve(request.url.split('?')[0], bytes, random);
    const send = (status, body) => response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
    const failure = request.url.startsWith('/flaky') ? random(9) : -1;
    const error = (type, message) => ({ type: 'error', error: { type, message } });
    if (failure === 0) return send(402, error('billing_error', 'no credit'));
    if (failure === 1) return send(400, error('invalid_request_error', 'Your credit balance is too low to access the API.'));
    if (failure === 2) return streams ? stream(response, [events[0], error('overloaded_error', 'Overloaded')]) : send(529, error('overloaded_error', 'Overloaded'));
    bill(id, lines);
    setTimeout(() => (streams ? stream(response, events) : send(200, json)), random(30));
  });
  server.keepAliveTimeout = 0;
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)));
}
