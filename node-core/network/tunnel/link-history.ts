/** Remembers which address the user's links had, so that the app can say which of them have stopped working. */
import type { LinkHistory } from '../../contract/tunnel.ts'

/** The history once links use `url`, or no address. Returns the same object if nothing changed. */
export function withAddress(history: LinkHistory | undefined, url: string | undefined, now: number): LinkHistory | undefined {
  if (!history) return url === undefined ? undefined : { url }
  if (url === undefined) return history.endedAt === undefined ? { ...history, endedAt: now } : history
  if (url !== history.url) return { url, lostAt: history.endedAt ?? now }
  return history.endedAt === undefined ? history : { url, lostAt: history.lostAt }
}
