import { StyleModule } from 'style-mod';

export { autocompletion } from '@codemirror/autocomplete';
export { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
export { yaml } from '@codemirror/lang-yaml';
export { syntaxHighlighting } from '@codemirror/language';
export { EditorState, StateEffect, StateField } from '@codemirror/state';
export { Decoration, EditorView, WidgetType, keymap, lineNumbers } from '@codemirror/view';
export { classHighlighter } from '@lezer/highlight';

// CodeMirror would write a style element, which the content security policy forbids. In a layer, its rules yield to those of app.css.
const sheet = new CSSStyleSheet();
document.adoptedStyleSheets.push(sheet);
StyleModule.mount = (root, modules) => sheet.replaceSync(`@layer { ${[modules].flat().map((module) => module.getRules()).join('\n')} }`);
