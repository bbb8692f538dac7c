import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useId, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, HelpText, PageSection } from '../../../components/parts.tsx'
import { useHostRead } from '../../../queries/host.ts'

/** Spellcheck languages. Hidden in browsers and on macOS, which have their own settings. */
export function SpellingPart() {
  const host = useHost()
  return host.offers('spelling.get') ? <Spelling /> : null
}

function Spelling() {
  const text = useText()
  const { locale } = useIntl()
  const host = useHost()
  const queries = useQueryClient()
  const field = useId()
  const select = useRef<HTMLSelectElement>(null)
  const [next, setNext] = useState('')
  const { data } = useHostRead('spelling.get')
  const set = useMutation({
    mutationFn: (languages: string[]) => host.call('spelling.set', { languages }),
    onSuccess(answer) {
      queries.setQueryData(['spelling.get'], answer)
      setNext('')
      // The pressed button is now removed or disabled.
      select.current?.focus()
    },
  })
  if (!data || data.available.length === 0) return null
  const { languages, available } = data
  const names = new Intl.DisplayNames(locale, { type: 'language' })
  const nameOf = (code: string) => names.of(code) ?? code
  const others = available
    .filter((code) => !languages.includes(code))
    .sort((one, other) => nameOf(one).localeCompare(nameOf(other), locale))
  return (
    <PageSection title={text('settings.spelling')}>
      <div aria-live="polite">
        {languages.length === 0 ? (
          <p>{text('settings.spelling.none')}</p>
        ) : (
          <Entries>
            {languages.map((code) => (
              <Entry
                key={code}
                name={nameOf(code)}
                actions={
                  <Button
                    aria-label={text('settings.spelling.remove.name', { language: nameOf(code) })}
                    onClick={() => set.mutate(languages.filter((one) => one !== code))}
                  >
                    {text('settings.spelling.remove')}
                  </Button>
                }
              />
            ))}
          </Entries>
        )}
      </div>
      <div className={fields.form}>
        <label htmlFor={field}>{text('settings.spelling.language')}</label>
        <select ref={select} id={field} className={fields.field} value={next} onChange={({ target }) => setNext(target.value)}>
          <option value="">{text('settings.spelling.choose')}</option>
          {others.map((code) => (
            <option key={code} value={code}>
              {nameOf(code)}
            </option>
          ))}
        </select>
        <HelpText>{text('settings.spelling.from')}</HelpText>
        {set.error && <ErrorNotice error={set.error} />}
        <Actions>
          <Button disabled={next === '' || set.isPending} onClick={() => set.mutate([...languages, next])}>
            {text('settings.spelling.load')}
          </Button>
        </Actions>
      </div>
    </PageSection>
  )
}
