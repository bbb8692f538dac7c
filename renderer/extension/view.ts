/** The language and status lines of the extension's two pages. */
import { language } from './text.ts'

document.documentElement.lang = language
document.documentElement.dir = language === 'ar' ? 'rtl' : 'ltr'

export function element<Found extends HTMLElement>(selector: string): Found {
  const found = document.querySelector<Found>(selector)
  if (!found) throw new Error(`The page has no ${selector}.`)
  return found
}

export function showStatus(...lines: (string | false | undefined)[]): void {
  const paragraphs = lines.flatMap((line) => (line ? Object.assign(document.createElement('p'), { textContent: line }) : []))
  element('#status').replaceChildren(...paragraphs)
}
