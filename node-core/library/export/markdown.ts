/** Renders a conversation as Markdown: the active path, then the other branches. */
import type { Attachment, Message } from '../../contract/content.ts'
import type { ExportedPersonal } from '../../contract/library/export.ts'
import { byIdOf, childrenOf, pathTo } from '../../contract/library/tree.ts'
import type { ConversationTree, TreeEntry } from '../conversations/index.ts'
import { summaryOf } from '../conversations/index.ts'
import { closeOpenFence, details, inline, type LinkOf, partMarkdown } from './markdown-parts.ts'
import { formatTime } from './names.ts'
import type { MessageReader } from './read.ts'

export interface Page {
  tree: ConversationTree
  messages: MessageReader
  /** The user's tags and notes. */
  personal: ExportedPersonal | undefined
  /** The path of an attachment's file from the archive's root. */
  fileOf(attachment: Attachment): string | undefined
}

/** Streams the Markdown, loading messages incrementally. */
export async function* markdownOf({ tree, messages, personal, fileOf }: Page): AsyncGenerator<string> {
  const summary = summaryOf(
    tree,
    (personal?.tags ?? []).filter(({ message }) => message === undefined).map(({ tag }) => tag),
  )
  const facts: [string, unknown][] = [
    ['title', summary.title ?? 'Untitled'],
    ['source', summary.source],
    ['id', tree.head.key],
    ['created', summary.created && formatTime(summary.created)],
    ['updated', summary.updated && formatTime(summary.updated)],
    ['models', summary.models],
    ['project', summary.project],
    ['tags', summary.tags],
    ['starred', summary.starred],
    ['archived', summary.archived],
  ]
  // JSON values are valid YAML.
  const lines = facts.filter(([, value]) => hasValue(value)).map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
  yield `---\n${lines.join('')}---\n\n# ${inline(summary.title ?? 'Untitled')}\n`
  if (summary.inferred) yield '\n*The provider exports individual messages. This conversation was reconstructed from them.*\n'

  const linkOf: LinkOf = (attachment) => {
    const path = fileOf(attachment)
    return path === undefined ? undefined : `../${path}`
  }
  const written = new Set<string>()
  for await (const [entry, message] of messages.each(pathTo(byIdOf(tree.entries), tree.view.leaf))) {
    written.add(entry.id)
    yield messageMarkdown(entry, message, linkOf)
  }
  yield* otherBranches(tree, messages, written, linkOf)
  yield notesMarkdown(personal)
}

async function* otherBranches(
  tree: ConversationTree,
  messages: MessageReader,
  written: Set<string>,
  linkOf: LinkOf,
): AsyncGenerator<string> {
  const parents = childrenOf(tree.entries)
  const byId = byIdOf(tree.entries)
  const leaves = tree.entries.filter((entry) => !parents.has(entry.id) && entry !== tree.view.leaf)
  for (const [n, leaf] of leaves.entries()) {
    const path = pathTo(byId, leaf).filter((entry) => !written.has(entry.id))
    const [first] = path
    if (!first) continue
    const above = first.parent === null ? undefined : byId.get(first.parent)
    const from = above
      ? `Branches off after: ${roleLabel(above)}${above.time === undefined ? '' : ` · ${formatTime(above.time)}`}`
      : 'From the beginning'
    yield `\n---\n\n# Branch ${n + 2} of ${leaves.length + 1}\n\n*${from}*\n`
    for await (const [entry, message] of messages.each(path)) {
      written.add(entry.id)
      yield messageMarkdown(entry, message, linkOf)
    }
  }
}

function messageMarkdown(entry: TreeEntry, message: Message, linkOf: LinkOf): string {
  const marks = [
    message.author && inline(message.author),
    entry.model && inline(entry.model),
    entry.time !== undefined && formatTime(entry.time),
    entry.hidden && 'hidden by the provider',
  ].filter(Boolean)
  const heading = `\n## ${roleLabel(entry)}${marks.length > 0 ? ` · ${marks.join(' · ')}` : ''}\n\n`
  const folded = entry.folded || entry.hidden
  const body = message.parts.map((part) => partMarkdown(part, linkOf, folded)).filter((text) => text !== '')
  const text = body.join('\n\n') || '*(empty)*'
  return `${heading}${folded ? details('Additional context', text) : text}\n`
}

function notesMarkdown(personal: ExportedPersonal | undefined): string {
  if (!personal || personal.notes.length === 0) return ''
  const notes = personal.notes.map(({ text, updated, edits }) => {
    const instead = edits ? `*In place of:*\n\n${quoted(edits.original)}\n\n` : ''
    return `${updated ? `*${formatTime(updated)}*\n\n` : ''}${instead}${closeOpenFence(text).trim()}\n`
  })
  return `\n---\n\n# Your notes\n\n${notes.join('\n')}`
}

const quoted = (text: string): string => text.trim().replace(/^/gm, '> ')
const names = { user: 'You', assistant: 'Assistant', system: 'System', tool: 'Tool' } as const
const roleLabel = ({ role }: TreeEntry): string => names[role]
const hasValue = (value: unknown): boolean => value !== null && value !== false && (!Array.isArray(value) || value.length > 0)
