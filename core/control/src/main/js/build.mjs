// Writes the libraries of the dashboard and the portal, with their versions and licences. Maven runs it.
// usage: node build.mjs WORK-FOLDER OUTPUT-FOLDER
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

const [work, output] = process.argv.slice(2);
const read = (...path) => readFileSync(join(...path), 'utf8');
const run = (program, ...words) => execFileSync(program, words, { cwd: work, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
const sources = readdirSync(import.meta.dirname);
const listing = join(output, 'packages.txt');

if (parseInt(process.versions.node) < 26) {
  console.error(`Building needs Node.js 26 or newer, and this is ${process.versions.node}.`);
  process.exit(1);
}
if (existsSync(listing) && sources.every((name) => existsSync(join(work, name)) && read(work, name) === read(import.meta.dirname, name))) {
  process.exit(0);
}
rmSync(output, { recursive: true, force: true });
mkdirSync(output, { recursive: true });
cpSync(import.meta.dirname, work, { recursive: true });
run('npm', 'ci', '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund');

const { metafile } = await createRequire(join(work, 'package.json'))('esbuild').build({
  absWorkingDir: work,
  entryPoints: ['preact.js', 'codemirror.js', { in: 'uplot/dist/uPlot.esm.js', out: 'uplot' }, { in: 'uplot/dist/uPlot.min.css', out: 'uplot' }],
  outdir: output,
  bundle: true,
  format: 'esm',
  minify: true,
  metafile: true,
});
const folders = [...new Set(Object.keys(metafile.inputs).flatMap((file) => file.match(/^node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []))].sort();

// Scalar publishes a bundle. As a dependency, it would bring hundreds of packages that the bundle already contains.
const archive = run('npm', 'pack', '--silent', '--prefer-offline', `@scalar/api-reference@${JSON.parse(read(work, 'package.json')).config.scalar}`);
run('tar', 'xzf', archive, 'package/package.json', 'package/LICENSE', 'package/dist/browser/standalone.js');
cpSync(join(work, 'package/dist/browser/standalone.js'), join(output, 'scalar.js'));

const packages = [...folders, 'package'].map((folder) => {
  const { name, version } = JSON.parse(read(work, folder, 'package.json'));
  return { id: `${name}@${version}`, licence: read(work, folder, 'LICENSE') };
});
writeFileSync(join(output, 'licences.txt'), packages.map(({ id, licence }) => `${id}\n\n${licence}\n`).join('\n'));
writeFileSync(listing, packages.map(({ id }) => `${id}\n`).join(''));
