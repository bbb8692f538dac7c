// @ts-check
// The update URL and trusted public key, fixed at packaging time.
import { createPublicKey } from 'node:crypto'

/**
 * Reads `VIVIM_UPDATES_URL` (https) and `VIVIM_UPDATES_KEY` (a 32-byte Ed25519 public key in base64). Returns undefined,
 * which disables updates, if either is missing.
 * @param {NodeJS.ProcessEnv} environment
 * @returns {{ url: string, key: string } | undefined}
 */
export function updatesOf(environment) {
  const url = environment['VIVIM_UPDATES_URL']
  const key = environment['VIVIM_UPDATES_KEY']
  if (!url || !key) return undefined
  if (new URL(url).protocol !== 'https:') throw new Error('VIVIM_UPDATES_URL has to begin with https:')
  if (Buffer.from(key, 'base64').length !== 32) throw new Error('VIVIM_UPDATES_KEY has to be 32 bytes as base64')
  createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(key, 'base64').toString('base64url') }, format: 'jwk' })
  return { url, key }
}
