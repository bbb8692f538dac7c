/** A template tag for HTML and XML that escapes every value that is not already {@link Markup}. */
export class Markup {
  readonly text: string
  constructor(text: string) {
    // XML has no way to write control characters, and in a page they can drive a terminal that prints it.
    this.text = text.replace(/[\uFFFE\uFFFF]|[^\P{Cc}\n\t]/gu, '')
  }
}
type Value = Markup | string | number | false | undefined | readonly Value[]

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;' }

function render(value: Value): string {
  if (value instanceof Markup) return value.text
  if (typeof value === 'object') return value.map(render).join('')
  if (value === false || value === undefined) return ''
  return String(value).replace(/[&<>"']/g, (character) => entities[character] ?? '')
}

export const markup = (strings: TemplateStringsArray, ...values: Value[]): Markup =>
  new Markup(strings.map((text, index) => text + render(values[index])).join(''))

/** Cuts `text` to at most `limit` characters, ending with an ellipsis if it was longer. */
export const excerpt = (text: string, limit: number): string =>
  text.length <= limit
    ? text
    : `${text
        .slice(0, Math.max(0, limit - 1))
        .replace(/[\uD800-\uDBFF]$/, '')
        .trimEnd()}…`
