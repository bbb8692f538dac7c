/** The format of an upload. `paste` has the text for the host's own page. `vivim` has the share, which that page ignores. */
import { z } from 'zod'
import { count } from '../../api/fields.ts'
import { VivimError } from '../../errors.ts'
import { findInvite, MAX_PASTED_LENGTH } from '../invite-text.ts'
import { postLimits } from '../post.ts'
import { manifest, type SharePackage, withoutFileUrls } from '../share-package.ts'
import { type Compression, decryptMessage, encryptMessage, fromBase64, type Random, toBase64 } from './cipher.ts'
import { type HostDocument, MAX_CIPHERTEXT } from './privatebin.ts'

const MAX_INFLATED_BYTES = 2 * postLimits.packageBytes

export interface Upload extends Omit<SharePackage, 'files'> {
  /** Null for a file that was left out. */
  files: (Uint8Array | null)[]
  /** Verifies the author's replies. */
  publicKey: string
  /** A `vivim://` link. */
  invite?: string | undefined
  /** Whether the share allowed saving when it was uploaded. */
  maySave?: boolean | undefined
}

const body = z.object({
  paste: z.string(),
  vivim: manifest.extend({
    version: z.literal(1),
    /** Base64, or the place and length of that base64 in `paste`, so that a picture is uploaded once. */
    files: z.array(z.union([z.string(), z.tuple([count, count]), z.null()])).max(postLimits.attachments),
    publicKey: z.string().max(200),
    invite: z.string().max(MAX_PASTED_LENGTH).optional(),
    maySave: z.boolean().optional(),
  }),
})

/** Error: `link-too-large`. */
export async function encryptUpload(
  secret: string,
  { files, ...share }: Upload,
  page: { text: string; formatter: string; compression: Compression; hasReplies: boolean },
  random: Random,
): Promise<{ ct: string }> {
  const placed = files.map((bytes) => {
    const text = bytes && toBase64(bytes)
    const at = text ? page.text.indexOf(text) : -1
    return text && at >= 0 ? [at, text.length] : text
  })
  const json = JSON.stringify({ paste: page.text, vivim: { version: 1, ...share, files: placed } })
  if (new Blob([json]).size > MAX_INFLATED_BYTES) throw new VivimError('link-too-large')
  const discussion = page.hasReplies ? 1 : 0
  const encrypted = await encryptMessage(secret, json, random, { settings: [page.formatter, discussion, 0] }, page.compression)
  if (encrypted.ct.length > MAX_CIPHERTEXT) throw new VivimError('link-too-large')
  return encrypted
}

/** Error: `package-invalid`, also for a document that VIVIM did not write. */
export async function decryptUpload(secret: string, document: HostDocument): Promise<Upload & { hasReplies: boolean }> {
  const { paste, vivim } = await decryptMessage(secret, document, body, MAX_INFLATED_BYTES)
  const { version: _version, content, files, invite, ...rest } = vivim
  let room = MAX_INFLATED_BYTES
  function fileAt(index: number): Uint8Array | null {
    const file = files[index] ?? null
    const text = Array.isArray(file) ? paste.slice(file[0], file[0] + file[1]) : file
    // Many files could name the same part of the page.
    room -= text?.length ?? 0
    if (room < 0) throw new RangeError('The files are too large.')
    return text === null ? null : fromBase64(text)
  }
  try {
    return {
      ...rest,
      content: withoutFileUrls(content),
      files: content.attachments.map((_, index) => fileAt(index)),
      invite: invite && findInvite(invite)?.link,
      hasReplies: document.adata[2] === 1,
    }
  } catch (cause) {
    throw new VivimError('package-invalid', undefined, { cause })
  }
}
