/** Reads whose export this is, so that shares can recognize that person's name. */
import { z } from 'zod'
import { attempt } from '../../contract/attempt.ts'
import type { ExportSource } from './formats/format.ts'

/** The account details of ChatGPT, Claude, DeepSeek, Le Chat and Grok. */
const accountFile = /(?:^|\/)(?:users?|prod-mc-auth-mgmt-api)\.json$/
const MAX_BYTES = 64 * 1024
const field = z.string().max(200).optional().catch(undefined)
const account = z.object({
  name: field,
  full_name: field,
  givenName: field,
  familyName: field,
  email: field,
  email_address: field,
})
/** A team's export lists several people, and does not say who made it. */
const details = z.union([
  z.tuple([account]).transform(([one]) => one),
  z.object({ user: account }).transform(({ user }) => user),
  account,
])

/** The holder's names and email addresses. A file that does not parse has none. */
export async function readAccountHolder({ files }: ExportSource, signal: AbortSignal): Promise<string[]> {
  const found = new Set<string>()
  for (const file of files.filter(({ path, size }) => accountFile.test(path) && size <= MAX_BYTES).slice(0, 4)) {
    const text = Buffer.from(await file.bytes(MAX_BYTES, signal)).toString()
    const { givenName, familyName, ...rest } = details.safeParse(attempt(() => JSON.parse(text))).data ?? {}
    for (const value of [[givenName, familyName].join(' '), ...Object.values(rest)]) if (value?.trim()) found.add(value.trim())
  }
  return [...found]
}
