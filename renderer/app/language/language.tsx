import { type ReactNode, useEffect, useState } from 'react'
import { IntlProvider, useIntl } from 'react-intl'
import { loadMessages } from '../../messages/index.ts'
import type { MessageId, Messages } from '../../messages/shape.ts'
import type { Preferences } from '../preferences.ts'
import { directionOf, matchLanguage, regionalOf } from './languages.ts'

export const chosenLanguage = (language: Preferences['language']) =>
  language === 'system' ? matchLanguage(navigator.languages) : language

/** Loads the message catalogue. Renders nothing until then, to avoid flashing the wrong language. */
export function LanguageProvider({ language, children }: { language: Preferences['language']; children: ReactNode }) {
  const wanted = chosenLanguage(language)
  const [loaded, setLoaded] = useState<{ locale: string; messages: Messages }>()

  useEffect(() => {
    let current = true
    void loadMessages(wanted).then((messages) => {
      const spoken = wanted === 'pseudo' ? 'en' : wanted
      if (!current) return
      document.documentElement.lang = spoken
      document.documentElement.dir = directionOf(spoken)
      setLoaded({ locale: regionalOf(spoken, navigator.languages), messages })
    })
    return () => {
      current = false
    }
  }, [wanted])

  if (!loaded) return null
  return (
    <IntlProvider locale={loaded.locale} messages={loaded.messages}>
      {children}
    </IntlProvider>
  )
}

type Value = string | number | Date | null | undefined
/** Formats a catalogue message. */
export type Text = (id: MessageId, values?: Readonly<Record<string, Value>>) => string

/** Returns the translation function used for all UI text. */
export function useText(): Text {
  const intl = useIntl()
  return (id, values) => intl.formatMessage({ id }, values)
}
