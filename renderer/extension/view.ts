/** Text and status lines for the extension's two pages. */
import messages from './messages.json' with { type: 'json' }

type Language = keyof typeof messages
export type MessageName = keyof (typeof messages)['en']

const language = navigator.languages.map((tag) => tag.slice(0, 2)).find((tag): tag is Language => tag in messages) ?? 'en'
document.documentElement.lang = language
document.documentElement.dir = language === 'ar' ? 'rtl' : 'ltr'

export const text = (name: MessageName, value: string | number = ''): string =>
  messages[language][name].replace('{value}', () => String(value))

export function element<Found extends HTMLElement>(selector: string): Found {
  const found = document.querySelector<Found>(selector)
  if (!found) throw new Error(`The page has no ${selector}.`)
  return found
}

export function showStatus(...lines: (string | false | undefined)[]): void {
  const paragraphs = lines.flatMap((line) => (line ? Object.assign(document.createElement('p'), { textContent: line }) : []))
  element('#status').replaceChildren(...paragraphs)
}
