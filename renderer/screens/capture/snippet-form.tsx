import { type KeyboardEvent, useEffect, useId, useRef } from 'react'
import { useIntl } from 'react-intl'
import { MAX_SNIPPET_LENGTH, MAX_SNIPPET_TAGS, snippets } from '../../../node-core/contract/api/library/snippets.ts'
import { MAX_TAG_LENGTH } from '../../../node-core/contract/content.ts'
import { type ConversationId, toBase32 } from '../../../node-core/contract/ids.ts'
import { useDraft } from '../../app/drafts-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import { isMac } from '../../app/shell/is-mac.ts'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { Field } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { limitOf } from '../../components/forms/limits.ts'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { useToast } from '../../components/overlays/toasts.tsx'
import { useCapture } from '../../queries/library/snippets.ts'
import css from './capture.module.css'

/** Parses comma-separated tags and removes duplicates. */
const tagsIn = (words: string): string[] =>
  [...new Set(words.split(/[,،、]/).map((one) => one.trim().slice(0, MAX_TAG_LENGTH)))].filter(Boolean).slice(0, MAX_SNIPPET_TAGS)

/** The draft's idempotency key. Module-level, so it lives as long as the draft. */
let key: string | undefined

/** A snippet form with optional title and tags. The draft is kept until the node saves it. */
export function SnippetForm({ kept, close }: { kept: (id: ConversationId) => void; close?: (() => void) | undefined }) {
  const text = useText()
  const intl = useIntl()
  const random = useRandom()
  const field = useId()
  const [words, setWords] = useDraft('snippet')
  const [title, setTitle] = useDraft('snippet title')
  const [tags, setTags] = useDraft('snippet tags')
  const toast = useToast()
  const area = useRef<HTMLTextAreaElement>(null)
  const capture = useCapture({
    answered({ id }, sent) {
      // Clear only if no new draft was started, and do it first: a draft blocks the window from closing.
      if (key === sent.key) for (const set of [setWords, setTitle, setTags]) set('')
      if (!area.current) return toast({ words: text('capture.kept'), link: { to: `/c/${id}`, words: text('capture.open') } })
      area.current.focus()
      kept(id)
    },
  })
  const busy = capture.isPending
  const empty = words.trim() === ''
  const long = words.length > MAX_SNIPPET_LENGTH

  useEffect(() => area.current?.focus(), [])

  /** Editing resets the key, since the previous text may already be in flight. */
  const write = (set: (value: string) => void, value: string) => {
    key = undefined
    set(value)
  }
  const keep = () => {
    if (empty || long || busy) return
    key ??= toBase32(random(16))
    const given = title.trim() === '' ? {} : { title: title.trim() }
    void capture.run({ text: words, ...given, tags: tagsIn(tags), key })
  }
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.nativeEvent.isComposing) return
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault()
      keep()
    } else if (event.key === 'Escape' && close) {
      event.preventDefault()
      close()
    }
  }
  return (
    <PlainForm className={`${fields.form} ${css.form}`} onSubmit={keep} onKeyDown={onKeyDown}>
      <label htmlFor={field} className="visually-hidden">
        {text('capture.text')}
      </label>
      <textarea
        id={field}
        ref={area}
        className={`${fields.field} ${css.text}`}
        dir="auto"
        autoComplete="off"
        readOnly={busy}
        placeholder={text('capture.text')}
        value={words}
        onChange={({ target }) => write(setWords, target.value)}
      />
      <Field
        label={text('capture.name')}
        limit={limitOf(snippets['library.capture'], 'title')}
        readOnly={busy}
        value={title}
        onChange={({ target }) => write(setTitle, target.value)}
      />
      <Field label={text('capture.tags')} readOnly={busy} value={tags} onChange={({ target }) => write(setTags, target.value)} />
      {long && (
        <Notice kind="warning">
          <p>{text('capture.long', { most: intl.formatNumber(MAX_SNIPPET_LENGTH) })}</p>
        </Notice>
      )}
      {capture.isRetrying && (
        <Notice kind="warning">
          <p>{text('capture.waits')}</p>
        </Notice>
      )}
      <ErrorNotice error={capture.error} />
      <div className={css.foot}>
        <Button
          type="submit"
          kind="primary"
          disabled={empty || long || busy}
          aria-keyshortcuts="Control+Enter Meta+Enter"
          title={isMac ? '⌘ ↩' : 'Ctrl + Enter'}
        >
          {text('capture.keep')}
        </Button>
        {close && <Button onClick={close}>{text('capture.close')}</Button>}
      </div>
    </PlainForm>
  )
}
