/** The extension's text, in the browser's language. */
import messages from './messages.json' with { type: 'json' }

type Language = keyof typeof messages
export type MessageName = keyof (typeof messages)['en']

export const language = navigator.languages.map((tag) => tag.slice(0, 2)).find((tag): tag is Language => tag in messages) ?? 'en'

export const text = (name: MessageName, value: string | number = ''): string =>
  messages[language][name].replace('{value}', () => String(value))
