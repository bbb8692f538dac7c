/** A share as a message on a phone: a short text, with the page as its HTML part. Files that the page cannot hold follow it. */

import { hash } from 'node:crypto'
import { VivimError } from '../../contract/errors.ts'
import { type Card, partLines } from '../../contract/social/card.ts'
import type { PostContent } from '../../contract/social/post.ts'
import { stripMarkdown } from '../../text/strip-markdown.ts'
import type { PhoneShare } from '../sharing/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { FormerChats } from './former.ts'
import { adoptOlder, awaitProof, type Sending, sendAbout } from './pending.ts'
import { earlyShares, type Item, type MailRecord, mailKey, mails, mailsOf, peers, pendingItems } from './records.ts'
import { LARGE_FILE_BYTES, mailIdOf, type Session } from './session.ts'
import { type Language, texts } from './texts.ts'
import { type Draft, shorten } from './wire/compose.ts'

/** A page or a file of this size still fits into a relay's largest mail. */
export const MAX_SENT_BYTES = 15 * 1024 * 1024
/** The apps cut a text at 38 lines of 100 characters. */
const lengths = { comment: 1000, warning: 200 }
const PASSAGE_LINES = 8

export const titleOf = ({ warning, title, comment }: PostContent): string => warning || title || comment || ''

function shareText(
  { warning, comment = '', title, question, highlight, parts, assistant, length }: Card,
  language: Language,
): string {
  const passage = stripMarkdown({ text: highlight?.text ?? '', marks: [] })
    .text.trim()
    .split(/\s*\n/)
  const shown = passage.length > PASSAGE_LINES ? [...passage.slice(0, PASSAGE_LINES), '…'] : passage
  const facts = [assistant, length && texts[language].length(length)].filter(Boolean).join(' · ')
  const lines = warning
    ? [`⚠️ ${shorten(warning, lengths.warning)}`]
    : [
        shorten(comment, lengths.comment),
        title,
        parts && partLines(parts).join('\n'),
        question && `“${question}”`,
        shown.join('\n'),
        facts,
      ]
  return [...lines, texts[language].shareHint].filter(Boolean).join('\n\n')
}

/** The `draft` is undefined if the page is too large for a mail. */
export async function shareMails(id: string, share: PhoneShare, language: Language) {
  // The apps would show a picture that is sent apart, whatever the warning says.
  const { html, files } = await share.page(language, share.card.warning ? Infinity : LARGE_FILE_BYTES)
  const draft: Draft = { id, text: shareText(share.card, language), html }
  return {
    draft: Buffer.byteLength(html) > MAX_SENT_BYTES ? undefined : draft,
    files: new Map(files.map((file) => [hash('sha256', file.name + hash('sha256', file.bytes)).slice(0, 32), file])),
  }
}

export const isDeleted = ({ edition }: MailRecord): boolean => edition === ''

/** Deletes messages on the phone. Their records stay, because a quote of them may be on its way. `isAll`: none is left. */
export async function remove(deps: DeltaChatDeps, sending: Sending, item: Item, copies: readonly MailRecord[], isAll: boolean) {
  if (copies.length === 0) return
  const { session, peer, cause } = sending
  const deletes = copies.map(({ mail }) => mail)
  await sendAbout(deps, sending, item, { id: mailIdOf(cause, peer.id, 'delete', ...deletes), text: '🚮', deletes }, isAll)
  await deps.context.records(session.account).update((batch) => {
    for (const copy of copies) batch.put(mails, mailKey(peer.id, copy.mail), { ...copy, edition: '' })
  })
}

export function createShares(deps: DeltaChatDeps, withdraw: FormerChats) {
  const { records, clock } = deps.context
  const { sharing } = deps

  /** Undefined unless the phone may have the share now. */
  async function allowedShare({ session: { account }, peer }: Sending, id: string): Promise<PhoneShare | undefined> {
    if (!(await sharing.authorize(account, id, peer.id, 'view')).allowed) return undefined
    const share = await sharing.phoneShare(account, id)
    // A public share stays with those who had it. Nobody else would get its revocation.
    return (share?.isPublic || share?.isOnRestoreHold) && !(await sharing.recipients(account, id)).includes(peer.id)
      ? undefined
      : share
  }

  const save = ({ session, peer }: Sending, copy: MailRecord, change: Partial<MailRecord>): Promise<void> =>
    records(session.account).update(async (batch) => {
      const key = mailKey(peer.id, copy.mail)
      batch.put(mails, key, { ...((await batch.get(mails, key)) ?? copy), ...change })
    })

  /** Sends a new message, or the same one again. The phone ignores a Message-ID that it has. */
  async function sendCopy(sending: Sending, id: string, draft: Draft, state: Partial<MailRecord>): Promise<MailRecord> {
    const { file } = state
    const copy: MailRecord = { peer: sending.peer.id, mail: draft.id, kind: 'post', id, isOwn: true, time: clock.now(), file }
    // Noted first, so that a revocation finds a mail that left just before a crash.
    await save(sending, copy, {})
    await sendAbout(deps, sending, { kind: 'post', id }, draft)
    await save(sending, copy, state)
    return copy
  }

  async function sendEdition(sending: Sending, id: string, share: PhoneShare, all: readonly MailRecord[]): Promise<void> {
    const { peer, cause, again } = sending
    const item = { kind: 'post', id } as const
    const sent = all.findLast(({ edition, file }) => edition && !file)
    const mail = mailIdOf(cause, peer.id, share.edition)
    const { draft, files } = await shareMails(mail, share, peer.language)
    const isKept = (copy: MailRecord): boolean =>
      !!draft && (copy.file ? files.has(copy.file) : copy === sent || copy.mail === mail)
    const outdated = all.filter((copy) => (isDeleted(copy) ? again : !isKept(copy)))
    await remove(deps, sending, item, outdated, !draft)
    if (!draft) throw new VivimError('too-large')

    const { edition } = share
    const lacksFiles = files.size > 0
    const copy = sent ?? (await sendCopy(sending, id, draft, { edition, lacksFiles }))
    if (sent && again && !sent.isSeen) await sendAbout(deps, sending, item, { ...draft, id: sent.mail })
    if (sent && (sent.edition !== edition || (again && sent.isEdited))) {
      await sendAbout(deps, sending, item, { ...draft, edits: sent.mail })
      await save(sending, sent, { edition, isEdited: true, lacksFiles })
    }
    for (const [name, file] of files) {
      const before = all.find((one) => one.file === name && !isDeleted(one))
      if (file.bytes.length > MAX_SENT_BYTES || (before?.edition && (!again || before.isSeen))) continue
      const message = { id: before?.mail ?? mailIdOf(cause, peer.id, name), text: '', file, quote: { id: copy.mail, text: '' } }
      await sendCopy(sending, id, message, { edition, file: name })
    }
    if (lacksFiles || copy.lacksFiles) await save(sending, copy, { lacksFiles: false })
    if (files.values().some(({ bytes }) => bytes.length > MAX_SENT_BYTES)) throw new VivimError('too-large')
  }

  /** Brings the phone's copy up to date: sends, replaces or deletes it. Error: `too-large`. */
  async function update(sending: Sending, id: string): Promise<void> {
    const { session, peer, again } = sending
    const { get, update: write } = records(session.account)
    const all = await mailsOf(records(session.account), peer.id, id)
    const share = await allowedShare(sending, id)
    await withdraw(sending, { kind: 'post', id }, share)
    const sent = all.findLast(({ edition, file }) => edition && !file)
    const live = all.filter((copy) => again || !isDeleted(copy))
    if (!share && live.length > 0) return await remove(deps, sending, { kind: 'post', id }, live, true)
    if (share && (again || sent?.edition !== share.edition || sent.lacksFiles)) {
      // An edit alone would change nothing if the share has expired at the friend's relay.
      const pending = await get(pendingItems, mailKey(peer.id, id))
      const isExpired = pending && !pending.wasOnline && pending.expires <= clock.now()
      return await sendEdition(isExpired && !again ? { ...sending, again: { hasBegun: false } } : sending, id, share, all)
    }
    // No new mail was needed, so the proof of the earlier ones counts.
    await write(async (batch) => {
      await adoptOlder(batch, peer.id)
      await awaitProof(batch, sending, id)
    })
  }

  /**
   * A phone drops a share that its key has overtaken, and a later core may drop every share that is sent before the key. So one that
   * was not seen is deleted, and sent again as a new message.
   */
  async function settleEarly(session: Session, who: string, { share, mail }: { share: string; mail: string }): Promise<void> {
    const { get, update: write } = records(session.account)
    const [peer, copy] = [await get(peers, who), await get(mails, mailKey(who, mail))]
    if (peer?.identity === session.identity.fingerprint && copy) {
      const sending = { session, peer, cause: mail }
      if (!copy.isSeen && !isDeleted(copy)) await remove(deps, sending, { kind: 'post', id: share }, [copy], true)
      await update(sending, share)
    }
    await write((batch) => batch.delete(earlyShares, who))
  }

  return { update, settleEarly }
}
