// Starts Scalar in the frame of reference.js.
const MAX_UNGROUPED = 12;
const MAX_EXPANDED = 5000;
const loading = document.querySelector('#loading');

/** Scalar has no setting for cookies. Without this, an API on the portal's host would get the session. */
function sendWithoutCookies(onBlocked) {
  const send = fetch;
  window.fetch = (resource, options) => {
    const request = new Request(resource, { ...options, credentials: 'omit', cache: 'no-store', referrerPolicy: 'strict-origin' });
    return send(request).catch((error) => {
      const { origin } = new URL(request.url);
      if (error instanceof TypeError && origin !== location.origin) onBlocked(request.method, origin);
      throw error;
    });
  };
}

/** The address of the outer page names the section, so that it can be shared. */
function reportSections(onSection) {
  const replace = history.replaceState.bind(history);
  history.replaceState = (...change) => {
    replace(...change);
    onSection(location.hash);
  };
  history.pushState = history.replaceState;
}

/** Many operations without tags are grouped by the first segment in which their paths differ. */
function group({ paths }) {
  const untagged = Object.entries(paths).flatMap(([path, item]) => Object.values(item)
    .filter((operation) => !operation.tags?.length)
    .map((operation) => ({ operation, segments: path.split('/').filter((segment) => /^(?!v\d+$)[^{]/.test(segment)) })));
  if (untagged.length <= MAX_UNGROUPED) return;
  const [{ segments: first }] = untagged;
  let at = 0;
  while (at < first.length && untagged.every(({ segments }) => segments[at] === first[at])) at++;
  untagged.forEach(({ operation, segments }) => { operation.tags = [segments[at] ?? segments.at(-1) ?? '/']; });
}

/**
 * For an example, Scalar follows every path through the references, which never ends if many schemas refer to each other. So a property
 * only names a schema that would expand to too much. Returns whether there are such schemas.
 */
function shorten(description) {
  const base = description.openapi ? '#/components/schemas/' : '#/definitions/';
  const schemas = new Map(Object.entries(description.components?.schemas ?? description.definitions ?? {}).map(([name, schema]) => [base + name, schema]));
  const isNode = (value) => value !== null && typeof value === 'object';
  const isLarge = (schema) => {
    const path = new Set();
    let count = 0;
    const exceeds = (node) => {
      if (!isNode(node) || path.has(node)) return false;
      path.add(node);
      const result = ++count > MAX_EXPANDED || exceeds(schemas.get(node.$ref)) || Object.values(node).some(exceeds);
      path.delete(node);
      return result;
    };
    return exceeds(schema);
  };
  const large = new Set([...schemas.keys()].filter((reference) => isLarge(schemas.get(reference))));
  const cut = (node, inProperty) => Object.entries(node).filter(([, child]) => isNode(child)).forEach(([field, child]) => {
    if (inProperty && large.has(child.$ref)) {
      const title = child.$ref.slice(base.length);
      node[field] = { type: schemas.get(child.$ref).type ?? 'object', title, description: `See \`${title}\` under Models.` };
    } else {
      cut(child, inProperty || field === 'properties' || field.startsWith('x-'));
    }
  });
  large.forEach((reference) => cut(schemas.get(reference), false));
  return large.size > 0;
}

/** Makes Scalar ask for the key at the top of the page, and for a bearer key without its prefix. Returns the values to fill in. */
function authentication(description, key) {
  const schemes = description.components?.securitySchemes ?? description.securityDefinitions;
  description.security = Object.keys(schemes).map((name) => ({ [name]: [] }));
  const values = {};
  for (const [name, { name: header, 'x-prefix': prefix = '' }] of Object.entries(schemes)) {
    const bearer = description.openapi && /^authorization: bearer $/i.test(`${header}: ${prefix}`);
    if (bearer) schemes[name] = { type: 'http', scheme: 'bearer' };
    values[name] = bearer ? { token: key } : { value: prefix + key };
  }
  return { securitySchemes: values };
}

async function start({ description, key, onSection, onBlocked }) {
  // Scalar rejects the objects of another window.
  const content = structuredClone(await description);
  sendWithoutCookies(onBlocked);
  reportSections(onSection);
  group(content);
  const shortened = shorten(content);
  Scalar.createApiReference('#reference', {
    content,
    authentication: authentication(content, key),
    persistAuth: false,
    proxyUrl: '',
    telemetry: false,
    withDefaultFonts: false,
    agent: { disabled: true },
    showDeveloperTools: 'never',
    hideModels: !shortened,
    hideClientButton: true,
    hideDarkModeToggle: true,
    documentDownloadType: 'none',
    onLoaded: () => loading.remove(),
  });
}

if (frameElement?.portal) {
  start(frameElement.portal).catch((error) => { loading.textContent = error.message; });
} else {
  // A link that was copied within the frame.
  const [plan, , index] = location.pathname.split('/').slice(-4);
  location.replace(new URL(`./#api/${plan}/${index}/${location.hash.slice(1)}`, import.meta.url));
}
