/** A live share as the page that a friend on Delta Chat gets: a shared file without its manifest and invite. */

import type { Did } from '../../../contract/ids.ts'
import type { Card } from '../../../contract/social/card.ts'
import { cardOf } from '../../../contract/social/card.ts'
import { isImage } from '../../../render/job.ts'
import type { PageLanguage } from '../../../render/language.ts'
import { loadAccess, requireApplied, stateOf } from '../store/access.ts'
import type { AccessServices } from '../store/services.ts'

/** An own share as a friend on Delta Chat gets it. */
export interface PhoneShare {
  /** Changes with the content. */
  readonly edition: string
  readonly card: Card
  readonly hasStakeholders: boolean
  readonly isPublic: boolean
  /** Only those who were sent it before may get it. */
  readonly isOnRestoreHold: boolean
  /** The page holds pictures of up to `pictureBytes` in all. It only names the other attachments, which are in `files`. */
  page(
    language: PageLanguage,
    pictureBytes: number,
  ): Promise<{ html: string; files: { name: string; mime: string; bytes: Uint8Array }[] }>
}

import { writePage } from './file-plain.ts'

export async function phoneShareOf(deps: AccessServices, account: Did, id: string): Promise<PhoneShare | undefined> {
  const access = await loadAccess(deps, account, id)
  if (!access?.share.snapshot || stateOf(access) !== 'active') return undefined
  requireApplied(access.share)
  const { policy, snapshot, stakeholders, created } = access.share
  if (policy.maxViews !== null || !policy.permissions.view) return undefined
  return {
    edition: snapshot.package.blob,
    card: cardOf(snapshot),
    hasStakeholders: stakeholders.length > 0,
    isPublic: policy.public,
    isOnRestoreHold: access.isOnRestoreHold === true,
    async page(language, pictureBytes) {
      const { content: whole, files, highlight } = await deps.openPackage(account, { id, author: account }, snapshot.package)
      // A quoted member of a circle cannot see that a phone reads along.
      const content = whole.quote?.author === account ? whole : { ...whole, quote: undefined }
      const { name, handle } = await deps.people.requireProfile(account)
      const published = access.progress.published ?? created
      // The apps cannot open a page's download links.
      const apart = new Map<number, { name: string; mime: string; bytes: Uint8Array }>()
      let room = pictureBytes
      for (const [index, { name: fileName, mime }] of content.attachments.entries()) {
        const bytes = files[index] ?? new Uint8Array()
        if (isImage(mime) && bytes.length <= room) room -= bytes.length
        else apart.set(index, { name: fileName, mime, bytes })
      }
      const page = await writePage(
        { content, highlight, files, author: { name, handle }, published },
        { language, inChat: true, apart },
      )
      return { html: `${page}</body></html>\n`, files: [...apart.values()] }
    },
  }
}
