/** The URLs of VIVIM actors and objects. Colons stay unescaped, because servers disagree on how to sign percent escapes. */
import { type Did, didPattern } from '../../contract/ids.ts'

export type ObjectKind = 'posts' | 'replies'

export const actorUrl = (origin: string, account: string): string => `${origin}/actor/${account}`
export const keyUrl = (actor: string): string => `${actor}#main-key`
export const objectUrl = (actor: string, kind: ObjectKind, key: string): string => `${actor}/${kind}/${key}`

/** Parses an actor or object URL of any VIVIM node. The URL alone does not prove that the origin hosts the account. */
export function parseUrl(url: string): { origin: string; account: Did; kind?: ObjectKind; key?: string } | undefined {
  const [, origin, account, kind, key] =
    /^(https?:\/\/[^/]+)\/actor\/([\w:]+)(?:\/(posts|replies)\/([\w-]{1,64}))?$/.exec(url) ?? []
  if (!origin || !account || !didPattern.test(account)) return undefined
  return { origin, account: account as Did, ...(key && { kind: kind as ObjectKind, key }) }
}
