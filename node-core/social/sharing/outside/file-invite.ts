/** A live share as an HTML file with its one-time invite. The file holds no key of the share or of a circle. */

import { hash } from 'node:crypto'
import { z } from 'zod'
import type { FriendConnection } from '../../../contract/api/social/invites.ts'
import type { shareInvites } from '../../../contract/api/social/share-invites.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Input, Output } from '../../../contract/method.ts'
import { highlightIn } from '../../../contract/social/highlight.ts'
import { findInvite } from '../../../contract/social/invite-text.ts'
import { type PostContent, postContent } from '../../../contract/social/post.ts'
import { splitFacts } from '../../../contract/social/post-facts.ts'
import { inviteInFile, MAX_FILE_BYTES, shareFileKind } from '../../../contract/social/share-file.ts'
import { NONCE_BYTES, sealPackage } from '../../../contract/social/share-package.ts'
import { extentOf } from '../../../contract/social/turns.ts'
import { blobIdOf } from '../../../crypto/blob-id.ts'
import { type FilePost, filePost, readShareFile } from '../../../library/share-file/index.ts'
import { defineStatement, inviterIn } from '../../../network/delivery/index.ts'
import { readAtMost } from '../../../util/bytes.ts'
import { type Receiver, receivedPost } from '../receiving/receive.ts'
import { excerptOf } from '../rules/excerpt.ts'
import { postIdOf } from '../rules/messages.ts'
import { signedContent } from '../rules/signed-fields.ts'
import { loadAccess, postOf, requireApplied, stateOf } from '../store/access.ts'
import { newKey } from '../store/packages.ts'
import type { AccessServices } from '../store/services.ts'
import { finishFile, signerFor } from './file-export.ts'
import { writeShareFile } from './file-plain.ts'
import type { OutsideServices } from './services.ts'

type Method = (typeof shareInvites)['shares.invite-file']

/**
 * Vouches for a share file. Unlike the file's own signature, a statement is checked against the revoked devices that the reader
 * knows of.
 * @since 0.3.0
 */
export const fileStatement = defineStatement('post.file-statement', z.string())
export const fileDigestOf = (key: string, content: PostContent): string =>
  hash('sha256', JSON.stringify([key, signedContent(postContent.parse(content))]))

export async function writeInviteFile(
  deps: AccessServices & Pick<OutsideServices, 'delivery' | 'invites'>,
  account: Did,
  { link, passphrase, language = 'en' }: Input<Method>,
): Promise<Output<Method>> {
  const id = await deps.invites.shareOf(account, link)
  const access = id ? await loadAccess(deps, account, id) : undefined
  if (!id || !access?.share.snapshot) throw new VivimError('not-found', 'The invite leads to no share.')
  requireApplied(access.share)
  const { key, policy, snapshot } = access.share
  if (stateOf(access) !== 'active' || policy.maxViews !== null || !policy.permissions.view)
    throw new VivimError('conflict', 'A file cannot wait for consent or a start time, or count views. Send the link instead.')
  const { content, files, highlight } = await deps.openPackage(account, { id, author: account }, snapshot.package)
  const { name, handle } = await deps.people.requireProfile(account)
  const digest = fileDigestOf(key, splitFacts(content).content)
  const statement = (await deps.delivery.sign(account, fileStatement, digest)).toBase64()
  const plain = await writeShareFile(
    { content, files, highlight, author: { name, handle }, published: deps.context.clock.now() },
    {
      language,
      site: deps.context.config.siteUrl,
      signer: await signerFor(deps, account),
      invite: findInvite(link)?.link,
      phoneLink: await deps.invites.phoneLinkOf(account, link),
      post: filePost.parse({ ...postOf(access, snapshot, policy.permissions), statement }),
    },
  )
  return await finishFile(deps, plain, content, { passphrase, language })
}

async function isFromCurrentDevice(
  { delivery }: Pick<OutsideServices, 'delivery'>,
  account: Did,
  author: Did,
  post: FilePost,
  content: PostContent,
): Promise<boolean> {
  // No revocation is known of a stranger, who stays without a card until they have answered.
  if (!(await delivery.contact(account, author))) return true
  const signed = await delivery
    .verify(account, fileStatement, Buffer.from(post.statement, 'base64'))
    .catch(ignoreErrors('proof-invalid'))
  // Release 0.8.0 signed the content with its facts.
  const versions = [splitFacts(content).content, content]
  return signed?.from === author && versions.some((version) => signed.body === fileDigestOf(post.key, version))
}

export async function acceptInviteFile(
  deps: OutsideServices,
  receiver: Receiver,
  account: Did,
  upload: AsyncIterable<Uint8Array>,
  ask?: boolean,
): Promise<FriendConnection> {
  const tooLarge = (): VivimError => new VivimError('too-large', 'A shared file can have 128 MiB.')
  const html = new TextDecoder().decode(await readAtMost(upload, MAX_FILE_BYTES, tooLarge))
  const kind = shareFileKind(html)
  if (kind !== 'plain') throw new VivimError(kind ? 'file-encrypted' : 'file-without-invite')
  const file = readShareFile(html)
  if (!file) throw new VivimError('file-altered')
  const link = inviteInFile(html)?.link
  if (!link) throw new VivimError('file-without-invite')
  const { signer, post, ...contents } = file
  if (!signer || inviterIn(link)?.account !== signer) throw new VivimError('file-altered')
  if (!post) return await deps.invites.accept(account, link, { ask })
  if (!(await isFromCurrentDevice(deps, account, signer, post, file.content))) throw new VivimError('file-altered')

  const id = postIdOf(signer, post.key)
  const key = newKey(deps)
  const inline = await sealPackage(id, key, contents, deps.context.random(NONCE_BYTES))
  const ref = { blob: blobIdOf(hash('sha256', inline, 'buffer')), size: inline.length, key }
  const connection = await deps.invites.accept(account, link, { post: id, ask })
  // The author's own profile is newer than this, and so is every revision and revocation that they send.
  if (file.author) await deps.people.remember(account, signer, { ...file.author, bio: '', updated: 0 })
  const { statement: _statement, ...fields } = post
  const highlight = highlightIn(file.content, file.highlight)
  const first = receivedPost(signer, {
    ...fields,
    highlight,
    extent: extentOf(file.content.units),
    ...excerptOf(file.content),
    audience: 'direct',
    revision: 0,
    package: ref,
  })
  await receiver.store(account, first, [], { inline })
  const isStored = (await deps.posts.find(account, id)) !== undefined
  return { ...connection, person: await deps.people.person(account, signer), post: isStored ? id : undefined }
}
