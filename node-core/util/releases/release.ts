/** Signed release manifests: version, target and file hashes. Only a newer release with a valid signature is accepted. */
import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import { z } from 'zod'
import { attempt } from '../../contract/attempt.ts'
import { type UpdateChannel, type UpdateFailure, updateChannels } from '../../contract/desktop/updates.ts'
import { compareVersions, versionPattern } from '../../contract/versions.ts'

/** A failed or rejected update. `message` is for logs; the UI shows a translation of `why`. */
export class UpdateRefused extends Error {
  override readonly name = 'UpdateRefused'
  readonly why: UpdateFailure
  constructor(why: UpdateFailure, message: string, options?: ErrorOptions) {
    super(message, options)
    this.why = why
  }
}

/** Systems as `process.platform` names them. */
export const updateSystems = ['linux', 'darwin', 'win32'] as const
export type UpdateSystem = (typeof updateSystems)[number]
/** `command` is the headless package, which is the same for all systems. */
export type Target = UpdateSystem | 'command'

/** Domain separation prefix, so that other signatures by the same key are not valid for a release. */
export const signedPrefix = 'vivim-release-1\n'
export const longestEnvelope = 200_000
const biggestFile = 2 ** 30

const file = z.strictObject({
  /** A bare file name next to the manifest, so it cannot point elsewhere. */
  name: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,120}$/),
  arch: z.enum(['x64', 'arm64', 'universal']),
  /** Base64 of 64 bytes. */
  sha512: z.string().regex(/^[A-Za-z0-9+/]{86}==$/),
  size: z.int().min(1).max(biggestFile),
})
const release = z.strictObject({
  channel: z.enum(updateChannels),
  system: z.enum([...updateSystems, 'command']),
  version: z.string().regex(versionPattern),
  /** Markdown. */
  notes: z.string().max(20_000),
  files: z.array(file).min(1).max(10),
})
export type Release = z.output<typeof release>
export type ReleaseFile = z.output<typeof file>
/** `release` is the exact signed text, so the verified and parsed bytes cannot differ. */
const envelope = z.strictObject({ release: z.string().max(longestEnvelope), signature: z.base64().max(100) })

/** Describes the installed app. */
export interface Installation<System = UpdateSystem> {
  readonly version: string
  readonly system: System
  readonly arch: string
  readonly channel: UpdateChannel
}
export interface Offer {
  readonly version: string
  readonly notes: string
  readonly file: ReleaseFile
}

/** The manifest's file name for a channel and platform. */
export const releaseName = (channel: UpdateChannel, system: Target): string => `${channel}-${system}.json`

/** Decodes a 32-byte Ed25519 public key from base64. */
export const releaseKey = (base64: string): KeyObject =>
  createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(base64, 'base64').toString('base64url') }, format: 'jwk' })

/**
 * Verifies a manifest and returns the update for this installation, or undefined if there is none.
 * @param text the untrusted response body
 * @throws `UpdateRefused` (`untrusted`) if it is malformed, not validly signed, or for another channel or platform
 */
export function offerOf(text: string, key: KeyObject, installation: Installation<Target>): Offer | undefined {
  const { version, notes, channel, system, files } = readRelease(text, key)
  // Another channel's manifest also has a valid signature, so check for substitution.
  if (channel !== installation.channel || system !== installation.system)
    throw new UpdateRefused('untrusted', `a release of ${channel} for ${system}`)
  if (channel === 'stable' && version.includes('-')) throw new UpdateRefused('untrusted', `${version} is not stable`)
  if (compareVersions(version, installation.version) <= 0) return undefined
  const fitting = files.find(({ arch }) => arch === installation.arch || arch === 'universal')
  return fitting && { version, notes, file: fitting }
}

/** Reads a manifest response, enforcing the size limit regardless of Content-Length. */
export async function releaseText(answer: Response): Promise<string> {
  const parts: Uint8Array[] = []
  let length = 0
  for await (const part of answer.body ?? []) {
    length += part.length
    if (length > longestEnvelope) throw new RangeError('too long for a release')
    parts.push(part)
  }
  return Buffer.concat(parts).toString('utf8')
}

function readRelease(text: string, key: KeyObject): Release {
  if (text.length > longestEnvelope) throw new UpdateRefused('untrusted', 'too long for a release')
  const signed = envelope.safeParse(attempt(() => JSON.parse(text)))
  if (!signed.success) throw new UpdateRefused('untrusted', 'not a signed release')
  const bytes = Buffer.from(signedPrefix + signed.data.release)
  if (!verify(null, bytes, key, Buffer.from(signed.data.signature, 'base64')))
    throw new UpdateRefused('untrusted', 'signed by somebody else')
  const parsed = release.safeParse(attempt(() => JSON.parse(signed.data.release)))
  if (!parsed.success) throw new UpdateRefused('untrusted', 'invalid release manifest')
  return parsed.data
}
