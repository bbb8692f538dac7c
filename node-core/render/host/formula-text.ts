/** Writes a simple formula as text, which follows the page's font and theme. */
import { DomUtils, parseDocument } from 'htmlparser2'
import { Fragment, createElement as h, type ReactNode } from 'react'

type Element = ReturnType<typeof DomUtils.findAll>[number]

const simple = /^(?:math|semantics|annotation|mrow|mi|mn|mo|mtext|msub|msup)$/
const spacedOperator = /^[=<>≤≥≠≈≡+−±×÷⋅→←↔⇒⇔∈∉⊂⊆∪∩∼∝]$/
const elementsIn = ({ children }: Element): Element[] => children.filter((child): child is Element => 'attribs' in child)

function written(element: Element, isScript: boolean): ReactNode {
  const { name, attribs, prev } = element
  const text = DomUtils.textContent(element)
  const inside = elementsIn(element)
  if (name === 'annotation') return null
  if (name === 'mi') return /^\p{L}$/u.test(text) && !attribs['mathvariant'] ? h('i', null, text) : text
  if (name === 'mo') {
    // An invisible operator follows the name of a function.
    if (text === '\u2061') return '\u2009'
    const isSign = !prev || ('name' in prev && prev.name === 'mo' && !/[)\]|!]/.test(DomUtils.textContent(prev)))
    if (isScript || isSign) return text
    return spacedOperator.test(text) ? `\u00a0${text} ` : text === ',' && attribs['separator'] ? ',\u2009' : text
  }
  if (inside.length === 0) return text
  const [base, script] = inside
  if (base && script && (name === 'msub' || name === 'msup')) {
    // A prime is already raised.
    const tag = /^′+$/.test(DomUtils.textContent(script)) ? Fragment : name.slice(1)
    return h(Fragment, null, written(base, isScript), h(tag, null, written(script, true)))
  }
  return h(Fragment, null, ...inside.map((child) => written(child, isScript)))
}

/** Undefined unless the formula is one line of letters, numbers and signs, with scripts. */
export function formulaText(math: string): ReactNode | undefined {
  const all = DomUtils.findAll(() => true, parseDocument(math))
  const isSimple = all.every(({ name, attribs }) => simple.test(name) && (attribs['mathvariant'] ?? 'normal') === 'normal')
  return isSimple && all[0] ? written(all[0], false) : undefined
}
