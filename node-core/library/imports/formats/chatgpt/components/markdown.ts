/** Writes ChatGPT's components as Markdown. */
import { attempt } from '../../../../../contract/attempt.ts'
import { chatgptChart } from '../../../../../text/chart-table.ts'
import { arr, lookUp, obj, objects } from '../../fields.ts'
import { proseMatches } from '../../shared/markdown-lines.ts'
import { kindsIn } from '../../shared/unknown.ts'
import { type Element, expressionOf, type Piece, parseComponents } from './syntax.ts'
import { bind, listBehind, type Scope, shown, type Value, valueIn, wordsIn } from './values.ts'

const signature =
  /<(?:Entity|Cite|FileCite|MemoryCite|AsyncImage\w*) (?:\w+=|\/>)|<MemoryCite\/>|<Link (?:url|ref|title)=|<\/(?:WritingBlock|box)>|<(?:WritingBlock|box) [^<>=]{1,40}=|\{@body |<(?:row|grid|card|col|list|carousel|[cC]hart) [^<>]{0,100}=\{|<(?:text|title|divider|badge) (?:color|size|weight)=/
export const hasComponents = (text: string): boolean => proseMatches(text, signature)

const blocks = kindsIn(`
  box row col column card grid grid-item flow flow-item carousel carousel-item text caption label list form pressable radio-group
  blockquote svg g p div details summary popover popover-trigger popover-content table-section`)
const inlines = kindsIn('badge span tspan underline sub sup')
/** Decoration, controls, and references to what only ChatGPT can show. */
const silent = kindsIn(`
  icon favicon divider spacer button input textarea slider rect path line circle ellipse polygon polyline defs
  AsyncImage AsyncImageGroup FileCite MemoryCite`)
const wordAttributes = ['title', 'label', 'text', 'content', 'value', 'description', 'alt']
const dataAttributes = ['data', 'items', 'rows', 'options', 'content']

/** Marks a paragraph break, which absorbs the white space around it. */
const BREAK = '\ufdd2'
/** Bounds the work and the text that nested loops can cause. */
const MAX_COST = 5_000_000
const PIECE_COST = 20

const block = (text: string): string => BREAK + text + BREAK
const paragraphs = (text: string): string[] =>
  text
    .split(BREAK)
    .map((one) => one.trim())
    .filter(Boolean)
const oneLine = (text: string): string => paragraphs(text).join(' ').replace(/\s+/g, ' ')
const bold = (text: string): string => (text && !text.includes('**') ? `**${text}**` : text)
const listed = (value: Value): string =>
  block(
    (arr(value) ?? [value])
      .slice(0, 500)
      .map((row) => wordsIn(row).join(' · '))
      .filter(Boolean)
      .map((row) => `- ${row}`)
      .join('\n'),
  )

type Writer = (inside: string, attribute: (...names: string[]) => Value) => string
const item: Writer = (inside, attribute) => block(`- ${oneLine(inside) || shown(attribute('label'))}`)
const link: Writer = (inside, attribute) =>
  `\ue200url\ue202${oneLine(inside) || shown(attribute('title', 'label', 'url', 'href'))}\ue202${shown(attribute('url', 'href', 'ref'))}\ue201`
const options: Writer = (inside, attribute) => listed(attribute('options')) + inside
const codeBlock: Writer = (inside, attribute) =>
  block(`\`\`\`\`${shown(attribute('language'))}\n${shown(attribute('content', 'code', 'value')) || inside.trim()}\n\`\`\`\``)
const chart: Writer = (_, attribute) => {
  const table = chatgptChart(
    attribute('content') ?? { series: attribute('series'), data: attribute(...dataAttributes), xKey: attribute('xKey') },
  )
  if (table) return block(table)
  const { meta, series, data } = obj(attribute('content')) ?? {}
  const names = objects(series ?? attribute('series')).map(({ label = null }) => label)
  return block(wordsIn([meta ?? null, names]).join(' · ')) + listed(data ?? attribute(...dataAttributes))
}

const writers: Readonly<Record<string, Writer>> = {
  'Entity': (inside, attribute) => shown(attribute('value', 'name')) || inside,
  'Cite': (inside, attribute) => `${inside}\ue200cite\ue202${wordsIn(attribute('refs', 'ref')).join('\ue202')}\ue201`,
  'Chart': chart,
  'Link': link,
  'a': link,
  'WritingBlock': (inside, attribute) => block(bold(shown(attribute('subject', 'title')))) + block(inside),
  'CodeBlock': codeBlock,
  'code-block': codeBlock,
  'title': (inside, attribute) => block(bold(oneLine(inside) || shown(attribute('value')))),
  'bold': bold,
  'b': bold,
  'strong': bold,
  'italic': (inside) => `*${inside}*`,
  'code': (inside) => `\`${inside}\``,
  'br': () => ' ',
  'math': (inside, attribute) => `$$${inside || shown(attribute('value'))}$$`,
  'checkbox': (inside, attribute) =>
    block(`- [${attribute('checked') === true ? 'x' : ' '}] ${oneLine(inside) || shown(attribute('label'))}`),
  'radio': item,
  'list-item': item,
  'select': options,
  'segmented-control': options,
  'table-cell': (inside) => `${oneLine(inside).replaceAll('|', '\\|')} | `,
  'table-row': (inside) => block(`| ${oneLine(inside)}`),
  'table'(inside) {
    const [head = '', ...rows] = paragraphs(inside)
    const columns = head.split(/(?<!\\)\|/).length - 2
    return block(columns > 0 ? [head, `|${' --- |'.repeat(columns)}`, ...rows].join('\n') : inside)
  },
}

/** The indentation of an element's content, which Markdown would read as a code block. */
function indentOf([first, second]: readonly Piece[]): number {
  const start = [first, second].map((piece) => (piece && 'text' in piece ? piece.text : '<')).join('')
  return /^ *\n+([ \t]*)/.exec(start)?.[1]?.length ?? 0
}

class Rendering {
  /** False if a component or a value was not understood. */
  isWhole = true
  #cost = 0
  /** The names whose values the person could change. */
  readonly #states: Scope = new Map()

  #spend(cost: number): void {
    this.#cost += cost + PIECE_COST
    if (this.#cost > MAX_COST) throw new RangeError('The components expand to too much text.')
  }

  #parse(script: string): ReturnType<typeof expressionOf> {
    this.#spend(script.length)
    return expressionOf(script)
  }

  pieces(pieces: readonly Piece[], scope: Scope, indent = indentOf(pieces)): string {
    let all = ''
    for (const piece of pieces) {
      let text: string
      if (piece.type === 'element') text = this.#element(piece, scope)
      else if (piece.type === 'expression') text = this.#expression(piece.script, scope)
      else text = piece.text.replace(new RegExp(`(${piece.type === 'code' ? '^|' : ''}\\n)[ \\t]{0,${indent}}`, 'g'), '$1')
      this.#spend(text.length)
      all += text
    }
    return all
  }

  /** Braces that use no name of the script, as in `x^{2}` or `/users/{id}`, are text. */
  #expression(script: string, scope: Scope): string {
    const names = script.match(/[\w$]+/g) ?? []
    const parsed = this.#parse(script)
    const isScript = /^\s*(["'`]).*\1\s*$/s.test(script) ? parsed : script.includes('=>') || names.some((name) => scope.has(name))
    if (!isScript) return `{${script}}`
    const value = valueIn(parsed, scope)
    if (value !== undefined) return wordsIn(value).join(' ')
    this.isWhole = false
    return script.includes('.map(') ? listed(valueIn(this.#parse(script.split('.map(')[0] ?? ''), scope)) : '…'
  }

  #declare(script: string, scope: Scope): void {
    const parsed = this.#parse(`() => {${/^(?:const|let|var|function)\b/.test(script) ? '' : 'const '}${script}\n}`)
    if (parsed?.type !== 'ArrowFunctionExpression' || parsed.body.type !== 'BlockStatement') return
    for (const statement of parsed.body.body)
      if (statement.type === 'FunctionDeclaration') bind(statement.id, undefined, scope)
      else if (statement.type === 'VariableDeclaration')
        for (const { id, init } of statement.declarations) {
          bind(id, valueIn(init, scope), scope)
          if (script.includes('useState')) bind(id, undefined, this.#states)
        }
  }

  #loop({ script, children }: Element, scope: Scope): string {
    const at = script.lastIndexOf(' as ')
    const source = this.#parse(script.slice(0, at))
    const names = this.#parse(`(${script.slice(at + ' as '.length).split('(')[0]}) => 0`)
    const rows = arr(valueIn(source, scope))
    if (!rows || names?.type !== 'ArrowFunctionExpression') {
      this.isWhole = false
      // The rows are computed, so show the data that they may come from.
      return listed(listBehind(source, scope) ?? [...scope.values()].flatMap((value) => arr(value) ?? []))
    }
    const otherwise = children.findIndex((piece) => piece.type === 'element' && piece.name === ':else')
    const body = otherwise < 0 ? children : children.slice(0, otherwise)
    const written = rows.map((row, index) => {
      this.#spend(scope.size)
      const own = new Map(scope)
      bind(names.params[0], row, own)
      bind(names.params[1], index, own)
      return this.pieces(body, own)
    })
    return block(written.join(BREAK))
  }

  /** A branch whose condition is unknown, or up to the person as with tabs, is shown so that its words are not lost. */
  #condition({ script, children }: Element, scope: Scope): string {
    const chosen: Piece[] = []
    this.#spend(scope.size)
    const fixed = new Map([...scope, ...this.#states])
    let test = valueIn(this.#parse(script), fixed)
    for (const piece of children) {
      if (piece.type === 'element' && piece.name === ':else') {
        if (test) break
        if (chosen.length > 0) chosen.push({ type: 'text', text: BREAK })
        test = piece.script ? valueIn(this.#parse(piece.script.replace(/^if\b/, '')), fixed) : true
      } else if (test || test === undefined) chosen.push(piece)
    }
    return this.pieces(chosen, scope)
  }

  #element(element: Element, scope: Scope): string {
    const { name, attributes, children, script } = element
    if (name.startsWith('@')) this.#declare(script, scope)
    if (name.startsWith('@') || silent.has(name)) return name === 'divider' ? BREAK : ''
    if (name === '#each') return this.#loop(element, scope)
    if (name === '#if') return this.#condition(element, scope)
    const attribute = (...names: string[]): Value => {
      const given = names.map((one) => attributes.get(one)).find(Boolean)
      if (typeof given !== 'object') return given
      this.#spend(given.end)
      return valueIn(given, scope)
    }
    const inside = this.pieces(children, scope)
    const write = lookUp(writers, name)
    if (write) return write(inside, attribute)
    if (inlines.has(name) || attributes.has('inline')) return inside
    if (blocks.has(name)) return block(inside || shown(attribute('value', 'label')))
    this.isWhole = false
    const data = attribute(...dataAttributes)
    const words = wordAttributes.map((one) => shown(attribute(one))).filter(Boolean)
    return block(words.join(' · ')) + (typeof data === 'object' ? listed(data) : '') + block(inside)
  }
}

/** Text that expands beyond the limit is returned as it is. */
export function componentsAsMarkdown(source: string): { text: string; isWhole: boolean } {
  const rendering = new Rendering()
  const text = attempt(() => rendering.pieces(parseComponents(source), new Map(), 0))
  return text === undefined
    ? { text: source, isWhole: false }
    : { text: paragraphs(text).join('\n\n'), isWhole: rendering.isWhole }
}
