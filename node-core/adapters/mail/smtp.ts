/** Mail submission on nodemailer's SMTP connection. */
import { addAbortListener } from 'node:events'
import SMTPConnection from 'nodemailer/lib/smtp-connection'
import { MailError, type MailFailure, type MailLogin, type MailSubmission } from '../../ports/mail.ts'
import { isObject } from '../../util/is-object.ts'
import type { Connect } from './tls.ts'

const LOGIN_TIMEOUT_MS = 30_000
const SEND_TIMEOUT_MS = 300_000
/** An unused connection closes after this time. */
const QUIET_MS = 60_000

function reasonOf(error: unknown): MailFailure {
  const { code, command, responseCode: status, message } = isObject(error) ? error : ({} as Record<string, unknown>)
  if (status === 552 || (code === 'EMESSAGE' && /larger than allowed/.test(String(message)))) return 'size-limit'
  if (typeof status !== 'number' || status === 421) return 'unreachable'
  if (code === 'EAUTH') return status === 535 ? 'login-refused' : 'unreachable'
  if (status < 500) return 'rate-limited'
  return command === 'RCPT TO' && (status === 550 || status === 501) ? 'no-recipient' : 'rejected'
}

export async function openSubmission(
  connect: Connect,
  { host, address, password }: MailLogin,
  signal: AbortSignal,
): Promise<MailSubmission> {
  const socket = await connect(host, 'smtp', signal)
  // Without `name`, the greeting would tell the relay this computer's name.
  const smtp = new SMTPConnection({
    host,
    connection: socket,
    secure: true,
    secured: true,
    name: '[127.0.0.1]',
    socketTimeout: QUIET_MS,
  })
  let interrupt: ((cause: unknown) => void) | undefined
  function close(cause?: unknown): void {
    interrupt?.(cause ?? new Error('The connection is closed.'))
    smtp.close()
    socket.destroy()
  }
  const stopping = addAbortListener(signal, () => close())
  smtp.on('error', close)
  socket.once('close', () => {
    stopping[Symbol.dispose]()
    close()
  })

  async function command(timeout: number, start: (done: (error?: unknown) => void) => void): Promise<void> {
    const timer = setTimeout(close, timeout)
    try {
      await new Promise<void>((resolve, reject) => {
        interrupt = reject
        start((error) => (error ? reject(error) : resolve()))
      })
    } catch (cause) {
      close()
      throw new MailError(reasonOf(cause), cause)
    } finally {
      interrupt = undefined
      clearTimeout(timer)
    }
  }

  await command(LOGIN_TIMEOUT_MS, (done) => smtp.connect(done))
  await command(LOGIN_TIMEOUT_MS, (done) => smtp.login({ user: address, pass: password }, done))
  return {
    close: () => close(),
    isOpen: () => !socket.destroyed,
    send: (to, mail) =>
      command(SEND_TIMEOUT_MS, (done) =>
        smtp.send(
          { from: address, to: [...to], size: mail.length },
          Buffer.from(mail.buffer, mail.byteOffset, mail.length),
          done,
        ),
      ),
  }
}
