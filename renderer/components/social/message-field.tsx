import { Popover, PopoverProvider } from '@ariakit/react'
import { type ComponentProps, type KeyboardEvent, type RefObject, useId, useState } from 'react'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { typedMention } from '../../../node-core/contract/social/post-text.ts'
import { useText } from '../../app/language/language.tsx'
import { useAccount } from '../../queries/account.ts'
import menu from '../overlays/menu.module.css'
import { mentionOf, suggest } from './people/mention-names.ts'
import { PersonOption } from './people/person.tsx'

interface Props extends Omit<ComponentProps<'textarea'>, 'onChange'> {
  ref: RefObject<HTMLTextAreaElement | null>
  value: string
  change(value: string): void
  send(): void
  /** The people whom `@` completes. */
  readers: readonly Person[]
  isPublic?: boolean
}

/** The field for a reply or a message. Enter sends, except with Shift or on a touch screen, which has no other way to a new line. */
export function MessageField({ change, send, readers, isPublic = false, onKeyDown, ...field }: Props) {
  const text = useText()
  const id = useId()
  const self = useAccount().data?.did
  /** The caret after the last typed character. Moving it away closes the list. */
  const [caret, setCaret] = useState<number>()
  const [active, setActive] = useState(0)
  const typed = caret === undefined ? undefined : typedMention(field.value.slice(0, caret))
  const offered =
    typed === undefined
      ? []
      : suggest(
          typed,
          readers.filter((person) => person.id !== self),
        )
  const chosen = offered[active]
  const close = (): void => setCaret(undefined)

  function complete(person: Person): void {
    const area = field.ref.current
    if (!area || caret === undefined || typed === undefined) return
    area.setRangeText(`${mentionOf(person, readers, isPublic)} `, caret - typed.length - 1, caret, 'end')
    change(area.value)
    close()
  }
  function onKey(event: KeyboardEvent<HTMLTextAreaElement>): void {
    const { key } = event
    if (event.shiftKey || event.nativeEvent.isComposing) return
    if (key === 'Enter' && (event.ctrlKey || event.metaKey)) send()
    else if (chosen && (key === 'Enter' || key === 'Tab')) complete(chosen)
    else if (chosen && key === 'ArrowDown') setActive((active + 1) % offered.length)
    else if (chosen && key === 'ArrowUp') setActive((active || offered.length) - 1)
    else if (chosen && key === 'Escape') close()
    else if (key === 'Enter' && !matchMedia('(pointer: coarse)').matches) send()
    else {
      onKeyDown?.(event)
      return
    }
    event.preventDefault()
    event.stopPropagation()
  }
  return (
    <>
      <textarea
        {...field}
        autoComplete="off"
        aria-autocomplete="list"
        aria-controls={chosen && id}
        aria-activedescendant={chosen && `${id}-${active}`}
        onChange={({ target }) => {
          change(target.value)
          setCaret(target.selectionStart)
          setActive(0)
        }}
        onSelect={({ currentTarget: { selectionStart } }) => setCaret((at) => (at === selectionStart ? at : undefined))}
        onBlur={close}
        onKeyDown={onKey}
      />
      {chosen && (
        <PopoverProvider open placement="top-start">
          <Popover
            id={id}
            role="listbox"
            aria-label={text('social.nav.people')}
            className={menu.menu}
            gutter={4}
            fixed
            getAnchorRect={() => field.ref.current?.getBoundingClientRect() ?? null}
            autoFocusOnShow={false}
            autoFocusOnHide={false}
            hideOnEscape={false}
            // The field keeps the focus.
            onMouseDown={(event) => event.preventDefault()}
          >
            {offered.map((person, n) => (
              <PersonOption
                key={person.id}
                id={`${id}-${n}`}
                role="option"
                tabIndex={-1}
                aria-selected={n === active}
                data-active-item={n === active || undefined}
                person={person}
                onMouseMove={() => setActive(n)}
                onClick={() => complete(person)}
              />
            ))}
          </Popover>
        </PopoverProvider>
      )}
    </>
  )
}
