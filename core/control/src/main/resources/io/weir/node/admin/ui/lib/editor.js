// The text editor.
import {
  Decoration, EditorState, EditorView, StateEffect, StateField, WidgetType,
  autocompletion, classHighlighter, defaultKeymap, history, historyKeymap, keymap, lineNumbers, syntaxHighlighting, yaml,
} from '../vendor/codemirror.js';
import { html, useLayoutEffect, useRef } from '../vendor/preact.js';
import { completions } from './completion.js';

function hints(context, schema) {
  const [, quote, word] = context.matchBefore(/"?[\w-]*/).text.match(/("?)(.*)/);
  if (!context.explicit && !/[a-z]$/.test(word)) return null;
  const from = context.pos - word.length;
  const options = completions(schema, context.state.sliceDoc(0, from), word)
    .map(({ name, description }) => ({ label: name, detail: description, apply: `${name}${quote}: ` }));
  return { from, options, filter: false };
}

class Mistake extends WidgetType {
  constructor(text) {
    super();
    this.text = text;
  }

  toDOM() {
    return Object.assign(document.createElement('p'), { className: 'mistake critical', textContent: this.text });
  }
}

const showMistakes = StateEffect.define();
const shownMistakes = StateField.define({
  create: () => Decoration.none,
  update: (shown, change) => change.effects.find((effect) => effect.is(showMistakes))?.value ?? shown.map(change.changes),
  provide: (field) => EditorView.decorations.from(field),
});

/** Starts with `text`. `mistakes` are shown below their lines. Tab leaves the editor, as on the rest of the page. */
export function Editor({ text, schema, mistakes, readOnly, onChange }) {
  const box = useRef();
  const editor = useRef();
  useLayoutEffect(() => {
    const lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
    editor.current = new EditorView({
      parent: box.current,
      doc: text,
      extensions: [
        lineNumbers(), history(), keymap.of([...defaultKeymap, ...historyKeymap]), yaml(), syntaxHighlighting(classHighlighter), shownMistakes,
        autocompletion({ override: [(context) => hints(context, schema)], icons: false }),
        EditorState.readOnly.of(Boolean(readOnly)),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ 'aria-label': 'Text of the configuration', tabindex: 0 }),
        EditorView.updateListener.of(({ docChanged, state: { doc } }) => docChanged && onChange(doc.sliceString(0, doc.length, lineEnd))),
      ],
    });
    return () => editor.current.destroy();
  }, []);
  useLayoutEffect(() => {
    const { doc } = editor.current.state;
    const end = (mistake) => doc.line(Math.max(1, Math.min(mistake.line, doc.lines))).to;
    const widgets = mistakes.map((mistake) => Decoration.widget({ widget: new Mistake(mistake.text), block: true, side: 1 }).range(end(mistake)));
    const scroll = mistakes.slice(0, 1).map((first) => EditorView.scrollIntoView(end(first), { yMargin: 120 }));
    editor.current.dispatch({ effects: [showMistakes.of(Decoration.set(widgets, true)), ...scroll] });
  }, [mistakes]);
  return html`<div ref=${box} />`;
}
