/** Renders a conversation as Markdown: the active path, then the other branches. */
import type { Attachment, Message } from '../../contract/content.ts'
import type { ExportedPersonal } from '../../contract/library/export.ts'
import { byIdOf, childrenOf, pathTo } from '../../contract/library/tree.ts'
import { markdownFile } from '../../render/markdown-file.ts'
import { type Block, details, heading, italic, quotation } from '../../text/markdown-nodes.ts'
import type { ConversationTree, TreeEntry } from '../conversations/index.ts'
import { summaryOf } from '../conversations/index.ts'
import { type LinkOf, partBlocks, prose } from './markdown-parts.ts'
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
export async function* markdownOf(page: Page): AsyncGenerator<string> {
  const { tree, personal } = page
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
  // JSON values are valid YAML. A viewer that knows no front matter reads it as Markdown, so it holds no tag and no picture.
  const lines = facts
    .filter(([, value]) => hasValue(value))
    .map(([name, value]) => `${name}: ${JSON.stringify(value).replaceAll('<', '\\u003c').replaceAll('![', '!\\u005b')}\n`)
  yield `---\n${lines.join('')}---\n\n`
  const inferred = italic('The provider exports individual messages. This conversation was reconstructed from them.')
  yield* markdownFile(sectionsOf(page, [heading(1, summary.title ?? 'Untitled'), ...(summary.inferred ? [inferred] : [])]))
}

async function* sectionsOf({ tree, messages, personal, fileOf }: Page, title: Block[]): AsyncGenerator<Block[]> {
  yield title
  const linkOf: LinkOf = (attachment) => {
    const path = fileOf(attachment)
    return path === undefined ? undefined : `../${path}`
  }
  const written = new Set<string>()
  for await (const [entry, message] of messages.each(pathTo(byIdOf(tree.entries), tree.view.leaf))) {
    written.add(entry.id)
    yield messageBlocks(entry, message, linkOf)
  }
  yield* otherBranches(tree, messages, written, linkOf)
  yield noteBlocks(personal)
}

async function* otherBranches(
  tree: ConversationTree,
  messages: MessageReader,
  written: Set<string>,
  linkOf: LinkOf,
): AsyncGenerator<Block[]> {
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
    yield [rule, heading(1, `Branch ${n + 2} of ${leaves.length + 1}`), italic(from)]
    for await (const [entry, message] of messages.each(path)) {
      written.add(entry.id)
      yield messageBlocks(entry, message, linkOf)
    }
  }
}

function messageBlocks(entry: TreeEntry, message: Message, linkOf: LinkOf): Block[] {
  const marks = [
    roleLabel(entry),
    message.author,
    entry.model,
    entry.time !== undefined && formatTime(entry.time),
    entry.hidden && 'hidden by the provider',
  ]
  const parts = partBlocks(message.parts, linkOf)
  const body = parts.length > 0 ? parts : [italic('(empty)')]
  return [
    heading(2, marks.filter(Boolean).join(' · ')),
    ...(entry.folded || entry.hidden ? details('Additional context', body) : body),
  ]
}

function noteBlocks(personal: ExportedPersonal | undefined): Block[] {
  if (!personal || personal.notes.length === 0) return []
  const notes = personal.notes.flatMap(({ text, updated, edits }) => [
    ...(updated ? [italic(formatTime(updated))] : []),
    ...(edits ? [italic('In place of:'), quotation([prose(edits.original)])] : []),
    prose(text),
  ])
  return [rule, heading(1, 'Your notes'), ...notes]
}

const rule: Block = { type: 'thematicBreak' }
const names = { user: 'You', assistant: 'Assistant', system: 'System', tool: 'Tool' } as const
const roleLabel = ({ role }: TreeEntry): string => names[role]
const hasValue = (value: unknown): boolean => value !== null && value !== false && (!Array.isArray(value) || value.length > 0)
