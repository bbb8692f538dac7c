/** CodeMirror bound to Yjs text. Uses a shadow root because the CSP forbids style elements. */
import { standardKeymap } from '@codemirror/commands'
import { type ChangeSpec, EditorState, type Extension, Prec, RangeSetBuilder } from '@codemirror/state'
import {
  Decoration,
  type DecorationSet,
  drawSelection,
  EditorView,
  keymap,
  placeholder,
  ViewPlugin,
  type ViewUpdate,
} from '@codemirror/view'
import { yCollab, ySyncAnnotation, yUndoManagerKeymap } from 'y-codemirror.next'
import * as Y from 'yjs'
import { toBase64url } from '../../base64url.ts'
import type { Caret } from './live-text.ts'
import { remoteCursors } from './remote-cursors.ts'
import { theme } from './theme.ts'

/** The node's text limit, in characters. */
export const maxTextLength = 100_000

export interface TextViewDeps {
  readonly parent: HTMLElement
  readonly text: Y.Text
  readonly undo: Y.UndoManager
  readonly label: string
  onSave(): void
  onCancel(): void
  /** Called with the caret position, or null on blur. */
  onCaret?(caret: Caret): void
}

export function createTextView({ parent, text, undo, label, onSave, onCancel, onCaret }: TextViewDeps): EditorView {
  const root = parent.shadowRoot ?? parent.attachShadow({ mode: 'open' })
  const act = (run: () => void) => () => {
    run()
    return true
  }
  return new EditorView({
    parent: root,
    root,
    state: EditorState.create({
      doc: text.toString(),
      // Put the caret before any trailing blank lines.
      selection: { anchor: text.toString().trimEnd().length },
      extensions: [
        Prec.high(
          keymap.of([
            { key: 'Mod-Enter', run: act(onSave) },
            { key: 'Ctrl-Enter', run: act(onSave) },
            { key: 'Escape', run: act(onCancel), stopPropagation: true },
          ]),
        ),
        yCollab(text, null, { undoManager: undo }),
        keymap.of([...yUndoManagerKeymap, ...standardKeymap]),
        drawSelection(),
        EditorView.lineWrapping,
        EditorView.perLineTextDirection.of(true),
        directions,
        remoteCursors,
        limit,
        carriageReturns,
        placeholder(label),
        EditorView.contentAttributes.of({
          'aria-label': label,
          spellcheck: 'true',
          autocorrect: 'on',
          autocapitalize: 'sentences',
        }),
        theme,
        onCaret ? caretListener(text, onCaret) : [],
      ],
    }),
  })
}

/** Enforces the length limit on local edits only. */
const limit: Extension = EditorState.changeFilter.of(
  (transaction) => transaction.annotation(ySyncAnnotation) !== undefined || transaction.newDoc.length <= maxTextLength,
)

/** CodeMirror counts CRLF as one character by default, but its positions must match those of the Yjs text. */
const carriageReturns: Extension = [
  EditorState.lineSeparator.of('\n'),
  EditorView.clipboardInputFilter.of((text) => text.replace(/\r\n?/g, '\n')),
  // An edit at the end of a line would leave its CR in the middle of the text.
  EditorState.transactionFilter.of((transaction) => {
    if (transaction.annotation(ySyncAnnotation) !== undefined) return transaction
    const changes: ChangeSpec[] = []
    transaction.changes.iterChangedRanges((_from, _to, at) => {
      if (at > 0 && transaction.newDoc.sliceString(at - 1, at) === '\r') changes.push({ from: at - 1, to: at })
    })
    return changes.length > 0 ? [transaction, { changes, sequential: true }] : transaction
  }),
]

/** Sets text direction per line. */
const line = Decoration.line({ attributes: { dir: 'auto' } })
const directions = ViewPlugin.fromClass(
  class {
    lines: DecorationSet
    constructor(view: EditorView) {
      this.lines = linesOf(view)
    }
    update(update: ViewUpdate): void {
      if (update.docChanged || update.viewportChanged) this.lines = linesOf(update.view)
    }
  },
  { decorations: ({ lines }) => lines },
)
function linesOf({ visibleRanges, state: { doc } }: EditorView): DecorationSet {
  const builder = new RangeSetBuilder<Decoration>()
  for (const { from, to } of visibleRanges)
    for (let at = from; at <= to;) {
      const { from: start, to: end } = doc.lineAt(at)
      builder.add(start, start, line)
      at = end + 1
    }
  return builder.finish()
}

function caretListener(text: Y.Text, onCaret: (caret: Caret) => void): Extension {
  let last = ''
  const place = (index: number): string =>
    toBase64url(Y.encodeRelativePosition(Y.createRelativePositionFromTypeIndex(text, index)))
  return EditorView.updateListener.of((update) => {
    if (!update.selectionSet && !update.focusChanged && !update.docChanged) return
    const { anchor, head } = update.state.selection.main
    const caret = update.view.hasFocus ? { anchor: place(anchor), head: place(head) } : null
    const serialized = JSON.stringify(caret)
    if (serialized === last) return
    last = serialized
    onCaret(caret)
  })
}
