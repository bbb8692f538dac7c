/** An inbox on imapflow. */

import { addAbortListener } from 'node:events'
import { ImapFlow } from 'imapflow'
import { type InboxOptions, type ListedMail, MailError, type MailInbox, type MailLogin } from '../../ports/mail.ts'
import { isObject } from '../../util/is-object.ts'
import { createLock } from '../../util/lock.ts'
import type { Connect } from './tls.ts'

const RESPONSES_PER_STEP = 25
const COMMAND_TIMEOUT_MS = 30_000
const DOWNLOAD_TIMEOUT_MS = 180_000
/** Restarting IDLE keeps a router's mapping open, and notices a dead connection. */
const IDLE_MS = 240_000
const MAX_HEADER_BYTES = 4096

/** imapflow has no method for RFC 5464, so that command goes through the members that its own commands use. */
interface RawCommands {
  preCheck?: (() => Promise<void>) | false
  exec(
    command: string,
    attributes: unknown[],
    options: { untagged: Record<string, (response: { attributes?: unknown[] }) => void> },
  ): Promise<{ next(): void }>
}

/** A server that is only overloaded also fails the login, but says UNAVAILABLE. */
const isRefusal = (error: unknown): boolean =>
  isObject(error) && error['authenticationFailed'] === true && error['serverResponseCode'] === 'AUTHENTICATIONFAILED'

export async function openInbox(
  connect: Connect,
  { host, address, password }: MailLogin,
  { maxMailBytes, onMail, onClose }: InboxOptions,
  signal: AbortSignal,
): Promise<MailInbox> {
  const socket = await connect(host, 'imap', signal)
  const client = new ImapFlow({
    host,
    secure: true,
    // Madmail advertises AUTH=PLAIN, but has only the LOGIN command.
    auth: { user: address, pass: password, loginMethod: 'LOGIN' },
    logger: false,
    transport: {
      connect(_options, onConnect) {
        setImmediate(onConnect)
        return socket
      },
    },
    disableCompression: true,
    autoIdleDelay: 10,
    maxIdleTime: IDLE_MS,
    maxLineLength: 65_536,
    maxLiteralSize: maxMailBytes,
    maxResponseSize: maxMailBytes + 65_536,
  })
  function close(): void {
    client.close()
    socket.destroy()
  }
  const stopping = addAbortListener(signal, close)
  socket.once('close', () => stopping[Symbol.dispose]())
  client.on('error', close)

  // A command's time must not run out while it waits for another caller's download.
  const inTurn = createLock()
  const command = <T>(work: () => Promise<T>, timeout = COMMAND_TIMEOUT_MS): Promise<T> => inTurn(() => run(work, timeout))
  async function run<T>(work: () => Promise<T>, timeout: number): Promise<T> {
    const timer = setTimeout(close, timeout)
    try {
      const result = await work()
      // Some of imapflow's methods return an empty result on a closed connection.
      if (!client.usable) throw new Error('The connection is closed.')
      return result
    } catch (cause) {
      close()
      throw new MailError(isRefusal(cause) ? 'login-refused' : 'unreachable', cause)
    } finally {
      clearTimeout(timer)
    }
  }

  await command(async () => {
    await client.connect()
    await client.mailboxOpen('INBOX')
  })
  client.on('exists', onMail)
  client.on('close', onClose)

  const count = (): number => (client.mailbox ? client.mailbox.exists : 0)
  let polling: NodeJS.Timeout | undefined
  socket.once('close', () => clearInterval(polling))

  async function list(after: number, limit: number): Promise<ListedMail[]> {
    const found = new Map<number, ListedMail>()
    /** Returns the highest sequence number in the answer. */
    async function read(range: string, byUid: boolean): Promise<number> {
      let last = 0
      const mails = client.fetch(range, { size: true, internalDate: true }, { uid: byUid })
      for await (const { seq, uid, size = 0, internalDate } of withPauses(mails)) {
        last = Math.max(last, seq)
        // Madmail, which leaves out the date, does not announce a mail that takes the place of one deleted by another session.
        if (!internalDate && !socket.destroyed) polling ??= setInterval(onMail, IDLE_MS).unref()
        if (uid > after && found.size < limit)
          found.set(uid, { uid, size, arrived: new Date(internalDate ?? 0).getTime() || undefined })
      }
      return last
    }
    const known = count()
    // A range that ends in * includes the last mail, whatever its UID. If that is missing, the server has cut the range, as
    // Madmail does after 257 numbers. UIDs have gaps, so the rest is read by sequence number.
    let last = await read(`${after + 1}:*`, true)
    for (let before = -1; last > before && last < Math.min(known, count()) && found.size < limit;) {
      before = last
      last = await read(`${last + 1}:*`, false)
    }
    return [...found.values()].sort((a, b) => a.uid - b.uid)
  }

  /** Madmail advertises UIDPLUS, but has no EXPUNGE command. Closing the mailbox also deletes the flagged mail. */
  async function remove(uids: string): Promise<void> {
    if (await client.messageDelete(uids, { uid: true })) return
    if (!(await client.messageFlagsAdd(uids, ['\\Deleted'], { uid: true })) || !(await client.mailboxClose()))
      throw new Error('The server did not delete the mail.')
    // Mail that arrived meanwhile is not announced.
    if ((await client.mailboxOpen('INBOX')).exists > 0) onMail()
  }

  return {
    close,
    list: (after, limit) => command(() => list(after, limit), DOWNLOAD_TIMEOUT_MS),
    headers: (uids, names) =>
      command(async () => {
        const wanted = new Set(uids)
        const found = new Map<number, string>()
        for await (const { uid, headers } of withPauses(client.fetch(uids.join(), { headers: [...names] }, { uid: true })))
          if (headers && wanted.has(uid)) found.set(uid, headers.toString('latin1', 0, MAX_HEADER_BYTES))
        return found
      }),
    download: (uid) =>
      command(
        async () => ((await client.fetchOne(String(uid), { source: true }, { uid: true })) || undefined)?.source,
        DOWNLOAD_TIMEOUT_MS,
      ),
    remove: (uids) => command(() => remove(uids.join())),
    metadata: (entry) =>
      command(async () => {
        if (!client.capabilities.has('METADATA')) return undefined
        const raw = client as unknown as RawCommands
        let value: string | undefined
        function read({ attributes }: { attributes?: unknown[] }): void {
          const found: unknown = Array.isArray(attributes?.[1]) ? attributes[1][1] : undefined
          if (isObject(found)) value = String(found['value'])
        }
        if (raw.preCheck) await raw.preCheck()
        const attributes = [{ type: 'STRING', value: '' }, [{ type: 'STRING', value: entry }]]
        const response = await raw.exec('GETMETADATA', attributes, { untagged: { METADATA: read } }).catch(() => undefined)
        response?.next()
        // An ordinary command starts IDLE again.
        await client.noop()
        return value
      }),
  }
}

/** imapflow parses all responses that have arrived without a pause, unless their reader makes one. */
async function* withPauses<T>(responses: AsyncIterable<T>): AsyncGenerator<T> {
  let count = 0
  for await (const response of responses) {
    yield response
    if (++count % RESPONSES_PER_STEP === 0) await new Promise((resolve) => setImmediate(resolve))
  }
}
