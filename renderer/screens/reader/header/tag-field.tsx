import { Combobox, ComboboxItem, ComboboxPopover, ComboboxProvider } from '@ariakit/react'
import { useDeferredValue, useRef, useState } from 'react'
import { MAX_TAG_LENGTH } from '../../../../node-core/contract/content.ts'
import { matchesTyped } from '../../../../node-core/text/search/fold.ts'
import { useText } from '../../../app/language/language.tsx'
import { LimitNote } from '../../../components/forms/fields.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import menu from '../../../components/overlays/menu.module.css'
import type { Target } from '../../../queries/library/notes.ts'
import { useSetTag, useTagNames } from '../../../queries/library/tags.ts'
import { useRowActions } from '../actions.ts'
import { useAnnounce } from '../announce.tsx'
import { useReaderConversation } from '../conversation-context.ts'
import css from './tag-field.module.css'

/** Maximum number of suggestions. */
const offered = 8

/** A tag input that suggests existing tags. */
export function TagField({ targets, done }: { targets: readonly Target[]; done?: () => void }) {
  const text = useText()
  const announce = useAnnounce()
  const { closeEditor } = useRowActions()
  const close = done ?? closeEditor
  const set = useSetTag(useReaderConversation(), () => {
    announce(text('reader.tagged', { count: targets.length }))
    // The field stays until the node has the tag, and also if the user has typed on.
    if (field.current?.value === submitted.current) close()
  })
  const submitted = useRef('')
  const field = useRef<HTMLInputElement>(null)
  const { data: names = [] } = useTagNames()
  const [value, setValue] = useState('')
  const wanted = useDeferredValue(value.trim())
  const matching = names.filter((name) => matchesTyped(name, wanted)).slice(0, offered)
  const add = (name: string) => {
    const tag = name.trim()
    if (!tag) return close()
    if (tag.length > MAX_TAG_LENGTH) return
    submitted.current = value
    void set.run({ targets, tag, on: true })
  }
  return (
    <ComboboxProvider
      value={value}
      setValue={setValue}
      setSelectedValue={(chosen) => typeof chosen === 'string' && chosen && add(chosen)}
      focusLoop
    >
      <Combobox
        className={css.field}
        autoFocus
        autoSelect={false}
        showOnClick
        dir="auto"
        autoComplete="none"
        ref={field}
        aria-label={text('reader.tag')}
        placeholder={text('reader.tag')}
        onKeyDown={(event) => {
          if (event.key === 'Escape') {
            event.stopPropagation()
            close()
          } else if (event.key === 'Enter' && !event.currentTarget.getAttribute('aria-activedescendant')) {
            event.preventDefault()
            add(value)
          }
        }}
      />
      <LimitNote field={field} limit={MAX_TAG_LENGTH} />
      <ErrorNotice error={set.error} />
      <ComboboxPopover
        className={`${menu.menu} ${css.list}`}
        gutter={4}
        sameWidth
        portal
        hidden={matching.length === 0}
        unmountOnHide
      >
        {matching.map((name) => (
          <ComboboxItem key={name} value={name} className={menu.item} setValueOnClick={false}>
            <bdi>{name}</bdi>
          </ComboboxItem>
        ))}
      </ComboboxPopover>
    </ComboboxProvider>
  )
}
