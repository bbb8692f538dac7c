// @ts-check
// Writes the signed release manifests that node-core/util/releases/release.ts reads.
import { createHash, createPrivateKey, createPublicKey, sign } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { releaseName, signedPrefix } from '../../node-core/util/releases/release.ts'

/** The package type that each platform's updater installs. */
const taken = { linux: /\.AppImage$/, darwin: /\.zip$/, win32: /^(?!.*-portable-).*\.exe$/, command: /\.tgz$/ }

/**
 * Writes `<channel>-<system>.json` files and returns their paths. Stable releases go to both channels, pre-releases only to
 * beta. `secret` is a PEM Ed25519 private key and must match `key`, the public key built into the app.
 * @param {{ folder: string, files: readonly string[], system: keyof typeof taken, version: string, notes: string, secret:
 * string, key: string }} options
 */
export function writeReleases({ folder, files, system, version, notes, secret, key }) {
  const privateKey = createPrivateKey(secret)
  const own = createPublicKey(privateKey).export({ format: 'jwk' }).x
  if (own !== Buffer.from(key, 'base64').toString('base64url'))
    throw new Error('the signing key does not match the app’s public key')
  const described = files.filter((path) => taken[system].test(basename(path))).map(describe)
  if (described.length === 0) throw new Error(`no package for the updater of ${system} was made`)
  /** @type {import('../../node-core/contract/desktop/updates.ts').UpdateChannel[]} */
  const channels = version.includes('-') ? ['beta'] : ['stable', 'beta']
  return channels.map((channel) => {
    const release = JSON.stringify({ channel, system, version, notes, files: described })
    const signature = sign(null, Buffer.from(signedPrefix + release), privateKey).toString('base64')
    const path = join(folder, releaseName(channel, system))
    writeFileSync(path, `${JSON.stringify({ release, signature })}\n`)
    return path
  })
}

/** @param {string} path */
function describe(path) {
  const bytes = readFileSync(path)
  const name = basename(path)
  const arch = /universal|\.tgz$/.test(name) ? 'universal' : /arm64|aarch64/.test(name) ? 'arm64' : 'x64'
  return { name, arch, sha512: createHash('sha512').update(bytes).digest('base64'), size: bytes.length }
}
