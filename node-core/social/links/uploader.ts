/** Uploads a share to a link host. Only a call does this: nothing is ever uploaded in the background. */
import type { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import type { webLinks } from '../../contract/api/social/web-links.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { siteInviteLink } from '../../contract/site.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { parseHost } from '../../contract/social/links/address.ts'
import { newSecret } from '../../contract/social/links/cipher.ts'
import { latestEnd } from '../../contract/social/links/lifetime.ts'
import { patiently } from '../../contract/social/links/privatebin.ts'
import { newAuthorKeys } from '../../contract/social/links/replies.ts'
import { encryptUpload } from '../../contract/social/links/upload.ts'
import type { LinkedShare } from '../sharing/index.ts'
import type { LinksDeps } from './deps.ts'
import type { Hosts } from './hosts.ts'
import { formattedPage, plainPage } from './page.ts'
import { chosenHost, isLive, keyOf, type StoredUpload, uploads } from './store.ts'
import type { Watcher } from './watcher.ts'

type Request = z.output<(typeof webLinks)['web-links.upload']['input']>

const dateOf = (time: number): string => `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`

export async function uploadShare(
  { context, invites, sharing }: LinksDeps,
  { hosts, watcher }: { hosts: Hosts; watcher: Watcher },
  account: Did,
  { share: id, host: given, invite: givenInvite, files: withFiles, language }: Request,
): Promise<void> {
  const { clock, random } = context
  const records = context.records(account)
  async function requireOpen(): Promise<LinkedShare> {
    const share = await sharing.linkedShare(account, id)
    if (!share) throw new VivimError('not-found')
    if (share.hasViewLimit) throw new VivimError('link-cannot-host')
    if (!share.isOpen) throw new VivimError('link-not-ready')
    return share
  }
  const share = await requireOpen()
  const earlier = await watcher.uploadsOf(account, id)
  const address = given ?? (await records.get(chosenHost, 'host'))?.url
  if (!address) throw new VivimError('bad-request', 'Choose a link host first.')
  // A repeated call, as after a lost answer, makes no second upload.
  if (earlier.some((one) => isLive(one, share, clock.now()) && one.host === parseHost(address) && one.link.files === withFiles))
    return

  const isUnused = async (link: string) => (await invites.shareOf(account, link).catch(ignoreErrors())) === id
  if (givenInvite && !(await isUnused(givenInvite))) throw new VivimError('not-found', 'The invite does not lead to this share.')
  const kept = earlier.findLast(({ link }) => link?.invite)?.link?.invite
  const invite = findInvite(givenInvite ?? (kept && (await isUnused(kept)) ? kept : ''))?.link

  const offer = await hosts.offerOf(address)
  const asked = share.expires
  const latest = latestEnd(asked, clock.now())
  const lifetime = offer.lifetimes.findLast(({ ms }) => clock.now() + ms <= latest)
  if (!lifetime) throw new VivimError('link-host-expiry', 'It offers no lifetime that is short enough. Nothing was uploaded.')

  const contents = await share.contents()
  const keys = { secret: newSecret(random), ...(await newAuthorKeys()) }
  const upload = {
    ...contents,
    files: contents.files.map((bytes) => (withFiles ? bytes : null)),
    invite,
    publicKey: keys.publicKey,
    maySave: share.maySave,
  }
  const site = context.config.siteUrl
  const replies = share.takesReplies && offer.replies
  const inviteUrl = invite && site && contents.author ? siteInviteLink(site, invite, contents.author) : invite
  const options = { invite: inviteUrl, hasReplies: replies, hasFiles: withFiles }
  const text =
    offer.formatter === 'markdown' ? (await formattedPage(upload, language, options)).html : plainPage(upload, language, options)
  const encrypted = await encryptUpload(keys.secret, upload, { ...offer, text, hasReplies: replies }, random)

  const host = hosts.at(offer.url)
  const made = await patiently(hosts.wait, async () => {
    if ((await requireOpen()).edition !== share.edition) throw new VivimError('conflict', 'The share was changed meanwhile.')
    return await host.create(encrypted, lifetime.name)
  })
  // Until here the secret is only in memory. If the process dies, nobody can ever read the upload.
  const stored: StoredUpload = {
    share: id,
    host: offer.url,
    id: made.id,
    stage: 'unchecked',
    created: clock.now(),
    edition: share.edition,
    linkKey: share.linkKey,
    asked,
    deleteToken: made.deletetoken,
  }
  await withAllowance('protective', () =>
    records.update(async (batch) => {
      // Replacing a record would lose the token of an earlier upload.
      if (await batch.get(uploads, keyOf(stored))) throw new VivimError('link-host-invalid')
      batch.put(uploads, keyOf(stored), stored)
    }),
  )
  try {
    const document = await host.read(made.id)
    if (document?.ct !== encrypted.ct) throw new VivimError('link-host-invalid', 'It did not keep the upload.')
    const seconds = document.meta.time_to_live
    const expires = seconds === undefined ? null : Math.round(clock.now() + seconds * 1000)
    if ((expires ?? Infinity) > latest) {
      const until = expires === null ? 'without an end' : `until ${dateOf(expires)}`
      throw new VivimError(
        'link-host-expiry',
        `It would keep the upload ${until}. VIVIM discarded the key and told it to delete the upload.`,
      )
    }
    const link = { expires, bytes: document.ct.length, replies, files: withFiles, maySave: upload.maySave, invite }
    await watcher.change(account, stored, ['unchecked'], { stage: 'live', link, keys })
  } catch (error) {
    await watcher.change(account, stored, ['unchecked'], { stage: 'deleting' })
    throw error
  } finally {
    // The share may also have been revoked meanwhile.
    await watcher.settle(account, id)
  }
}
