import { type RefObject, useEffect, useImperativeHandle, useRef, useState } from 'react'
import * as Y from 'yjs'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { NoteId } from '../../../node-core/contract/ids.ts'
import { textName } from '../../../node-core/text/yjs-update.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useToast } from '../overlays/toasts.tsx'
import { type LiveState, type LiveText, openLiveText } from './live-text.ts'
import { resolveCursors, setRemoteCursors } from './remote-cursors.ts'
import css from './text-editor.module.css'
import { createTextView } from './view.ts'

/** The editor's imperative handle. */
export interface TextHandle {
  text(): string
  focus(): void
  /** Whether edits sync live and `save` persists them. */
  isLive(): boolean
  save(): Promise<void>
  /** Undoes all local edits, keeping remote ones. */
  takeBack(): void
}
export interface TextEditorProps {
  readonly handle: RefObject<TextHandle | null>
  /** The existing note. Omit for a new one. */
  readonly note?: { readonly id: NoteId; readonly text: string }
  /** Draft text of a new note. */
  readonly initialText?: string
  readonly label: string
  /** Called on each edit of a new note. */
  onText?(text: string): void
  onSave(): void
  onCancel(): void
  /** The note was deleted meanwhile. */
  onGone(): void
}

/** A collaborative editor that falls back to local editing if the note cannot be opened live. */
export default function TextEditor({ handle, note, initialText = '', label, onText, onSave, onCancel, onGone }: TextEditorProps) {
  const text = useText()
  const client = useClient()
  const toast = useToast()
  const host = useRef<HTMLDivElement>(null)
  const [source, setSource] = useState<{ text: Y.Text; live?: LiveText }>()
  const [state, setState] = useState<LiveState>()
  // The editor has closed, so use a toast to warn that edits exist only in this tab.
  const onWaits = () => toast({ words: text('reader.note.unsent') })
  const latest = useRef({ onText, onSave, onCancel, onGone, onWaits })
  useEffect(() => {
    latest.current = { onText, onSave, onCancel, onGone, onWaits }
  })

  const id = note?.id
  const begin = useRef(note?.text ?? initialText)
  useEffect(() => {
    let closed = false
    let live: LiveText | undefined
    const alone = () => {
      const own = new Y.Doc().getText(textName)
      own.insert(0, begin.current)
      own.observe(() => latest.current.onText?.(own.toString()))
      setSource({ text: own })
    }
    if (id === undefined) alone()
    else
      openLiveText(client, id, window).then(
        (opened) => {
          live = opened
          if (closed) return void opened.close()
          opened.subscribe(() => setState(opened.state))
          setState(opened.state)
          setSource({ text: opened.text, live: opened })
        },
        (error: unknown) => {
          if (closed) return
          if (isVivimError(error, 'not-found')) latest.current.onGone()
          else alone()
        },
      )
    return () => {
      closed = true
      void live?.close(() => latest.current.onWaits())
    }
  }, [client, id])

  // A stored draft that is read late comes before what was typed meanwhile.
  useEffect(() => {
    const typed = source?.text.toString() ?? ''
    if (initialText.length > typed.length && initialText.endsWith(typed))
      source?.text.insert(0, initialText.slice(0, initialText.length - typed.length))
  }, [source, initialText])

  const undo = useRef<Y.UndoManager>(null)
  const view = useRef<ReturnType<typeof createTextView>>(null)
  useEffect(() => {
    if (!source || !host.current) return
    const { live } = source
    const manager = new Y.UndoManager(source.text, { trackedOrigins: new Set() })
    const made = createTextView({
      parent: host.current,
      text: source.text,
      undo: manager,
      label,
      onSave: () => latest.current.onSave(),
      onCancel: () => latest.current.onCancel(),
      ...(live ? { onCaret: (caret) => live.point(caret) } : {}),
    })
    undo.current = manager
    view.current = made
    made.focus()
    host.current.scrollIntoView({ block: 'nearest' })
    return () => {
      view.current = null
      made.destroy()
      manager.destroy()
    }
  }, [source, label])

  const unnamed = text('reader.note.device')
  useEffect(() => {
    if (!source || !state) return
    view.current?.dispatch({ effects: setRemoteCursors.of(resolveCursors(state.others, source.text, unnamed)) })
    if (state.link === 'gone') latest.current.onGone()
  }, [source, state, unnamed])

  useImperativeHandle(
    handle,
    () => ({
      focus() {
        if (!view.current) return
        const { node, offset } = view.current.domAtPos(view.current.state.selection.main.head)
        view.current.focus()
        // Focusing alone can leave the caret at the start of the text.
        getSelection()?.collapse(node, offset)
      },
      text: () => source?.text.toString() ?? begin.current,
      isLive: () => source?.live !== undefined,
      save: () => source?.live?.save() ?? Promise.resolve(),
      takeBack() {
        while (undo.current?.canUndo()) undo.current.undo()
      },
    }),
    [source],
  )
  const names = [...new Set(state?.others.map(({ name }) => name ?? unnamed))]
  return (
    <>
      <div ref={host} className={css.text} data-waiting={source ? undefined : ''}>
        {!source && <p dir="auto">{note?.text}</p>}
      </div>
      <p className={css.said} role="status">
        {state?.link === 'away' && text('reader.note.away')}
        {state?.link === 'open' && names.length > 0 && text('reader.note.others', { names: names.join(', ') })}
      </p>
    </>
  )
}
