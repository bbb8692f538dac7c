/** The one address that a new computer uses until it has the account's mailboxes. The relay deletes it after 90 idle days. */
import { createHmac } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { throwIfCancelled, VivimError } from '../../contract/errors.ts'
import { toBase32 } from '../../contract/ids.ts'
import { addressOn } from '../../contract/mail.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import { MailError, type MailInbox, type MailLogin, type MailNetwork, type MailSubmission } from '../../ports/mail.ts'
import { createLock } from '../../util/lock.ts'
import {
  cipherTextIn,
  composeMail,
  MAX_MAIL_BYTES,
  NAME_LENGTH,
  PASSWORD_LENGTH,
  packItems,
  unpackItems,
  withSender,
} from '../mail/index.ts'
import type { ComputerLink } from './link.ts'
import type { Request } from './wire.ts'

const RETRY_MS = 2000
/** How long closing waits for mail that is being sent or deleted. */
const LAST_MAIL_MS = 5000
const SEND_ATTEMPTS = 5
const MAILS_PER_LISTING = 100

export interface MailboxDeps {
  readonly network: MailNetwork
  readonly clock: Clock
  readonly random: RandomBytes
  /** Determines the address and its password, so that a second attempt creates no second address. */
  readonly seed: Uint8Array
}
export interface TemporaryMailbox extends AsyncDisposable {
  readonly replyTo: Request['replyTo']
  /** Sends one mail to the first computer. It may be lost. */
  send(requests: readonly Uint8Array[]): Promise<void>
}

/** Signs up on a relay that the account already uses. Errors: `peer-unreachable`, `cancelled`. */
export async function openTemporaryMailbox(
  deps: MailboxDeps,
  link: ComputerLink,
  receive: (bytes: Uint8Array) => void,
  signal: AbortSignal,
): Promise<TemporaryMailbox> {
  for (const address of link.mail.addresses) {
    const host = address.replace(/^.*@\[?|\]$/g, '')
    const derive = (use: string): string => toBase32(createHmac('sha256', deps.seed).update(`${use} ${host}`).digest())
    const login = {
      host,
      address: addressOn(host, derive(`name ${link.named}`).slice(0, NAME_LENGTH)),
      password: derive('password').slice(0, PASSWORD_LENGTH[link.named ? 'named' : 'automatic']),
    }
    try {
      return await logIn(deps, login, link, receive, signal)
    } catch (error) {
      throwIfCancelled(signal)
      if (!(error instanceof MailError)) throw error
    }
  }
  throw new VivimError(
    'peer-unreachable',
    'The account’s mail relays cannot be reached, or take no new addresses now. Check the internet connection, and try again.',
  )
}

async function logIn(
  { network, clock, random }: MailboxDeps,
  login: MailLogin,
  { mail: to }: ComputerLink,
  receive: (bytes: Uint8Array) => void,
  opening: AbortSignal,
): Promise<TemporaryMailbox> {
  const closing = new AbortController()
  const { signal } = closing
  const close = (): void => closing.abort()
  const keys = x25519Of(random(32))
  const [reading, sending] = [createLock(), createLock()]
  let inbox: MailInbox | undefined
  let submission: MailSubmission | undefined

  const connect = (): Promise<MailInbox> =>
    network.openInbox(login, { maxMailBytes: MAX_MAIL_BYTES, onMail: wake, onClose: reconnect }, signal)
  function reconnect(): void {
    inbox = undefined
    setTimeout(RETRY_MS, undefined, { signal }).then(wake, () => {})
  }
  /** A session that fails closes itself, which reconnects. */
  function wake(): void {
    reading(collect).catch(() => {})
  }
  async function collect(): Promise<void> {
    inbox ??= await connect().catch(() => void reconnect())
    const session = inbox
    if (!session) return
    const found = await session.list(0, MAILS_PER_LISTING)
    for (const { uid, size } of found) {
      const mail = size <= MAX_MAIL_BYTES ? await session.download(uid) : undefined
      const cipherText = mail && cipherTextIn(mail)
      const packed = cipherText && (await network.decrypt(cipherText, [keys]))
      for (const { bytes } of packed ? await unpackItems(packed) : []) receive(bytes)
    }
    if (found.length === 0) return
    await session.remove(found.map(({ uid }) => uid))
    wake()
  }

  async function send(requests: readonly Uint8Array[]): Promise<void> {
    const packed = await packItems(requests.map((bytes) => ({ kind: 'introduction', bytes })))
    const mail = withSender(login.address, composeMail(await network.encrypt(packed, [to.key]), clock.now()))
    for (let attempts = 0; attempts < SEND_ATTEMPTS; attempts++) {
      try {
        if (!submission?.isOpen()) submission = await network.openSubmission(login, signal)
        await submission.send(to.addresses, mail)
        return
      } catch {
        await setTimeout(RETRY_MS, undefined, { signal })
      }
    }
  }

  // Once open, the mailbox outlives a cancellation, so that it can still tell the first computer.
  opening.throwIfAborted()
  opening.addEventListener('abort', close)
  try {
    await reading(async () => {
      inbox = await connect()
    })
  } catch (error) {
    close()
    throw error
  } finally {
    opening.removeEventListener('abort', close)
  }
  return {
    replyTo: { key: new Uint8Array(keys.publicKey), addresses: [login.address] },
    send: (requests) => sending(() => send(requests)).catch(() => {}),
    async [Symbol.asyncDispose]() {
      await Promise.race([Promise.all([sending.idle(), reading.idle()]), setTimeout(LAST_MAIL_MS, undefined, { signal })])
      close()
      submission?.close()
    },
  }
}
