/**
 * A share as one HTML file: the rendered page, then a data block that no browser runs. The block's manifest holds the content
 * and the hash of the page, so a signature covers what a reader sees as well as what an import stores.
 */
import { hash } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzipSync, gzip } from 'node:zlib'
import { z } from 'zod'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { postLimits } from '../../../contract/social/post.ts'
import { manifest as packageManifest, type SharePackage, withoutFileUrls } from '../../../contract/social/share-package.ts'
import { isImage } from '../../../render/job.ts'
import { type PageLanguage, pageMessages } from '../../../render/language.ts'
import { renderPage } from '../../../render/render-page.ts'
import { fileHead } from './document.ts'
import { type FileSigner, signerOf, signManifest } from './signature.ts'

const DATA_BLOCK = '<script type="application/vnd.vivim.share"'
const manifestSchema = packageManifest.extend({ version: z.literal(1), page: z.string() })

/** Ignores carriage returns, which mail programs and version control add. */
const hashOf = (page: string): string => hash('sha256', page.replaceAll('\r', ''), 'base64url')

interface FileOptions {
  language: PageLanguage
  signer?: FileSigner | undefined
  invite?: string | undefined
}

/** Error: `too-large`. */
export async function writeShareFile(
  { files, ...share }: SharePackage,
  { language, signer, invite }: FileOptions,
): Promise<string> {
  const { content, author, published } = share
  if (Buffer.byteLength(JSON.stringify(share)) > postLimits.packageBytes - 1024)
    throw new VivimError('too-large', 'A share can hold 32 MiB.')
  const urls = content.attachments.map(
    ({ mime }, index) =>
      `data:${isImage(mime) ? mime : 'application/octet-stream'};base64,${Buffer.from(files[index] ?? []).toString('base64')}`,
  )
  const name = author && (author.name || author.handle)
  const body = await renderPage({
    language,
    invite: name && invite ? { name, link: invite } : undefined,
    blocks: [{ kind: 'article', content, files: urls, published, author: name ? { name, address: author.handle } : undefined }],
  })
  const head = fileHead(language, (!content.warning && content.title) || pageMessages[language]['content.page.shared'])
  // Control characters can drive a terminal that prints the file.
  const page = (head + body).replaceAll(/[^\P{Cc}\n\t]/gu, '')
  const manifest = JSON.stringify({ version: 1, ...share, page: hashOf(page) })
  const data = (await promisify(gzip)(manifest)).toString('base64')
  return `${page}${DATA_BLOCK} data-signature="${signer ? signManifest(manifest, signer) : ''}">${data}</script></body></html>\n`
}

/** Reads the file as text, never as a page. Undefined if it was altered or cut short. */
export function readShareFile(html: string): (SharePackage & { signer: Did | undefined }) | undefined {
  const at = html.lastIndexOf(DATA_BLOCK)
  const block = /^ data-signature="([\w+/=]*)">([\w+/=]+)<\/script><\/body><\/html>\s*$/.exec(html.slice(at + DATA_BLOCK.length))
  const [, signature = '', data = ''] = block ?? []
  const page = html.slice(0, at)
  try {
    const manifest = gunzipSync(Buffer.from(data, 'base64'), { maxOutputLength: postLimits.packageBytes }).toString()
    const { content, author, published, page: expected } = manifestSchema.parse(JSON.parse(manifest))
    const signer = signature ? signerOf(manifest, signature, published) : undefined
    if (expected !== hashOf(page) || (signature && !signer)) return undefined
    const files = content.attachments.map((_, index) => {
      const end = page.indexOf(`" data-file="${index}"`)
      return end < 0 ? new Uint8Array() : Buffer.from(page.slice(page.lastIndexOf(',', end) + 1, end), 'base64')
    })
    return { content: withoutFileUrls(content), author, published, files, signer }
  } catch {
    return undefined
  }
}
