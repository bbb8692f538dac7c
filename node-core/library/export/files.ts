/** Lazily generates the files of an export. */

import type { ArchiveEntry } from '../../base/exporter.ts'
import type { Attachment } from '../../contract/content.ts'
import type { BlobId } from '../../contract/ids.ts'
import {
  type ExportedPersonal,
  type ExportedPrivacy,
  type ExportManifest,
  exportFormat,
  exportVersion,
  manifestName,
  notesName,
} from '../../contract/library/export.ts'
import { damagedFiles } from '../../log/damage/rows.ts'
import type { Blobs } from '../../ports/blobs.ts'
import { type ConversationTree, type Library, type ScopedAccount, sourceOf } from '../conversations/index.ts'
import { markdownOf } from './markdown.ts'
import { blobPathOf, fileNameOf, isCompressed } from './names.ts'
import { fieldsOf, ignoreCorrupt, type MessageReader, messageReader, personalOf, standaloneNotes } from './read.ts'

export interface ExportDeps {
  library: Library
  blobs: Blobs
  account: ScopedAccount
  /** Local ids of conversations and documents, in export order. */
  chosen: readonly number[]
  /** Whether to include standalone notes. */
  withNotes: boolean
  /** Some imported content has not been copied to this node yet. */
  isPartial?: boolean
  /** Names the damaged parts, including those that the library no longer lists. */
  damaged?: readonly string[] | undefined
  onIncomplete?: (() => Promise<unknown> | undefined) | undefined
  /** The local ids of the private conversations, and the keys of the private projects. */
  privacy?: { closed: ReadonlySet<number>; projects: string[][] } | undefined
  /** Files from other features. */
  others?: readonly AsyncIterable<ArchiveEntry>[]
  /** Milliseconds since 1970. */
  now: number
}

/** Larger files are stored uncompressed, so that they cannot trip an importer's zip bomb check. */
const LARGE = 32 * 1024 * 1024

export async function* exportFiles(parts: ExportDeps): AsyncGenerator<ArchiveEntry> {
  const { library, account, chosen, now } = parts
  const manifest: ExportManifest = {
    format: exportFormat,
    version: exportVersion,
    exported: now,
    account: account.did,
    counts: { conversations: 0, documents: 0, messages: 0, notes: 0, blobs: 0 },
    incomplete: parts.isPartial ? [{ path: 'conversations/', what: 'some imported content is still on another computer' }] : [],
  }
  const files = blobFiles(parts, manifest, await damagedFiles(library.reader, account.id, library.keysOf(account.id)))
  yield { path: 'README.md', time: 0, compress: true, content: once(readme) }
  const { closed, projects = [] } = parts.privacy ?? {}
  const privacy: ExportedPrivacy = { conversations: [], projects }
  for (const local of chosen) {
    const shown = await library.at(account, local)
    // The conversation may be corrupt, or deleted since the export began.
    const tree = shown && (await ignoreCorrupt(library.tree(shown)))
    if (tree?.head.key && closed?.has(local)) privacy.conversations.push({ source: sourceOf(tree.row), key: tree.head.key })
    if (tree) yield* conversationFiles(parts, tree, manifest, files)
    else if (shown)
      manifest.incomplete.push({
        path: fileNameOf(shown.id, shown.head.title, shown.row.created || null),
        what: 'its tree is damaged',
      })
  }
  const notes = parts.withNotes ? await standaloneNotes(library, account) : []
  manifest.counts.notes += notes.length
  if (notes.length > 0) yield personalFile(notesName, notes.at(-1)?.updated ?? 0, { tags: [], notes })
  for (const entries of parts.others ?? []) yield* entries
  if (manifest.incomplete.length > 0) await parts.onIncomplete?.()
  for (const text of parts.damaged ?? []) manifest.incomplete.push({ path: './', what: `damaged: ${text}` })
  if (privacy.conversations.length + projects.length > 0) manifest.private = privacy
  // The manifest is last because it lists everything that could not be read.
  yield { path: manifestName, time: now, compress: true, content: once(`${JSON.stringify(manifest, undefined, 2)}\n`) }
}

async function* conversationFiles(
  parts: ExportDeps,
  tree: ConversationTree,
  manifest: ExportManifest,
  files: BlobFiles,
): AsyncGenerator<ArchiveEntry> {
  const { row, head, id } = tree
  const folder = row.document ? 'documents' : 'conversations'
  const name = fileNameOf(id, head.title, row.created || row.updated || null)
  const path = `${folder}/${name}`
  const time = row.updated || row.created
  const messages = messageReader(parts.library, tree)
  const personal = await ignoreCorrupt(personalOf(parts.library, tree, messages))

  yield { path: `${path}.json`, time, compress: true, content: pieces(jsonOf(parts.library, tree, messages, files)) }
  yield {
    path: `${path}.md`,
    time,
    compress: true,
    content: readableText(markdownOf({ tree, messages, personal, fileOf: files.pathOf })),
  }
  if (personal) yield personalFile(name, time, personal)
  yield* files.fresh(time)

  manifest.counts[folder]++
  manifest.counts.messages += tree.entries.length - messages.lost
  manifest.counts.notes += personal?.notes.length ?? 0
  if (messages.lost > 0) manifest.incomplete.push({ path: `${path}.json`, what: `${messages.lost} messages are damaged or gone` })
}

const personalFile = (name: string, time: number, personal: ExportedPersonal): ArchiveEntry => ({
  path: `personal/${name}.json`,
  time,
  compress: true,
  content: once(`${JSON.stringify(personal, undefined, 1)}\n`),
})

/** Streams a `Conversation` as JSON, one message per line, and registers its attachments with `files`. */
async function* jsonOf(
  library: Library,
  tree: ConversationTree,
  messages: MessageReader,
  files: BlobFiles,
): AsyncGenerator<string> {
  const fields = JSON.stringify(await fieldsOf(library, tree, messages))
  yield `${fields.slice(0, -1)},"messages":[`
  let between = '\n'
  for await (const [, message] of messages.each(tree.entries)) {
    for (const part of message.parts) if (part.type === 'attachment') await files.meet(part)
    yield between + JSON.stringify(message)
    between = ',\n'
  }
  yield '\n]}\n'
}

/** Attachment files. Each is written once, after the first conversation that references it. */
interface BlobFiles {
  meet(attachment: Attachment): Promise<void>
  /** Archive path of a registered attachment, if its file is available. */
  pathOf(attachment: Attachment): string | undefined
  /** Entries for the files registered since the last call. */
  fresh(time: number): AsyncIterable<ArchiveEntry>
}

function blobFiles({ blobs, account }: ExportDeps, manifest: ExportManifest, damaged: ReadonlySet<BlobId>): BlobFiles {
  /** Null if the file is not on this node. */
  const paths = new Map<string, string | null>()
  let waiting: { id: BlobId; path: string; size: number; mime: string }[] = []

  async function* bytesOf(id: BlobId, path: string): AsyncGenerator<Uint8Array> {
    const source = blobs.read(account.did, id)[Symbol.asyncIterator]()
    try {
      for (;;) {
        const next = await ignoreCorrupt(source.next())
        if (!next) manifest.incomplete.push({ path, what: 'the file is damaged' })
        if (!next || next.done) return
        yield next.value
      }
    } finally {
      await source.return?.()
    }
  }
  return {
    async meet({ blob, name, mime }) {
      if (blob === undefined || paths.has(blob)) return
      const id = blob as BlobId
      const path = blobPathOf(blob, name, mime)
      const size = damaged.has(id) ? undefined : await ignoreCorrupt(blobs.size(account.did, id))
      paths.set(blob, size === undefined ? null : path)
      if (size === undefined) manifest.incomplete.push({ path, what: 'the file is not on this node, or damaged' })
      else waiting.push({ id, path, size, mime })
    },
    pathOf: ({ blob }) => (blob === undefined ? undefined : (paths.get(blob) ?? undefined)),
    async *fresh(time) {
      const now = waiting
      waiting = []
      for (const { id, path, size, mime } of now) {
        manifest.counts.blobs++
        yield { path, time, size, compress: size <= LARGE && !isCompressed(mime), content: bytesOf(id, path) }
      }
    },
  }
}

async function* pieces(texts: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  for await (const text of texts) if (text !== '') yield Buffer.from(text)
}
/** Replaces control characters, which make editors and importers treat a file as binary. */
export async function* readableText(texts: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  for await (const text of texts) yield Buffer.from(text.replace(/[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/g, '\ufffd'))
}
async function* once(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text)
}

const readme = `# Your conversations

This archive contains the data you exported from VIVIM.

- \`conversations/\`: each conversation twice, as a Markdown page to read and as JSON with every branch and detail.
- \`documents/\`: projects, memories and the like, in the same two forms.
- \`personal/\`: your own titles, tags, notes and stars, under the name of the conversation that they belong to.
- \`blobs/\`: pictures and other files. The pages link to them.
- \`social/\`: your profile, people, circles, posts and replies, if you have a profile. \`social/posts/README.md\` lists the posts. Only a backup restores these.
- \`vivim-export.json\`: what the archive holds, and what could not be read.

Importing the archive into a VIVIM node restores these conversations, with your tags, notes and stars. What is private stays private.

**It is not encrypted.** Anyone with the file can read it.
`
