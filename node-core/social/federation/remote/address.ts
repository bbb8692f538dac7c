/** An account's address can be on another domain than its actor, as `ada@example.org` for an actor on `social.example.org`. */
import { VivimError } from '../../../contract/errors.ts'
import type { HttpClient } from '../../../ports/web.ts'
import { documentsOf, parseDocument, textOf } from '../vocabulary.ts'

const TIMEOUT_MS = 8000

/** The address that WebFinger at `origin` gives for `handle`, if it leads to `actor`. */
async function subjectAt(
  http: Pick<HttpClient, 'request'>,
  origin: URL,
  handle: string,
  actor: string,
): Promise<string | undefined> {
  const url = `${origin.origin}/.well-known/webfinger?resource=${encodeURIComponent(`acct:${handle}@${origin.host}`)}`
  const options = { headers: { accept: 'application/jrd+json' }, limit: 64 * 1024, signal: AbortSignal.timeout(TIMEOUT_MS) }
  const { status, body } = await http.request(url, options)
  if (status >= 500) throw new VivimError('peer-unreachable')
  const document = status === 200 ? parseDocument(body) : {}
  const isActor = documentsOf(document['links']).some(({ rel, href }) => rel === 'self' && href === actor)
  return isActor ? textOf(document, 'subject', 400) : undefined
}

/** The domain of the actor's address. Another domain counts only if the actor's server names it and it names the actor. */
export async function addressHost(http: Pick<HttpClient, 'request'>, actor: string, handle: string): Promise<string> {
  const own = new URL(actor)
  const [, name, host] = /^acct:([^@]+)@([\w.:-]+)$/.exec((await subjectAt(http, own, handle, actor)) ?? '') ?? []
  const claimed = name?.toLowerCase() === handle.toLowerCase() && URL.parse(`${own.protocol}//${host}`)
  return claimed && claimed.host !== own.host && (await subjectAt(http, claimed, handle, actor)) ? claimed.host : own.host
}
