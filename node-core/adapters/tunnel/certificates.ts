/**
 * Keeps the tunnel's certificate: stored encrypted, and renewed when a third of its lifetime is left.
 * Invariant: a failed renewal never removes a valid certificate.
 */
import { createSecretKey, generateKeyPairSync, hkdfSync, type KeyObject, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { unwrapKey, wrapKey } from '../../crypto/wrap.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import { type TunnelEndpoint, TunnelError } from '../../ports/tunnel.ts'
import { makeFolder, replaceFile } from '../durable-file.ts'

interface KeyPair {
  readonly key: string
  readonly cert: string
}
/** Returns the certificate chain. All keys and certificates are PEM. */
export type OrderCertificate = (order: {
  directoryUrl: string
  accountKey: string
  key: string
  hostname: string
  /** Sets or clears the certificate that answers the challenge. It is for `key`. */
  present(cert: string | undefined): void
}) => Promise<string>

export interface Certificates extends Pick<TunnelEndpoint, 'certify'> {
  current(): KeyPair | undefined
  challenge(): KeyPair | undefined
}
interface CertificateDeps {
  readonly path: string
  readonly directoryUrl: string
  /** The file's encryption key is derived from it. */
  readonly nodeKey: KeyObject
  readonly clock: Clock
  readonly random: RandomBytes
  readonly order: OrderCertificate
}
interface Stored {
  readonly directoryUrl: string
  readonly accountKey: string
  readonly pair?: KeyPair
}

/** Let's Encrypt allows five failed validations per name and hour. */
const RETRY_MINUTES = [1, 5, 15, 30, 60]
const PURPOSE = 'tunnel-certificate'

const newKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'pem', type: 'pkcs8' }).toString()

export function createCertificates({ path, directoryUrl, nodeKey, clock, random, order }: CertificateDeps): Certificates {
  const seed = nodeKey.export({ format: 'der', type: 'pkcs8' })
  const fileKey = createSecretKey(Buffer.from(hkdfSync('sha256', seed, '', PURPOSE, 32)))
  let stored: Stored | undefined
  let challenge: KeyPair | undefined
  let ordering: Promise<void> | undefined
  let failure: { error: TunnelError; count: number; retryAt: number } | undefined

  async function save(next: Stored): Promise<void> {
    stored = next
    await makeFolder(dirname(path))
    await replaceFile(path, wrapKey(fileKey, PURPOSE, Buffer.from(JSON.stringify(next)), random))
  }
  /** A file that is missing, damaged or another node's costs only a new certificate. */
  async function load(): Promise<Stored> {
    const found: Stored | undefined = await readFile(path)
      .then((bytes) => JSON.parse(Buffer.from(unwrapKey(fileKey, PURPOSE, bytes)).toString()))
      .catch(() => undefined)
    return found?.directoryUrl === directoryUrl ? found : { directoryUrl, accountKey: newKey() }
  }
  /** The fraction of its lifetime that the certificate has left for `hostname`. */
  function remaining(hostname: string): number {
    const certificate = stored?.pair && new X509Certificate(stored.pair.cert)
    if (!certificate?.checkHost(hostname)) return 0
    const [from, to] = [certificate.validFromDate.getTime(), certificate.validToDate.getTime()]
    return (to - clock.now()) / (to - from)
  }
  async function renew(account: Stored, hostname: string): Promise<void> {
    const key = newKey()
    const present = (cert: string | undefined): void => {
      challenge = cert === undefined ? undefined : { key, cert }
    }
    try {
      // Saved first, so that failed orders do not each register an account.
      await save(account)
      const cert = await order({ directoryUrl, accountKey: account.accountKey, key, hostname, present })
      if (!new X509Certificate(cert).checkHost(hostname)) throw new Error('The certificate is for another name.')
      await save({ ...account, pair: { key, cert } })
      failure = undefined
    } catch (cause) {
      const count = failure?.count ?? 0
      const reason = cause instanceof Error ? cause.message.slice(0, 300) : ''
      const text = `No certificate for ${hostname} could be obtained. The name must lead to the tunnel on port 443. ${reason}`
      const retryAt = clock.now() + (RETRY_MINUTES[count] ?? 60) * 60_000
      failure = { error: new TunnelError('certificate', text, { cause }), count: count + 1, retryAt }
    }
  }

  return {
    current: () => stored?.pair,
    challenge: () => challenge,
    async certify(hostname) {
      stored ??= await load()
      if (remaining(hostname) < 1 / 3 && clock.now() >= (failure?.retryAt ?? 0))
        ordering ??= renew(stored, hostname).finally(() => {
          ordering = undefined
        })
      if (remaining(hostname) <= 0) await ordering
      return { usable: remaining(hostname) > 0, error: failure?.error }
    },
  }
}
