/** A Web Push service on loopback, with the keys of one browser. It decrypts by RFC 8291, without the sender's library. */
import { createDecipheriv, createECDH, hkdfSync, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'

export async function pushService() {
  const browser = createECDH('prime256v1')
  const publicKey = browser.generateKeys()
  const auth = randomBytes(16)
  const derive = (key: Uint8Array, salt: Uint8Array, info: Uint8Array | string, length: number) =>
    Buffer.from(hkdfSync('sha256', key, salt, info, length))

  function decrypt(body: Buffer): string {
    const [salt, sender, sealed] = [body.subarray(0, 16), body.subarray(21, 86), body.subarray(86)]
    const secret = derive(
      browser.computeSecret(sender),
      auth,
      Buffer.concat([Buffer.from('WebPush: info\0'), publicKey, sender]),
      32,
    )
    const key = derive(secret, salt, 'Content-Encoding: aes128gcm\0', 16)
    const cipher = createDecipheriv('aes-128-gcm', key, derive(secret, salt, 'Content-Encoding: nonce\0', 12))
    cipher.setAuthTag(sealed.subarray(-16))
    const plain = Buffer.concat([cipher.update(sealed.subarray(0, -16)), cipher.final()])
    return plain.subarray(0, plain.lastIndexOf(2)).toString()
  }

  const received: { headers: IncomingHttpHeaders; bytes: number; text: string }[] = []
  const server = createServer(async (request, response) => {
    const body = await buffer(request)
    received.push({ headers: request.headers, bytes: body.length, text: decrypt(body) })
    response.writeHead(service.status).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const service = {
    received,
    status: 201,
    subscription: {
      endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}/push/1`,
      p256dh: publicKey.toString('base64url'),
      auth: auth.toString('base64url'),
    },
    [Symbol.dispose]() {
      server.close().closeAllConnections()
    },
  }
  return service
}
