/**
 * Keeps pages, diagrams, JSON and other code working. `[redacted name 1]` is a syntax error outside a string, so there the stand-in is
 * spelled as an identifier, or quoted if it replaces a number. Nothing that was hidden is shown to achieve that.
 */

import { parse } from 'acorn'
import { Parser } from 'htmlparser2'
import { attempt } from '../../contract/attempt.ts'
import { countUpTo, type Range } from './detect/decode.ts'
import { coveredBy, matchesOf } from './detect/spans.ts'
import type { Field } from './field.ts'
import type { Replacement } from './replace.ts'
import { asIdentifier, standsForName } from './stand-ins.ts'

/** Describes code's structure as a text that can be compared. Undefined if the code does not parse. */
type Shape = (code: string) => string | undefined

/** Parsing stops after this many characters for one share. Code that is left then counts as possibly broken. */
const BUDGET = 30_000_000
const fenced = /^[ \t]{0,8}(`{3,8}|~{3,8})[ \t]*([\w+-]*)[^\n`]*\n([\s\S]*?)(?:^[ \t]{0,8}\1|$(?![\s\S]))/dgm

const parses = (read: () => unknown): string | undefined => (attempt(() => [read()]) ? 'parses' : undefined)
const jsonShape: Shape = (code) => parses(() => JSON.parse(code))
const plainScript: Shape = (code) =>
  parses(() => parse(code, { ecmaVersion: 'latest', sourceType: 'module', allowReturnOutsideFunction: true })) ??
  parses(() => parse(code, { ecmaVersion: 'latest', allowReturnOutsideFunction: true }))

async function componentShape(): Promise<Shape> {
  const { transform } = await import('sucrase')
  return (code) => {
    const script = attempt(() => transform(code, { transforms: ['jsx', 'typescript'], keepUnusedImports: true }).code)
    return script === undefined ? undefined : plainScript(script)
  }
}

/** Each element with the number of its attributes, and whether each script and event handler parses. */
function pageShape(code: string, component: Shape): string {
  const shape: unknown[] = []
  let script: { shapeOf: Shape; text: string } | undefined
  const handlers: ConstructorParameters<typeof Parser>[0] = {
    onopentag(name, attributes) {
      shape.push(name, Object.keys(attributes).length)
      for (const [key, value] of Object.entries(attributes)) if (key.startsWith('on')) shape.push(plainScript(value))
      const { type = '' } = attributes
      if (name === 'script')
        script = { shapeOf: /json|importmap/.test(type) ? jsonShape : /babel/.test(type) ? component : plainScript, text: '' }
    },
    ontext(text) {
      if (script) script.text += text
    },
    onclosetag(_, isImplied) {
      shape.push(isImplied, script?.shapeOf(script.text))
      script = undefined
    },
  }
  new Parser(handlers).end(code)
  return shape.join()
}

async function shapeFor(language: string): Promise<Shape | undefined> {
  if (language === 'json') return jsonShape
  if (/^(?:[jt]sx?|javascript|typescript|react)$/.test(language)) return await componentShape()
  if (!/^(?:html?|svg|xml)$/.test(language)) return undefined
  const component = await componentShape()
  return (code) => pageShape(code, component)
}

/** A field that is code as a whole, or its fenced blocks. Positions are those of the share's whole text. */
function codeIn({ text, language }: Field, offset: number): (Range & { language: string })[] {
  const own = /^\s*<(?:!doctype html|html|svg)\b/i.test(text) ? 'html' : language?.toLowerCase()
  if (own && own !== 'markdown' && !/^\s*(?:```|~~~)/.test(text))
    return [{ start: offset, end: offset + text.length, language: own }]
  return matchesOf(text, fenced).map(({ 2: stated = '', indices }) => {
    const [start = 0, end = 0] = indices?.[3] ?? []
    return { start: offset + start, end: offset + end, language: stated.toLowerCase() }
  })
}

function inCodeForm<One extends Replacement>(text: string, span: One): One {
  const isNumber =
    /^\d+$/.test(text.slice(span.start, span.end)) && !/[\w$.]/.test(text.charAt(span.start - 1) + text.charAt(span.end))
  return { ...span, text: isNumber ? JSON.stringify(span.text) : asIdentifier(text, span) }
}

function replaced(text: string, { start, end }: Range, spans: readonly Replacement[]): string {
  let [result, at] = ['', start]
  for (const span of spans) {
    result += text.slice(at, span.start) + span.text
    at = span.end
  }
  return result + text.slice(at, end)
}

/** Mermaid's own parser needs a browser. An identifier is valid wherever a word is, so only other replacements are in doubt. */
function mayBreakDiagram(text: string, code: Range, { start, end }: Range): boolean {
  const hidden = text.slice(start, end)
  const line = text.slice(Math.max(code.start, text.lastIndexOf('\n', start) + 1), start)
  if (
    /["[\](){}|\n]|-->|->>/.test(hidden.replace(/\(\d+\)/, '')) ||
    end <= code.start + text.slice(code.start, code.end).search(/\S\s/) + 1
  )
    return true
  const hasValues = /^\s*(?:pie|gantt|xychart|quadrant|sankey|journey|radar|treemap)/.test(
    text.slice(code.start, code.start + 40),
  )
  return hasValues && !/\p{L}{2}/u.test(hidden) && line.split('"').length % 2 === 1
}

/** Languages in which a stand-in's brackets are no syntax error. */
const plainText = /^(?:te?xt|plain(?:text)?|md|markdown|e?mail|log|csv|tsv|console|output)$/
/** Strings and comments, as most languages write them. */
const stringOrComment =
  /("""|''')[\s\S]*?(?:\1|$)|\/\*[\s\S]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|(?<!\S)(?:#|\/\/|--\s)[^\n]*/g

/** Finds names inside identifiers, in code that has no parser here. If the language is unknown, only a part of a longer identifier counts. */
function namesInIdentifiers<One extends Replacement>(
  text: string,
  code: Range & { language: string },
  spans: readonly One[],
): One[] {
  if (plainText.test(code.language)) return []
  const isInText = coveredBy(
    matchesOf(text.slice(code.start, code.end), stringOrComment).map(({ 0: found, index }) => ({
      start: code.start + index,
      end: code.start + index + found.length,
    })),
  )
  const words = spans.filter((span) => standsForName(span) && !/\s/.test(text.slice(span.start, span.end)))
  const isIdentifier = (span: One): boolean =>
    !isInText(span) && (code.language !== '' || /\w/.test(text.charAt(span.start - 1) + text.charAt(span.end)))
  // The same spelling in a string may refer to the identifier.
  const spellings = new Set(words.filter(isIdentifier).map(({ start, end }) => text.slice(start, end)))
  return words.filter(({ start, end }) => spellings.has(text.slice(start, end)))
}

/** `spans` are disjoint and in order, and so is the result. `broken` counts the pieces of code that may no longer work. */
export async function keepingCode<One extends Replacement>(
  text: string,
  fields: readonly Field[],
  placed: readonly (Range & { json: boolean })[],
  spans: readonly One[],
): Promise<{ spans: One[]; broken: number }> {
  const starts = spans.map(({ start }) => start)
  const within = ({ start, end }: Range): One[] =>
    spans.slice(countUpTo(starts, start - 1), countUpTo(starts, end - 1)).filter((span) => span.end <= end)
  const changed = new Map<One, One>()
  let [broken, budget] = [0, BUDGET]

  async function isKept(code: Range & { language: string }, own: readonly One[]): Promise<boolean> {
    if (code.language === 'mermaid') {
      for (const span of own) changed.set(span, { ...span, text: asIdentifier(text, span) })
      return !own.some((span) => mayBreakDiagram(text, code, span))
    }
    const shapeOf = await shapeFor(code.language)
    if (!shapeOf) {
      for (const span of namesInIdentifiers(text, code, own)) changed.set(span, { ...span, text: asIdentifier(text, span) })
      return true
    }
    const shapeWith = (some: readonly Replacement[]): string | undefined => {
      budget -= code.end - code.start
      return budget < 0 ? 'unread' : shapeOf(replaced(text, code, some))
    }
    const original = shapeWith([])
    if (original === undefined) return true
    // `[redacted]` alone is a valid array. With a second word, it parses only inside a string, a comment or text.
    const fits = (some: readonly One[]): boolean =>
      shapeWith(some.map((span) => (span.text === '[redacted]' ? { ...span, text: '[redacted text]' } : span))) === original
    if (fits(own)) return budget >= 0
    // A name keeps one spelling, because `user.anna` and `user['anna']` must still agree. A number is quoted where it needs it.
    const groups = Map.groupBy(own, (span) => (inCodeForm(text, span).text.startsWith('"') ? span : span.text))
    for (const group of groups.values()) if (!fits(group)) for (const span of group) changed.set(span, inCodeForm(text, span))
    return shapeWith(own.map((span) => changed.get(span) ?? span)) === original
  }

  for (const [index, place] of placed.entries()) {
    const field = fields[index]
    // `replaceInFields` keeps a field of JSON valid.
    if (!field || place.json || within(place).length === 0) continue
    for (const code of codeIn(field, place.start)) {
      const own = within(code)
      // A document that is left out is not broken.
      const isGone = own.some(({ start, end }) => start <= code.start && end >= code.end)
      if (own.length > 0 && !isGone && !(await isKept(code, own)) && !field.isCopy) broken++
    }
  }
  return { spans: spans.map((span) => changed.get(span) ?? span), broken }
}
