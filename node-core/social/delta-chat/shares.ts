/** A share as a message on a phone: a short text, with the page as its HTML part. */
import { VivimError } from '../../contract/errors.ts'
import type { PostContent } from '../../contract/social/post.ts'
import type { PhoneShare } from '../sharing/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { earlyShares, type MailRecord, mailKey, mails, mailsOf, type Peer, peers } from './records.ts'
import { mailIdOf, type Session, sendMail } from './session.ts'
import { type Language, texts } from './texts.ts'
import { type Draft, shorten } from './wire/compose.ts'

/** A page or a file of this size still fits into a relay's largest mail. */
export const MAX_SENT_BYTES = 15 * 1024 * 1024
/** The apps cut a text at 38 lines of 100 characters. */
const lengths = { comment: 1000, title: 200, question: 300 }

export const titleOf = ({ warning, title, comment }: PostContent): string => warning || title || comment || ''

function shareText({ warning, comment = '', title = '', units }: PostContent, language: Language): string {
  const question = units.find(({ role, kind }) => role === 'user' && kind === 'prose')?.text ?? ''
  const opening = shorten(question, lengths.question)
  const lines = warning
    ? [`⚠️ ${shorten(warning, lengths.title)}`]
    : [shorten(comment, lengths.comment), shorten(title, lengths.title), opening && `“${opening}”`]
  return [...lines, texts[language].shareHint].filter(Boolean).join('\n\n')
}

/** Undefined if the page is too large for a mail. */
export async function shareDraft(id: string, share: PhoneShare, language: Language): Promise<Draft | undefined> {
  const html = await share.page(language)
  return Buffer.byteLength(html) > MAX_SENT_BYTES ? undefined : { id, text: shareText(share.excerpt, language), html }
}

export function createShares(deps: DeltaChatDeps) {
  const { records, clock } = deps.context
  const { sharing } = deps

  /** Deletes messages on the phone. Their records stay, because a quote of them may be on its way. */
  async function remove(session: Session, peer: Peer, cause: string, copies: readonly MailRecord[]): Promise<void> {
    if (copies.length === 0) return
    const deletes = copies.map(({ mail }) => mail)
    await sendMail(deps, session, peer, { id: mailIdOf(cause, peer.id, 'delete', ...deletes), text: '🚮', deletes })
    await records(session.account).update((batch) => {
      for (const copy of copies) batch.put(mails, mailKey(peer.id, copy.mail), { ...copy, edition: '' })
    })
  }

  /** The copies of a share that the phone may still show. */
  const copiesOf = async ({ account }: Session, peer: Peer, id: string): Promise<MailRecord[]> =>
    (await mailsOf(records(account), peer.id, id)).filter(({ edition }) => edition !== '')

  /**
   * Brings the phone's copy up to date: sends, replaces or deletes it. `cause` makes the Message-IDs. Returns the copy if it was
   * up to date already. Error: `too-large`.
   */
  async function update(session: Session, peer: Peer, id: string, cause: string): Promise<MailRecord | undefined> {
    const { account } = session
    const copies = await copiesOf(session, peer, id)
    const mayView = (await sharing.authorize(account, id, peer.id, 'view')).allowed
    const share = mayView ? await sharing.phoneShare(account, id) : undefined
    if (!share) return await remove(session, peer, cause, copies).then(() => undefined)
    const sent = copies.findLast(({ edition }) => edition)
    if (sent?.edition === share.edition) return sent
    const mail = mailIdOf(cause, peer.id, share.edition)
    const draft = await shareDraft(mail, share, peer.language)
    const outdated = copies.filter((copy) => copy.mail !== mail && (!draft || copy !== sent))
    await remove(session, peer, cause, outdated)
    if (!draft) throw new VivimError('too-large')
    const copy: MailRecord = sent ?? { peer: peer.id, mail, kind: 'post', id, isOwn: true, time: clock.now() }
    const save = (edition: string | undefined) =>
      records(account).update(async (batch) => {
        const key = mailKey(peer.id, copy.mail)
        batch.put(mails, key, { ...((await batch.get(mails, key)) ?? copy), edition })
      })
    // Noted first, so that a revocation finds a mail that left just before a crash.
    if (!sent) await save(undefined)
    await sendMail(deps, session, peer, { ...draft, ...(sent && { edits: sent.mail }) })
    await save(share.edition)
    return undefined
  }

  /**
   * A phone drops a share that its key has overtaken, and a later core may drop every share that is sent before the key. So one that
   * was not seen is deleted, and sent again as a new message.
   */
  async function settleEarly(session: Session, who: string, { share, mail }: { share: string; mail: string }): Promise<void> {
    const { get, update: write } = records(session.account)
    const [peer, copy] = [await get(peers, who), await get(mails, mailKey(who, mail))]
    if (peer?.identity === session.identity.fingerprint && copy) {
      if (!copy.isSeen && copy.edition !== '') await remove(session, peer, mail, [copy])
      await update(session, peer, share, mail)
    }
    await write((batch) => batch.delete(earlyShares, who))
  }

  return { update, settleEarly }
}
