/** Imports a share that was saved as an HTML file. Only its data block is read, so no script of the file ever runs. */
import type { Conversation, Part } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { creditLine, messagesOf } from '../../../../contract/social/post-messages.ts'
import { MAX_FILE_BYTES, shareFileKind } from '../../../../contract/social/share-file.ts'
import { embedded } from '../embedded.ts'
import type { ExportFile, Format, FormatContext, ImportItem } from '../format.ts'
import { fileFormat } from '../shared/file-format.ts'
import { digestOf } from '../shared/linear.ts'

export const shareFile: Format = fileFormat({
  source: 'vivim',
  name: 'vivim-share',
  endings: ['.html', '.htm'],
  matches: (head) => shareFileKind(head) !== undefined,
  async *read(file, context) {
    yield await readFile(file, context)
  },
})

async function readFile(file: ExportFile, context: FormatContext): Promise<ImportItem | Conversation> {
  const ref = file.path
  const html = new TextDecoder().decode(await file.bytes(MAX_FILE_BYTES, context.signal))
  if (shareFileKind(html) === 'encrypted') return { type: 'unreadable', ref, reason: importReason('share-encrypted') }
  const { readShareFile } = await import('../../../share-file/index.ts')
  const share = await readShareFile(html)
  if (!share) return { type: 'unreadable', ref, reason: importReason('share-altered') }
  const { content, files, author, published, signer } = share
  const attachments: Part[] = []
  for (const [index, { name, mime, kind, alt }] of content.attachments.entries())
    attachments.push(await embedded(files[index]?.toBase64() ?? '', { name, mime, kind, text: alt }, context))
  // The verdict comes first, because the file's writer chose the name.
  const verdict = signer ? `Signature verified: ${signer}` : 'This file is not signed, so its author is not verified.'
  const credit = author && creditLine(author)
  const texts = [verdict, credit, content.warning && `Content warning: ${content.warning}`, content.comment]
  return {
    source: 'vivim',
    // Derived from the whole share, so that no file can replace another one's conversation.
    key: `share-file-${digestOf([content, attachments, author, signer])}`,
    ...(content.title && { title: content.title }),
    created: published,
    updated: published,
    tags: ['saved'],
    ...messagesOf(content, attachments, texts),
    extra: { savedFrom: { audience: 'file', ...(signer && { author: signer }), ...(author && { handle: author.handle }) } },
  }
}
