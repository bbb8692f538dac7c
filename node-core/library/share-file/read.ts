/** Reads the data block of a share that was saved as an HTML file. */
import { hash } from 'node:crypto'
import { gunzipSync } from 'node:zlib'
import { z } from 'zod'
import type { Did } from '../../contract/ids.ts'
import { postLimits, storedPost } from '../../contract/social/post.ts'
import { withFacts } from '../../contract/social/post-facts.ts'
import { manifest as packageManifest, type SharePackage, withoutFileUrls } from '../../contract/social/share-package.ts'
import { signerOf } from './signature.ts'

export const DATA_BLOCK = '<script type="application/vnd.vivim.share"'
/** What makes a file's content the same post as its author's. An import ignores it. */
export const filePost = storedPost
  .pick({ key: true, published: true, updated: true, expires: true, permissions: true, extent: true })
  .extend({ statement: z.base64().max(64 * 1024) })
export type FilePost = z.output<typeof filePost>
const manifestSchema = packageManifest.extend({
  version: z.literal(1),
  page: z.string(),
  post: filePost.optional(),
  /**
   * Used instead of `facts` in a file with `post`. Release 0.8.0 would include `facts` when it checks the post's statement, and
   * earlier releases would not.
   */
  postFacts: packageManifest.shape.facts,
})

/** Ignores carriage returns, which mail programs and version control add. */
export const pageHash = (page: string): string => hash('sha256', page.replaceAll('\r', ''), 'base64url')

/** Reads the file as text, never as a page. Undefined if it was altered or cut short. */
export function readShareFile(
  html: string,
): (SharePackage & { signer: Did | undefined; post: FilePost | undefined }) | undefined {
  const at = html.lastIndexOf(DATA_BLOCK)
  const block = /^ data-signature="([\w+/=]*)">([\w+/=]+)<\/script><\/body><\/html>\s*$/.exec(html.slice(at + DATA_BLOCK.length))
  const [, signature = '', data = ''] = block ?? []
  const page = html.slice(0, at)
  try {
    const manifest = gunzipSync(Buffer.from(data, 'base64'), { maxOutputLength: postLimits.packageBytes }).toString()
    const parsed = manifestSchema.parse(JSON.parse(manifest))
    const { content, postFacts, facts = postFacts, highlight, author, published, post, page: expected } = parsed
    const signer = signature ? signerOf(manifest, signature, published) : undefined
    if (expected !== pageHash(page) || (signature && !signer)) return undefined
    const files = content.attachments.map((_, index) => {
      const end = page.indexOf(`" data-file="${index}"`)
      return end < 0 ? new Uint8Array() : Buffer.from(page.slice(page.lastIndexOf(',', end) + 1, end), 'base64')
    })
    return { content: withFacts(withoutFileUrls(content), facts), highlight, author, published, files, signer, post }
  } catch {
    return undefined
  }
}
