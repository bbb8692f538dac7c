/**
 * Markdown as HTML for the clipboard. The elements and attributes are a fixed set and all content is escaped, so the result runs
 * no script and loads nothing. Styles are inline, because mail programs drop style sheets.
 */
import type { Nodes, Parents, Table } from 'mdast'
import type {} from 'mdast-util-math'
import { dirFor } from '../../../../node-core/view/markdown/direction.ts'
import { safeHref } from '../../../../node-core/view/markdown/links.ts'
import { parseMarkdown } from '../../../../node-core/view/markdown/parse.ts'

const MAX_DEPTH = 60
const tags = { emphasis: 'em', strong: 'strong', delete: 'del' } as const

const escaped = (text: string): string => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`)
const preformatted = (text: string): string => `<pre style="white-space:pre-wrap"><code>${escaped(text)}</code></pre>`
function link(address: string | undefined, inside: string): string {
  const href = safeHref(address ?? '')
  return href ? `<a href="${escaped(href)}">${inside || escaped(href)}</a>` : inside
}

export function htmlOf(markdown: string): string {
  const tree = parseMarkdown(markdown)
  if (!tree) return preformatted(markdown)
  const addresses = new Map(tree.children.flatMap((node) => (node.type === 'definition' ? [[node.identifier, node.url]] : [])))
  const sourceOf = ({ position }: Nodes): string => escaped(markdown.slice(position?.start.offset, position?.end.offset))
  const inside = (parent: Parents, depth: number): string =>
    depth > MAX_DEPTH ? sourceOf(parent) : parent.children.map((node) => render(node, depth + 1)).join('')

  function table({ children, align }: Table, depth: number): string {
    const rows = children.map((row, at) => {
      const tag = at === 0 ? 'th' : 'td'
      const cells = row.children.map((cell, column) => {
        const style = `border:1px solid #ccc;padding:4px 10px;text-align:${align?.[column] ?? 'start'}`
        return `<${tag} style="${style}">${inside(cell, depth)}</${tag}>`
      })
      return `<tr>${cells.join('')}</tr>`
    })
    return `<table dir="auto" style="border-collapse:collapse">${rows.join('')}</table>`
  }

  function render(node: Nodes, depth: number): string {
    switch (node.type) {
      case 'text':
        return escaped(node.value).replaceAll('\n', '<br>')
      case 'paragraph':
        return `<p dir="${dirFor(node)}">${inside(node, depth)}</p>`
      case 'heading':
        return `<h${node.depth} dir="${dirFor(node)}">${inside(node, depth)}</h${node.depth}>`
      case 'emphasis':
      case 'strong':
      case 'delete':
        return `<${tags[node.type]}>${inside(node, depth)}</${tags[node.type]}>`
      case 'tag':
        return `<${node.name}>${inside(node, depth)}</${node.name}>`
      case 'blockquote':
        return `<blockquote dir="${dirFor(node)}">${inside(node, depth)}</blockquote>`
      case 'list':
        return node.ordered
          ? `<ol dir="${dirFor(node)}" start="${node.start ?? 1}">${inside(node, depth)}</ol>`
          : `<ul dir="${dirFor(node)}">${inside(node, depth)}</ul>`
      case 'listItem': {
        const box = typeof node.checked === 'boolean' ? (node.checked ? '☑ ' : '☐ ') : ''
        const parts = node.children.map((child, at) =>
          at === 0 && child.type === 'paragraph' ? inside(child, depth) : render(child, depth + 1),
        )
        return `<li>${box}${parts.join('')}</li>`
      }
      case 'table':
        return table(node, depth)
      case 'inlineCode':
        return `<code>${escaped(node.value)}</code>`
      case 'code':
      case 'math':
        return preformatted(node.value)
      case 'break':
        return '<br>'
      case 'thematicBreak':
        return '<hr>'
      case 'link':
        return link(node.url, inside(node, depth))
      case 'linkReference':
        return link(addresses.get(node.identifier), inside(node, depth))
      case 'image':
        return link(node.url, escaped(node.alt ?? ''))
      case 'imageReference':
        return link(addresses.get(node.identifier), escaped(node.alt ?? ''))
      case 'html':
        return /^<br\s*\/?>$/i.test(node.value) ? '<br>' : escaped(node.value)
      case 'footnoteDefinition':
        return `<p dir="auto">${sourceOf(node)}</p>`
      case 'definition':
        return ''
      default:
        return sourceOf(node)
    }
  }
  return inside(tree, 0)
}
