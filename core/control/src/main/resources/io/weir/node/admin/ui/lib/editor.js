// The text editor. CodeMirror 5 needs neither a bundler nor inline styles; it defines a global.
import '../vendor/codemirror.js';
import '../vendor/codemirror-hint.js';
import '../vendor/codemirror-yaml.js';
import { html, useLayoutEffect, useRef } from '../vendor/preact.js';
import { completions } from './completion.js';

const element = (name, properties) => Object.assign(document.createElement(name), properties);

function hints(editor, schema) {
  const to = editor.getCursor();
  const [, quote, word] = editor.getLine(to.line).slice(0, to.ch).match(/("?)([\w-]*)$/);
  const from = { line: to.line, ch: to.ch - word.length };
  const list = completions(schema, editor.getRange({ line: 0, ch: 0 }, from, '\n'), word).map(({ name, description }) => ({
    text: `${name}${quote}: `,
    render: (item) => item.append(name, element('small', { textContent: description })),
  }));
  return { list, from, to };
}

/** Starts with `text`. `mistakes` are shown below their lines. */
export function Editor({ text, schema, mistakes, readOnly, onChange }) {
  const box = useRef();
  const editor = useRef();
  useLayoutEffect(() => {
    const lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
    editor.current = window.CodeMirror(box.current, {
      value: text, mode: 'yaml', theme: 'weir', lineNumbers: true, lineWrapping: true, readOnly, screenReaderLabel: 'Text of the configuration',
      // Tab leaves the editor, as on the rest of the page.
      extraKeys: { Tab: false, 'Shift-Tab': false, 'Ctrl-Space': 'autocomplete' },
      hintOptions: { hint: (self) => hints(self, schema), completeSingle: false },
    });
    editor.current.getScrollerElement().tabIndex = 0;
    editor.current.on('changes', (self) => onChange(self.getValue(lineEnd)));
    editor.current.on('inputRead', (self, change) => /^[a-z]+$/.test(change.text.at(-1)) && self.showHint());
    return () => editor.current.closeHint();
  }, []);
  useLayoutEffect(() => {
    const line = (mistake) => Math.max(0, Math.min(mistake.line - 1, editor.current.lastLine()));
    const widgets = mistakes.map((mistake) => editor.current.addLineWidget(line(mistake), element('p', { className: 'mistake critical', textContent: mistake.text })));
    if (mistakes.length) editor.current.scrollIntoView({ line: line(mistakes[0]), ch: 0 }, 120);
    return () => widgets.forEach((widget) => widget.clear());
  }, [mistakes]);
  return html`<div ref=${box} />`;
}
