/** Draws an answer with the reader's components, and finds the Markdown that is still visible outside code. */
import { Parser } from 'htmlparser2'
import { Fragment, createElement as h } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { IntlProvider } from 'react-intl'
import { mathml } from '../../../node-core/render/mathml.ts'
import { type Kit, KitContext } from '../../../node-core/view/kit.ts'
import messages from '../../../node-core/view/messages/en.json' with { type: 'json' }
import type { Unit } from '../../../node-core/view/unit.ts'
import { UnitContent } from '../../../node-core/view/unit-content.ts'

export interface Leftover {
  kind: string
  /** The visible text around it. */
  near: string
  /** The start of its unit. */
  source: string
}

const UNREADABLE_FORMULA = '\\unreadable{}'
const patterns: Readonly<Record<string, RegExp>> = {
  // Asterisks that touch no word are the text itself, as in a masked number or a remark about Markdown.
  asterisks:
    /\*\*["“‘(]?\p{L}|(?<!\*)\*\*\d|(?:\p{L}|\d%)[.,:!?)"”’]*\*\*|(?<![\w*])\*[^\s*][^*\n]{0,80}(?<!\s)\*(?![A-Za-z\d])/u,
  markers: /[\ue200-\ue206]|【[^【】]*†|turn\d+[a-z]+\d|:::|(?:^|\n) *```|:(?:contentReference|chatgpt-content-reference)/,
  tags: /<\/?(?:br|sub|sup|ul|ol|li|b|i|u|strong|em|small|mark|kbd)\s*\/?>/i,
  formulas: /\\[A-Za-z]{2,}\{|\\[([]|\$\$.*[=\\]|\$[^$\n]*\\[a-z]{2}[^$\n]*\$/,
}

const kit: Kit = {
  // Detects prose that a stray fence turned into code: it has bold text, and starts with a blank line or holds another fence.
  Code: ({ code, language }) =>
    !language && /^\s*\n|\n```\w/.test(code) && /\*\*[^*\n]+\*\*/.test(code) ? '```' : h('pre', null, code),
  Formula: ({ source, display = false }) => (mathml(source, display) ? ' ' : `${UNREADABLE_FORMULA} ${source}`),
  Footnote: ({ label }) => h('sup', null, label),
  TableBox: ({ children }) => h('table', null, children),
  Guard: ({ children }) => h(Fragment, null, children),
  useDrawing: () => 'failed',
  useHighlight: () => undefined,
  useOpen: () => [false, () => {}],
}

/** The text outside code, and whether a table has a row with more cells than its head. */
function read(html: string): { text: string; hasSurplus: boolean } {
  const found = { text: '', hasSurplus: false }
  let [inCode, heads, cells] = [0, 0, 0]
  new Parser({
    onopentag(name, attributes) {
      if (inCode > 0 || name === 'code' || (name === 'pre' && attributes['class'] !== 'v-html')) inCode++
      if (name === 'table') heads = 0
      if (name === 'tr') cells = 0
      if (name === 'th') heads++
      if (name === 'td' && ++cells > heads) found.hasSurplus = true
      if (/^(?:p|br|li|t[dh]|h\d|code|pre)$/.test(name)) found.text += '\n'
    },
    onclosetag() {
      if (inCode > 0) inCode--
    },
    ontext(text) {
      if (inCode === 0) found.text += text
    },
  }).end(html)
  return found
}

/** `units` are those of one message. */
export function leftoversIn(units: readonly Unit[]): Leftover[] {
  return units.flatMap((unit) => {
    if (['tool-call', 'tool-result', 'reasoning', 'attachment', 'unknown'].includes(unit.kind)) return []
    const content = h(KitContext, { value: kit }, h(UnitContent, { unit, around: units }))
    const { text, hasSurplus } = read(renderToStaticMarkup(h(IntlProvider, { locale: 'en', messages }, content)))
    const source = unit.text.slice(0, 200)
    const visible = Object.entries(patterns).flatMap(([kind, pattern]) => {
      const at = text.search(pattern)
      return at < 0 ? [] : { kind, near: text.slice(Math.max(0, at - 40), at + 80), source }
    })
    return hasSurplus ? [...visible, { kind: 'cells', near: text.slice(0, 120), source }] : visible
  })
}
