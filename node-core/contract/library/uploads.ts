/** Limits and keys for uploads by a token. Each conversation's key includes the token's id, so it collides with no other conversation. */

const MiB = 1024 * 1024

/** For each token. Sizes are counted unpacked. */
export const uploadLimits = {
  bytes: 256 * MiB,
  files: 10_000,
  bytesPerDay: 2048 * MiB,
  perHour: 120,
  /** Uploads that are arriving, waiting or being imported. */
  atOnce: 10,
} as const

/** The key under which a token's conversation is stored. `key` is the one that its file gives it. */
export const uploadKey = (token: string, key: string): string => `upload:${token}:${key}`

/** The reverse of {@link uploadKey}. Undefined for a conversation that came another way. */
export function uploadOf(stored: string): { token: string; key: string } | undefined {
  const [, token, key = ''] = /^upload:([a-z2-7]{26}):(.*)$/s.exec(stored) ?? []
  return token ? { token, key } : undefined
}
