import { useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { Select } from '../../../components/forms/fields.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, PageSection } from '../../../components/parts.tsx'
import { useHostRead } from '../../../queries/host.ts'
import { useWrite } from '../../../queries/write.ts'

/** Spellcheck languages. Hidden in browsers and on macOS, which have their own settings. */
export function SpellingPart() {
  const host = useHost()
  return host.offers('spelling.get') ? <Spelling /> : null
}

function Spelling() {
  const text = useText()
  const { locale } = useIntl()
  const host = useHost()
  const select = useRef<HTMLSelectElement>(null)
  const [next, setNext] = useState('')
  const { data, refetch } = useHostRead('spelling.get')
  const set = useWrite((_, languages: string[]) => host.call('spelling.set', { languages }).finally(refetch), {
    reload: false,
    done() {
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
                    onClick={() => set.run(languages.filter((one) => one !== code))}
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
        <Select
          ref={select}
          label={text('settings.spelling.language')}
          more={text('settings.spelling.from')}
          value={next}
          onChange={({ target }) => setNext(target.value)}
          options={[['', text('settings.spelling.choose')], ...others.map((code) => [code, nameOf(code)] as const)]}
        />
        <ErrorNotice error={set.error} />
        <Actions>
          <Button disabled={next === '' || set.isPending} onClick={() => set.run([...languages, next])}>
            {text('settings.spelling.load')}
          </Button>
        </Actions>
      </div>
    </PageSection>
  )
}
