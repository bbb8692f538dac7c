import { createContext, type ReactNode, useContext, useEffect, useState } from 'react'
import { IntlProvider, useIntl } from 'react-intl'
import { loadMessages } from '../../messages/index.ts'
import type { MessageId, Messages } from '../../messages/shape.ts'
import type { Preferences } from '../preferences.ts'
import { directionOf, matchLanguage, regionalOf } from './languages.ts'

export const chosenLanguage = (language: Preferences['language']) =>
  language === 'system' ? matchLanguage(navigator.languages) : language

/** On a device that is paired with a home server, a message with this prefix replaces the one about “your computer”. */
const SERVER_PREFIX = 'server.instead.'
const UsesServer = createContext(false)

/** Loads the message catalogue. Renders nothing until then, to avoid flashing the wrong language. */
export function LanguageProvider(props: { language: Preferences['language']; usesServer?: boolean; children: ReactNode }) {
  const { language, usesServer = false, children } = props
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
      <UsesServer value={usesServer}>{children}</UsesServer>
    </IntlProvider>
  )
}

type Value = string | number | Date | null | undefined
/** Formats a catalogue message. */
export type Text = (id: MessageId, values?: Readonly<Record<string, Value>>) => string

/** Returns the translation function used for all UI text. */
export function useText(): Text {
  const intl = useIntl()
  const usesServer = useContext(UsesServer)
  return (id, values) => {
    const instead = (SERVER_PREFIX + id) as MessageId
    return intl.formatMessage({ id: usesServer && instead in intl.messages ? instead : id }, values)
  }
}
