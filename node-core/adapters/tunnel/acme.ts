/** Orders a certificate with the TLS-ALPN-01 challenge (RFC 8737), which needs no port but the tunnel's. */
import acme from 'acme-client'
import type { OrderCertificate } from './certificates.ts'

// The caller retries, with pauses that respect the authority's rate limits.
Object.assign(acme.axios.defaults, { timeout: 30_000 })
Object.assign(Reflect.get(acme.axios.defaults, 'acmeSettings'), { retryMaxAttempts: 0 })

export const orderCertificate: OrderCertificate = async ({ directoryUrl, accountKey, key, hostname, present }) => {
  const [, csr] = await acme.crypto.createCsr({ altNames: [hostname] }, key)
  return await new acme.Client({ directoryUrl, accountKey, backoffMin: 1000, backoffMax: 10_000 }).auto({
    csr,
    termsOfServiceAgreed: true,
    challengePriority: ['tls-alpn-01'],
    // The library's own test would connect to port 443 from inside the home network.
    skipChallengeVerification: true,
    async challengeCreateFn(authorization, { type }, keyAuthorization) {
      if (String(type) !== 'tls-alpn-01') throw new Error('The authority does not offer the TLS-ALPN-01 challenge.')
      const [, cert] = await acme.crypto.createAlpnCertificate(authorization, keyAuthorization, key)
      present(cert.toString())
    },
    challengeRemoveFn: async () => present(undefined),
  })
}
