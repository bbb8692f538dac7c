/** A further address of an account, whose mail has another format. It shares the relays and the limits of the mail route. */
import type { ContextWith } from '../../base/feature.ts'
import type { MailRelay } from '../../contract/api/mail.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { addressOn } from '../../contract/mail.ts'
import { failureOf, MailError, type MailInbox, type MailLogin, type MailNetwork } from '../../ports/mail.ts'
import { createLock } from '../../util/lock.ts'
import { MAX_MAIL_BYTES } from './format.ts'
import { createLink } from './link.ts'
import { NAME_LENGTH } from './provision.ts'
import { activeOf, readSetup } from './state.ts'

const MAX_WAIT_MS = 20_000

export interface ExtraMailbox {
  /** Undefined while there is no connection. */
  inbox(): MailInbox | undefined
  isConnecting(): boolean
  /** `mail` lacks its `From` line. Errors: `peer-unreachable`, `too-large`, and `not-found` if no address exists. */
  send(to: readonly string[], mail: Uint8Array): Promise<void>
  retry(isStale: boolean): void
  status(): MailRelay
  close(): Promise<void>
}
export interface ExtraMailboxes {
  /** Whether the account may use relays on this node now. */
  isOn(account: Did): boolean
  /** Makes an address on one of the relays that the account uses. Undefined if none of them gives one. */
  signUp(account: Did, signal: AbortSignal): Promise<MailLogin | undefined>
  /** `onMail` is also called after each connection attempt. */
  open(account: Did, login: MailLogin, options: { maxMailBytes: number; onMail(): void }): ExtraMailbox
}
interface ExtraDeps {
  network: MailNetwork
  isOn(account: Did): boolean
  /** Counts a mail towards the day's limit. Error: `peer-unreachable`. */
  charge(account: Did, size: number, send: () => Promise<void>): Promise<void>
}

export function createExtraMailboxes(
  context: ContextWith<'after' | 'clock' | 'random' | 'records' | 'scheduler'>,
  { network, isOn, charge }: ExtraDeps,
): ExtraMailboxes {
  const randomText = (length: number): string => toBase32(context.random(16)).slice(0, length)

  async function signUp(account: Did, signal: AbortSignal): Promise<MailLogin | undefined> {
    for (const { host, password } of activeOf(await readSetup(context.records(account)))) {
      // The password's length tells the operator whether the user chose the relay.
      const login = { host, address: addressOn(host, randomText(NAME_LENGTH)), password: randomText(password.length) }
      try {
        const inbox = await network.openInbox(login, { maxMailBytes: MAX_MAIL_BYTES, onMail() {}, onClose() {} }, signal)
        inbox.close()
        return login
      } catch (error) {
        if (!(error instanceof MailError)) throw error
      }
    }
    return undefined
  }

  const open: ExtraMailboxes['open'] = (account, login, options) => {
    const tasks = context.scheduler.scope(() => {})
    const notes = { usage: { day: 0, mails: 0, bytes: 0 }, failingSince: {}, avoided: {}, bounces: [] }
    const deps = { ...options, network, tasks, notebook: { notes, changed() {} }, onChange() {} }
    const link = createLink(context, { ...login, accountKey: '', retired: null }, deps)
    const inTurn = createLock()

    async function submit(to: readonly string[], mail: Uint8Array): Promise<void> {
      const wait = link.waitFor(mail.length)
      if (wait > MAX_WAIT_MS) throw new VivimError(link.status().problem === 'size-limit' ? 'too-large' : 'peer-unreachable')
      if (wait > 0) await new Promise<void>((resolve) => context.after(wait, resolve))
      const refused = await link.send(to, mail).catch((cause: unknown) => {
        throw new VivimError(failureOf(cause) === 'size-limit' ? 'too-large' : 'peer-unreachable', undefined, { cause })
      })
      if (refused.length < to.length) return
      throw new VivimError(refused.some(({ status }) => status.startsWith('4')) ? 'peer-unreachable' : 'not-found')
    }
    const { inbox, isConnecting, retry, status, stop: close } = link
    const send: ExtraMailbox['send'] = (to, mail) => inTurn(() => charge(account, mail.length, () => submit(to, mail)))
    return { inbox, isConnecting, retry, status, close, send }
  }

  return { isOn, signUp, open }
}
