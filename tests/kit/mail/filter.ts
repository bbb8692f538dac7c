/** A relay's before-queue filter, as a small SMTP server for Postfix's `smtpd_proxy_filter`. It enforces a chatmail relay's rules. */
import { once } from 'node:events'
import { connect, createServer, type Server } from 'node:net'

export interface Mail {
  from: string
  to: string[]
  /** The whole mail, with CRLF line ends. */
  text: string
}

/** The OpenPGP packet types in `bytes`, or undefined unless all are whole and in the new format. */
function packetTypes(bytes: Buffer): number[] | undefined {
  const types: number[] = []
  let at = 0
  while (at < bytes.length) {
    const tag = bytes[at++] ?? 0
    if (tag < 0xc0) return undefined
    types.push(tag & 0x3f)
    // Delta Chat writes a packet in pieces, with partial lengths.
    for (let first = bytes[at] ?? 0; first >= 224 && first < 255; first = bytes[at] ?? 0) at += 1 + 2 ** (first & 0x1f)
    const [first = 0, second = 0] = bytes.subarray(at, at + 2)
    at += first < 192 ? 1 + first : first < 224 ? 2 + (first - 192) * 256 + second + 192 : 5 + bytes.readUInt32BE(at + 1)
  }
  return at === bytes.length ? types : undefined
}

export function isEncrypted(text: string): boolean {
  const head = text.slice(0, text.indexOf('\r\n\r\n'))
  const [, boundary] = /^Content-Type: multipart\/encrypted;.*?boundary="(\w+)"/ims.exec(head) ?? []
  const [, first = '', second = '', end] = text.split(`\r\n--${boundary}`)
  /** Empty unless the part has this type, and no transfer encoding. */
  function bodyOf(part: string, type: string): string {
    const fields = part.slice(0, part.indexOf('\r\n\r\n'))
    const isPlain = fields.includes(`\r\nContent-Type: application/${type}`) && !/base64|quoted-printable/i.test(fields)
    return isPlain ? part.slice(fields.length + 4) : ''
  }
  const data = bodyOf(second, 'octet-stream')
  const start = '-----BEGIN PGP MESSAGE-----\r\n\r\n'
  const checksum = data.lastIndexOf('\r\n=')
  const types = packetTypes(Buffer.from(data.slice(start.length, checksum), 'base64'))
  return (
    bodyOf(first, 'pgp-encrypted').trim() === 'Version: 1' &&
    end?.trim() === '--' &&
    data.startsWith(start) &&
    /^\r\n=[\w+/]{4}\r\n-----END PGP MESSAGE-----\s*$/.test(data.slice(checksum)) &&
    /^([13],)*18$/.test(types?.join() ?? '')
  )
}

/** Hands a mail to the SMTP server on a Unix socket. */
export async function inject(path: string, { from, to, text }: Mail): Promise<void> {
  const socket = connect(path).setEncoding('latin1')
  const data = `${text.replaceAll('\r\n.', '\r\n..')}.`
  const commands = ['HELO localhost', `MAIL FROM:<${from}>`, ...to.map((one) => `RCPT TO:<${one}>`), 'DATA', data]
  for await (const reply of socket) {
    if (!/^[23]/.test(reply)) throw new Error(`Postfix refused a mail: ${reply}`)
    const next = commands.shift()
    if (next === undefined) return
    socket.write(`${next}\r\n`, 'latin1')
  }
}

interface FilterHooks {
  /** The reply to MAIL FROM, if it is a refusal. */
  sender?(from: string): string | undefined
  /** The reply to RCPT TO, if it is a refusal. */
  recipient?(to: string, mail: Mail): string | undefined
  /** The reply to the mail, if it is a refusal. */
  mail(mail: Mail): Promise<string | undefined>
}

export async function serveFilter(path: string, hooks: FilterHooks): Promise<Server> {
  const server = createServer((socket) => {
    let mail: Mail = { from: '', to: [], text: '' }
    let pieces: string[] | undefined
    const reply = (line: string): void => void socket.write(`${line}\r\n`)
    socket.setEncoding('latin1').on('error', () => {})
    reply('220 filter')
    // Postfix does not pipeline its commands to a filter.
    socket.on('data', (text: string) => {
      if (pieces) {
        pieces.push(text)
        if (!pieces.slice(-5).join('').endsWith('\r\n.\r\n')) return
        mail.text = pieces.join('').slice(0, -3).replaceAll('\r\n..', '\r\n.')
        pieces = undefined
        return void hooks.mail(mail).then(
          (refusal) => reply(refusal ?? '250 OK'),
          () => reply('451 4.3.0 Queue failed'),
        )
      }
      const address = /<(.*?)>/.exec(text)?.[1] ?? ''
      if (text.startsWith('MAIL')) {
        mail = { from: address, to: [], text: '' }
        return reply(hooks.sender?.(address) ?? '250 OK')
      }
      const refusal = text.startsWith('RCPT') && hooks.recipient?.(address, mail)
      if (refusal) return reply(refusal)
      if (text.startsWith('RCPT')) mail.to.push(address)
      if (text.startsWith('DATA')) pieces = []
      reply(pieces ? '354 Go on' : '250 OK')
    })
  })
  await once(server.listen({ path, readableAll: true, writableAll: true }), 'listening')
  return server.unref()
}
