/**
 * A share as one HTML file: the rendered page, then a data block that no browser runs. The block's manifest holds the content
 * and the hash of the page, so a signature covers what a reader sees as well as what an import stores.
 */

import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { VivimError } from '../../../contract/errors.ts'
import { siteInviteLink } from '../../../contract/site.ts'
import { cardOf } from '../../../contract/social/card.ts'
import { highlightIn } from '../../../contract/social/highlight.ts'
import { postLimits } from '../../../contract/social/post.ts'
import { splitFacts } from '../../../contract/social/post-facts.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { DATA_BLOCK, type FilePost, type FileSigner, pageHash, signManifest } from '../../../library/share-file/index.ts'
import { isImage } from '../../../render/job.ts'
import { type PageLanguage, pageMessages } from '../../../render/language.ts'
import { renderPage } from '../../../render/render-page.ts'
import { fileHead } from './file-head.ts'

interface FileOptions {
  language: PageLanguage
  signer?: FileSigner | undefined
  invite?: string | undefined
  /** The same invite for Delta Chat. */
  phoneLink?: string | undefined
  /** The page is read inside Delta Chat, so it does not say how to get VIVIM. */
  inChat?: boolean
  /** The indexes of the attachments that the page only names. */
  apart?: { has(index: number): boolean }
  /** The live post that the invite leads to. */
  post?: FilePost | undefined
  /** Where to get VIVIM. */
  site?: string | undefined
}

/** The document up to the end of its visible content. */
export async function writePage(
  { content, highlight: range, files, author, published }: SharePackage,
  { language, invite, phoneLink, inChat, apart, post, site }: FileOptions,
): Promise<string> {
  const urls = content.attachments.map(({ mime }, index) =>
    apart?.has(index)
      ? null
      : `data:${isImage(mime) ? mime : 'application/octet-stream'};base64,${files[index]?.toBase64() ?? ''}`,
  )
  const name = author && (author.name || author.handle)
  const highlight = highlightIn(content, range)
  const body = await renderPage({
    language,
    site: inChat ? undefined : (site ?? null),
    invite:
      name && invite
        ? { name, link: site ? siteInviteLink(site, invite, author) : invite, canReply: post !== undefined, phoneLink }
        : undefined,
    blocks: [
      {
        kind: 'article',
        content,
        highlight,
        files: urls,
        published,
        author: name ? { name, address: author.handle } : undefined,
      },
    ],
  })
  const head = fileHead(language, cardOf({ content, highlight }).title ?? pageMessages[language]['content.page.shared'])
  // Control characters can drive a terminal that prints the file.
  return (head + body).replaceAll(/[^\P{Cc}\n\t]/gu, '')
}

/** Error: `too-large`. */
export async function writeShareFile(whole: SharePackage, options: FileOptions): Promise<string> {
  const { files: _files, ...share } = whole
  const { signer, post } = options
  if (Buffer.byteLength(JSON.stringify(share)) > postLimits.packageBytes - 1024)
    throw new VivimError('too-large', 'A share can hold 32 MiB.')
  const page = await writePage(whole, options)
  const { content, facts } = splitFacts(share.content)
  const factsField = post ? { postFacts: facts } : { facts }
  const manifest = JSON.stringify({ version: 1, ...share, content, ...factsField, post, page: pageHash(page) })
  const data = (await promisify(gzip)(manifest)).toString('base64')
  return `${page}${DATA_BLOCK} data-signature="${signer ? signManifest(manifest, signer) : ''}">${data}</script></body></html>\n`
}
