/** Mail submission on nodemailer's SMTP connection. */
import { addAbortListener } from 'node:events'
import SMTPConnection from 'nodemailer/lib/smtp-connection'
import { MailError, type MailFailure, type MailLogin, type MailSubmission, type RefusedRecipient } from '../../ports/mail.ts'
import { isObject } from '../../util/is-object.ts'
import type { Connect } from './tls.ts'

const LOGIN_TIMEOUT_MS = 30_000
const SEND_TIMEOUT_MS = 300_000
/** An unused connection closes after this time. */
const QUIET_MS = 60_000

function reasonOf(error: unknown): MailFailure {
  const { code, responseCode: status, message } = isObject(error) ? error : ({} as Record<string, unknown>)
  if (status === 552 || (code === 'EMESSAGE' && /larger than allowed/.test(String(message)))) return 'size-limit'
  if (typeof status !== 'number' || status === 421) return 'unreachable'
  if (code === 'EAUTH') return status === 535 ? 'login-refused' : 'unreachable'
  return status < 500 ? 'rate-limited' : 'rejected'
}

/** The failed RCPT commands in nodemailer's result or error. */
function refusalsIn(result: unknown): (RefusedRecipient & { code: number })[] {
  const errors: unknown[] = isObject(result) && Array.isArray(result['rejectedErrors']) ? result['rejectedErrors'] : []
  return errors.filter(isObject).map(({ recipient, response, responseCode }) => {
    const code = Number(responseCode)
    const [, detail = '0.0'] = /^\d{3}[ -][45]\.(\d{1,3}\.\d{1,3})\b/.exec(String(response)) ?? []
    // Some servers say "too many recipients" with a permanent code.
    return { address: String(recipient), code, status: `${code >= 500 && detail !== '5.3' ? 5 : 4}.${detail}` }
  })
}

/** Postfix also reports a problem with the sender, such as its rate, in the answer to each RCPT. */
const concernsRecipient = ({ code, status }: RefusedRecipient & { code: number }): boolean =>
  [452, 501, 550, 551].includes(code) || /^.\.(?:1\.[0-6]|2\.\d+)$/.test(status) || (code === 552 && status !== '5.3.4')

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
    async send(to, mail) {
      let refused: ReturnType<typeof refusalsIn> = []
      const bytes = Buffer.from(mail.buffer, mail.byteOffset, mail.length)
      await command(SEND_TIMEOUT_MS, (done) =>
        smtp.send({ from: address, to: [...to], size: mail.length }, bytes, (error, info) => {
          refused = refusalsIn(error ?? info)
          done(error)
        }),
      ).catch((error: unknown) => {
        if (refused.length < to.length || !refused.every(concernsRecipient)) throw error
      })
      return refused
    },
  }
}
