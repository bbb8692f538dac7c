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
    auth: { user: address, pass: password },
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

  return {
    close,
    list: (after, limit) =>
      command(async () => {
        const found: ListedMail[] = []
        // A range that ends in * includes the last mail, whatever its UID.
        const mails = client.fetch(`${after + 1}:*`, { size: true, internalDate: true }, { uid: true })
        for await (const { uid, size = 0, internalDate = 0 } of withPauses(mails))
          if (uid > after && found.length < limit)
            found.push({ uid, size, arrived: new Date(internalDate).getTime() || undefined })
        return found.sort((a, b) => a.uid - b.uid)
      }, DOWNLOAD_TIMEOUT_MS),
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
    remove: (uids) =>
      command(async () => {
        if (!(await client.messageDelete(uids.join(), { uid: true }))) throw new Error('The server did not delete the mail.')
      }),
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
