/** The text that a web page or a React component shows, read from its source. Nothing is run. */
import { type AnyNode, parse } from 'acorn'
import { Parser } from 'htmlparser2'
import { transform } from 'sucrase'
import { attempt } from '../contract/attempt.ts'

export interface PageLine {
  text: string
  isHeading: boolean
}

const limits = { source: 300_000, lines: 24, characters: 1200 } as const
const unseen = /^(?:script|style|template|noscript|svg|select|textarea|iframe|object)$/
const inline = /^(?:a|abbr|b|button|code|em|i|kbd|mark|small|span|strong|sub|sup|td|th|time|u)$/
/** Styles usually set these apart from their neighbours. */
const spaced = /^(?:a|button|span|td|th)$/

function createReader() {
  const lines: PageLine[] = []
  const open: { name: string; isUnseen: boolean }[] = []
  let line = ''
  function endLine(): void {
    const text = line.replace(/\s+/g, ' ').trim()
    const isHeading = open.some(({ name }) => /^(?:title|h[1-6])$/.test(name))
    if (/[\p{L}\p{N}]/u.test(text) && !lines.slice(-3).some((one) => one.text === text)) lines.push({ text, isHeading })
    line = ''
  }
  function boundary(name = ''): void {
    if (!inline.test(name)) endLine()
    else if (spaced.test(name)) line += ' '
  }
  return {
    open(name: string, isHidden = false): void {
      boundary(name)
      open.push({ name, isUnseen: isHidden || unseen.test(name) || open.at(-1)?.isUnseen === true })
    },
    text(text: string): void {
      if (!open.at(-1)?.isUnseen) line += text
    },
    close(): void {
      boundary(open.at(-1)?.name)
      open.pop()
    },
    isFull: (): boolean => lines.length > limits.lines,
    lines(): PageLine[] {
      endLine()
      return lines
    },
  }
}
type Reader = ReturnType<typeof createReader>

function readHtml(source: string, reader: Reader): void {
  const parser = new Parser({
    onopentag(name, { hidden, style = '', class: classes = '' }) {
      reader.open(name, hidden !== undefined || /display:\s*none/.test(style) || classes.split(' ').includes('hidden'))
      if (reader.isFull()) parser.pause()
    },
    ontext: reader.text,
    onclosetag: reader.close,
  })
  parser.end(source)
}

/** The fields of a component's data that it usually shows. */
const shownField = /^(?:title|heading|name|label|caption|description|summary|text|question)$/

/** Reads the text between a component's tags, and then that of its data. An ellipsis stands for a value that it computes. */
function readComponent(source: string, reader: Reader): void {
  const { code } = transform(source, { transforms: ['jsx', 'typescript'], jsxPragma: 'element', production: true })
  const data: string[] = []
  /** Returns whether `node` holds an element. */
  function visit(node: AnyNode): boolean {
    if (node.type === 'Property' && node.key.type === 'Identifier' && shownField.test(node.key.name))
      if (node.value.type === 'Literal' && typeof node.value.value === 'string') data.push(node.value.value)
    if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier' || node.callee.name !== 'element') {
      const inside = Object.values(node).flat() as (AnyNode | null)[]
      return inside.map((child) => typeof child?.type === 'string' && !reader.isFull() && visit(child)).includes(true)
    }
    const [tag, _props, ...children] = node.arguments
    reader.open(tag?.type === 'Literal' ? String(tag.value) : 'div')
    for (const child of children) {
      if (child.type === 'Literal') reader.text(String(child.value))
      else if (!visit(child)) reader.text('…')
    }
    reader.close()
    return true
  }
  visit(parse(code, { ecmaVersion: 'latest', sourceType: 'module' }))
  for (const text of data) {
    reader.open('p')
    reader.text(text)
    reader.close()
  }
}

/** The first lines, of which the last ends in an ellipsis if there are more. Empty if the source cannot be read. */
export function pageText(shape: 'page' | 'component', source: string): PageLine[] {
  const reader = createReader()
  attempt(() => (shape === 'page' ? readHtml : readComponent)(source.slice(0, limits.source), reader))
  const shown: PageLine[] = []
  let room: number = limits.characters
  for (const { text, isHeading } of reader.lines()) {
    if (text.length > room || shown.length === limits.lines)
      return [...shown, { text: `${text.slice(0, room).toWellFormed()}…`, isHeading }]
    shown.push({ text, isHeading })
    room -= text.length
  }
  return shown
}
