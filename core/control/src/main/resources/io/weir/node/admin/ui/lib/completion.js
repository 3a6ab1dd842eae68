// Finds the fields that the configuration's schema allows at the end of unfinished YAML or JSON.
const TOKEN = /(?<=^|\s)#.*|(?<=^|[\s{,[])(?:"([\w-]+)"\s*:|([\w-]+):(?=\s|$))|(?<=^|[\s{,[:])(?:"(?:[^"\\]|\\.)*"|'[^']*')|[{}[\],]/g;

/** The keys around the end of `text`, and whether a value is being written there. Lists do not appear in the path. */
function position(text) {
  const block = [];
  const flow = [];
  let inValue = false;
  const lines = text.split('\n');
  lines.forEach((line, index) => {
    if (/^\s*(#|$)/.test(line) && index < lines.length - 1) return;
    const indent = line.match(/^(\s|- )*/)[0].length;
    if (!flow.length) {
      while (block.at(-1)?.indent >= indent) block.pop();
      inValue = false;
    }
    for (const [token, quoted, key = quoted] of line.matchAll(TOKEN)) {
      if (key && flow.length) flow.at(-1).key = key;
      else if (key) block.push({ key, indent });
      else if ('{['.includes(token)) flow.push({ list: token === '[' });
      else if ('}]'.includes(token)) flow.pop();
      else if (token === ',' && flow.length) flow.at(-1).key = null;
      inValue = token !== '{' && !(token === ',' && flow.length && !flow.at(-1).list);
    }
  });
  return { path: [...block, ...flow].map((level) => level.key).filter(Boolean), inValue };
}

function mapping(schema, node) {
  if (node?.$ref) return mapping(schema, node.$ref.split('/').slice(1).reduce((parent, name) => parent?.[name], schema));
  return node?.items && !node.properties ? mapping(schema, node.items) : node;
}

/** [{ name, description }] that start with `word`, which follows `text`. */
export function completions(schema, text, word) {
  const { path, inValue } = position(text);
  const node = path.reduce((parent, name) => mapping(schema, parent?.properties?.[name]), schema);
  return Object.entries((!inValue && node?.properties) || {})
    .filter(([name]) => name.startsWith(word))
    .map(([name, { description = '' }]) => ({ name, description }));
}
