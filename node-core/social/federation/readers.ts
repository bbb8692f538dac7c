/** Remembers one account on each server that has a public share without following, so that edits and revocations reach it. */
import { LRUCache } from 'lru-cache'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { BridgeDeps } from './deps.ts'
import { authenticate, signerOf } from './inbound/authenticate.ts'
import { ignoreRefusal } from './inbound/threads.ts'
import { readBy } from './known-ids.ts'
import { ownersOf } from './local.ts'
import type { SignedRequest } from './remote/signatures.ts'
import { parseUrl } from './urls.ts'

/** Checking a signed fetch may need the signer's actor. */
const CHECKS_PER_HOUR = { node: 2000, host: 100 }

export interface Readers {
  /** `url` is the id by which the verified `actor` named the share. Other URLs are ignored. */
  responded(account: Did, url: string, actor: string): Promise<void>
  /** Checks the request's signature in the background. A server that fetches without one cannot be told. */
  fetched(account: Did, url: string, request: SignedRequest): void
}

export function createReaders(deps: BridgeDeps): Readers {
  const { clock } = deps.context
  const [nodeMay, hostMay] = [createRateLimiter(clock, CHECKS_PER_HOUR.node), createRateLimiter(clock, CHECKS_PER_HOUR.host)]
  const noted = new LRUCache<string, true>({ max: 10_000 })

  const responded: Readers['responded'] = async (account, url, actor) => {
    const { origin, kind, key, account: author } = parseUrl(url) ?? {}
    if (!origin || !key || kind !== 'posts' || author !== account || noted.has(readBy(url, actor))) return
    if (!(await deps.sharing.publicPost(account, key)) || (await deps.people.isBlocked(account, actor))) return
    if (!(await ownersOf(deps, [url])).includes(account)) return
    const name = readBy(key, actor)
    if (!(await deps.knownIds.origins(account, name))) await deps.sharing.addReader(account, key, actor)
    await deps.knownIds.note(account, name, origin)
    noted.set(readBy(url, actor), true)
  }

  async function check(account: Did, url: string, request: SignedRequest): Promise<void> {
    const actor = await signerOf(deps, request)
    if (!actor || parseUrl(actor) || noted.has(readBy(url, actor))) return
    if (!hostMay(new URL(actor).host) || !nodeMay('node')) return
    await authenticate(deps, account, actor, request, {})
    await responded(account, url, actor)
  }

  let fetches = 0
  return {
    responded,
    fetched(account, url, request) {
      if (request.headers['signature'] !== undefined)
        deps.tasks.run(`fetch ${fetches++}`, () => check(account, url, request).catch(ignoreRefusal))
    },
  }
}
