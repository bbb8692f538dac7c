/** `shares.file`: the previewed content as one HTML file. It stores and sends nothing. */

import type { z } from 'zod'
import { requireNamesRead } from '../../../contract/api/models.ts'
import type { ShareSource, shares } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Output } from '../../../contract/method.ts'
import { decoded } from '../../../contract/method.ts'
import { chosenRange } from '../../../contract/social/highlight.ts'
import type { PostContent } from '../../../contract/social/post.ts'
import { requireSavedAudience } from '../../../contract/social/saved-copy.ts'
import { MAX_FILE_BYTES } from '../../../contract/social/share-file.ts'
import type { FileSigner } from '../../../library/share-file/index.ts'
import { createCredentials } from '../../../network/delivery/index.ts'
import type { PageLanguage } from '../../../render/language.ts'
import { prepareEdit } from '../content/prepare.ts'
import type { AccountCall } from '../content/select.ts'
import { editableShare } from '../editing/save-share.ts'
import { savedTextsIn } from '../editing/saved-copies.ts'
import { chooseHighlight } from '../rules/highlight.ts'
import { encryptShareFile } from './file-encrypted.ts'
import { writeShareFile } from './file-plain.ts'
import type { OutsideServices } from './services.ts'

type Method = (typeof shares)['shares.file']

export async function signerFor({ context }: Pick<OutsideServices, 'context'>, account: Did): Promise<FileSigner> {
  const { chain } = await createCredentials(context)(account)
  if (!chain) throw new VivimError('forbidden', 'This node’s device may not share.')
  return { ...chain, account, key: context.accountOf(account).deviceKey }
}

export async function exportShare(
  deps: OutsideServices,
  { share, digest, passphrase, withName, withInvite, language = 'en', ...source }: z.output<Method['input']>,
  call: AccountCall,
): Promise<Output<Method>> {
  const old = share ? await editableShare(deps, call.account, share) : undefined
  const prepare = (given: ShareSource): ReturnType<typeof prepareEdit> => prepareEdit(deps, call, given, old)
  if (source.stakeholders?.length) throw new VivimError('bad-request', 'A file cannot wait for consent. Ask before you save it.')
  const anonymous = source.anonymous ?? !(withName || withInvite)
  const prepared = await prepare({ ...source, anonymous })
  const { content, bodies, digest: actual, nameModel } = prepared
  requireNamesRead({ nameModel })
  requireSavedAudience(await savedTextsIn(deps, call, prepared.source), { link: true })
  if (content.units.length === 0 && !content.comment) throw new VivimError('bad-request', 'There is nothing to share.')
  // A preview that did not ask for `anonymous` still counts: the file lacks only the user's own name.
  if (digest && digest !== actual && digest !== (await prepare(source)).digest)
    throw new VivimError('conflict', 'The content differs from the preview. Preview it again.')
  const profile = withName || withInvite ? await deps.people.requireProfile(call.account) : undefined
  const plain = await writeShareFile(
    {
      content,
      highlight: chosenRange(chooseHighlight(prepared, source)),
      files: bodies,
      author: profile && { name: profile.name, handle: profile.handle },
      published: deps.context.clock.now(),
    },
    {
      language,
      site: deps.context.config.siteUrl,
      signer: profile && (await signerFor(deps, call.account)),
      invite: withInvite ? decoded(await deps.invite({}, call)).link : undefined,
    },
  )
  return await finishFile(deps, plain, content, { passphrase, language })
}

/** Checks the size, encrypts the file if there is a passphrase, and names it. */
export async function finishFile(
  deps: Pick<OutsideServices, 'context'>,
  plain: string,
  content: PostContent,
  { passphrase, language }: { passphrase: string | undefined; language: PageLanguage },
): Promise<Output<Method>> {
  if (Buffer.byteLength(plain) > MAX_FILE_BYTES) throw new VivimError('too-large', 'A shared file can have 128 MiB.')
  const html = passphrase ? await encryptShareFile(plain, passphrase, language, deps.context.random) : plain
  // The name of an encrypted file must not give its title away.
  const title = passphrase || content.warning ? '' : (content.title ?? '')
  const stem = [...(title.match(/[\p{L}\p{M}\p{N}]+/gu) ?? ['conversation']).join('-')].slice(0, 60).join('')
  return { name: `${stem}.html`, html }
}
