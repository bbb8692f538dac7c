/** Edits JSON with comments as text. Removing a value that was added gives back the original, whatever its layout. */
import { applyEdits, createScanner, findNodeAtLocation, type JSONPath, type Node, parseTree } from 'jsonc-parser'

const nodeAt = (text: string, path: JSONPath): Node | undefined => {
  const tree = parseTree(text)
  return tree && findNodeAtLocation(tree, path)
}
const endOf = (node: Node): number => node.offset + node.length

/** Lays out a value that is `depth` levels deep, with the file's own indentation and line ends. */
function layoutOf(text: string) {
  const unit = /^[ \t]+(?=")/m.exec(text)?.[0] ?? '  '
  const lineAt = (depth: number): string => (text.includes('\r\n') ? '\r\n' : '\n') + unit.repeat(depth)
  return { lineAt, write: (value: unknown, depth: number) => JSON.stringify(value, null, unit).replaceAll('\n', lineAt(depth)) }
}

/** Sets a value, and creates the objects and lists above it. An index past the end of a list appends. */
export function setValue(text: string, path: JSONPath, value: unknown): string {
  const { lineAt, write } = layoutOf(text)
  const depth = path.length
  const existing = nodeAt(text, path)
  if (existing) return text.slice(0, existing.offset) + write(value, depth) + text.slice(endOf(existing))
  const [above, key] = [path.slice(0, -1), path.at(-1) ?? '']
  const parent = nodeAt(text, above)
  if (!parent && depth > 1) return setValue(text, above, typeof key === 'number' ? [value] : { [key]: value })
  if (!parent) throw new Error('is malformed')
  const added = `${lineAt(depth)}${typeof key === 'number' ? '' : `${JSON.stringify(key)}: `}${write(value, depth)}`
  const last = parent.children?.at(-1)
  const at = last ? endOf(last) : parent.offset + 1
  return text.slice(0, at) + (last ? `,${added}` : added + (parent.length === 2 ? lineAt(depth - 1) : '')) + text.slice(at)
}

/** Removes a value with one comma, and then each object or list above it that holds nothing, not even a comment. */
export function removeValue(text: string, path: JSONPath): string {
  const value = nodeAt(text, path)
  const member = value?.parent?.type === 'property' ? value.parent : value
  const parent = member?.parent
  if (!member || !parent) return text
  const siblings = parent.children ?? []
  const previous = siblings[siblings.indexOf(member) - 1]
  const scanner = createScanner(text, true)
  const commas = [member, previous].flatMap((node) => {
    if (!node) return []
    scanner.setPosition(endOf(node))
    scanner.scan()
    return text[scanner.getTokenOffset()] === ',' ? { offset: scanner.getTokenOffset(), length: 1, content: '' } : []
  })
  const above = text.slice(0, member.offset).trimEnd()
  const gap = above.slice(previous ? endOf(previous) : parent.offset)
  // The line break after a comment must stay, unless another one follows.
  const endsComment = /\/\/.*$/.test(gap) && !/^[ \t]*,?[ \t]*[\r\n]/.test(text.slice(endOf(member)))
  const offset = endsComment ? member.offset : above.length
  const cut = applyEdits(text, [{ offset, length: endOf(member) - offset, content: '' }, ...commas.slice(0, 1)])
  const end = endOf(parent) - (text.length - cut.length)
  if (cut.slice(parent.offset + 1, end - 1).trim() !== '') return cut
  return path.length > 1 ? removeValue(cut, path.slice(0, -1)) : cut.slice(0, parent.offset + 1) + cut.slice(end - 1)
}
