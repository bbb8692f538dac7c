import { Combobox, ComboboxItem, ComboboxPopover, useComboboxStore, useStoreState } from '@ariakit/react'
import { useId } from 'react'
import { type PersonDetails, people } from '../../../../node-core/contract/api/social/people.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { matchesTyped } from '../../../../node-core/text/search/fold.ts'
import { useText } from '../../../app/language/language.tsx'
import { openInvite } from '../../../app/open-invite.ts'
import type { Call } from '../../../client.ts'
import { useContacts } from '../../../queries/contacts.ts'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { ErrorSubject, useShownError } from '../../errors.ts'
import fields from '../../forms/fields.module.css'
import { PlainForm } from '../../forms/form.tsx'
import { ErrorNotice, Notice } from '../../notice.tsx'
import menu from '../../overlays/menu.module.css'
import css from '../social.module.css'
import { PersonOption } from './person.tsx'

const MAX_SUGGESTIONS = 6

interface Props {
  /** The button's text. */
  label: string
  /** The write to make with the person. */
  action?(call: Call, person: PersonDetails): Promise<unknown>
  /** Gets the person, after the `action` if there is one. */
  pick?(person: PersonDetails): unknown
  /** Ids that are not suggested. */
  exclude?: readonly string[] | undefined
  /** Also suggests Fediverse accounts, which cannot get private content. */
  anyone?: boolean
  /** Does not suggest friends on Delta Chat. */
  vivimOnly?: boolean
  /** Replaces the usual look-up of typed text. */
  find?(call: Call, who: string): Promise<PersonDetails>
}

/** A field for one person. It suggests contacts, and looks up any name or address that is typed. */
export function PersonPicker({ label, action, pick, exclude = [], anyone, vivimOnly, find }: Props) {
  const text = useText()
  const id = useId()
  const store = useComboboxStore()
  const typed = useStoreState(store, 'value').trim()
  const wanted = typed.replace(/^[@＠]/, '')
  const suggestions = useContacts()
    .filter(
      (one) =>
        (anyone || one.vivim || (one.deltaChat && !vivimOnly)) &&
        !exclude.includes(one.id) &&
        matchesTyped(`${one.name} ${one.handle}`, wanted),
    )
    .slice(0, MAX_SUGGESTIONS)
  const { run, error, isPending } = useWrite(
    async (call, who: PersonDetails | string) => {
      const person = typeof who === 'string' ? await (find?.(call, who) ?? call(people['people.lookup'], { who })) : who
      await action?.(call, person)
      return person
    },
    {
      about: 'person',
      reload: action !== undefined,
      done(person) {
        if (store.getState().value.trim() === typed) store.setValue('')
        pick?.(person)
      },
    },
  )
  function choose(known?: PersonDetails): void {
    store.hide()
    void run(known ?? typed)
  }
  const isNobody = isVivimError(error, 'not-found')
  useShownError(isNobody && error)
  return (
    <PlainForm
      className={css.label}
      busy={isPending}
      onSubmit={() => (openInvite(typed) ? store.setValue('') : typed && choose())}
    >
      <label htmlFor={id} className="visually-hidden">
        {text('posts.who')}
      </label>
      <div className={css.inline}>
        <Combobox
          id={id}
          store={store}
          className={fields.field}
          dir="auto"
          autoCapitalize="none"
          placeholder={text('posts.who')}
          required
          onKeyDown={(event) => {
            // An open list takes Enter for itself, even if nothing in it is chosen.
            const { open, activeId } = store.getState()
            if (event.key !== 'Enter' || event.nativeEvent.isComposing || (open && activeId)) return
            event.preventDefault()
            event.currentTarget.form?.requestSubmit()
          }}
        />
        <Button type="submit" aria-busy={isPending}>
          {label}
        </Button>
      </div>
      <ComboboxPopover
        store={store}
        className={menu.menu}
        gutter={4}
        sameWidth
        unmountOnHide
        hidden={suggestions.length === 0 || undefined}
        aria-label={text('social.nav.people')}
      >
        {suggestions.map((person) => (
          <ComboboxItem
            key={person.id}
            render={<PersonOption person={person} />}
            focusOnHover
            setValueOnClick={false}
            onClick={() => choose(person)}
          />
        ))}
      </ComboboxPopover>
      <ErrorSubject value="person">
        {isNobody ? (
          <Notice>
            <p role="status">{text('posts.nobody')}</p>
          </Notice>
        ) : (
          <ErrorNotice error={error} />
        )}
      </ErrorSubject>
    </PlainForm>
  )
}
