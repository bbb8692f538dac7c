import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { drafts } from '../../contract/api/social/drafts.ts'
import { VivimError } from '../../contract/errors.ts'
import { isComputerLink } from '../../contract/pairing.ts'
import { closedAmong, requireOpenPosts, type Scope } from '../../contract/scope.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { findPhrases } from '../../library/redaction/index.ts'

interface Draft {
  text: string
  time: number
  place: string
}

/** The conversation that a draft of new notes belongs to. Empty for other drafts. */
const conversationsOf = ({ place }: Pick<Draft, 'place'>): string[] => /^note ([a-z\d]{26})$/.exec(place)?.slice(1) ?? []

/** Whether it holds a recovery phrase, or a link that invites, pairs or signs in. */
function grantsAccess(draft: string): boolean {
  // Some drafts are JSON.
  const text = draft.replaceAll(/\\[nrt]/g, ' ')
  const hasLink = findInvite(text) !== undefined || isComputerLink(text) || /\/#(?:join|link|pair)=/.test(text)
  return hasLink || findPhrases(text).length > 0
}

/** Drafts change with every keystroke, so they are kept in the cache and not in the log. */
export function createDrafts(context: ContextWith<'clock' | 'storage'>): Feature<typeof drafts> {
  const rules = {
    subject: 'none',
    time: ({ time }: Pick<Draft, 'time'>) => time,
    limits: () => ({ items: 100, bytes: 4 * 1024 * 1024 }),
  } as const
  const posts = createCache<Omit<Draft, 'place'>>(context, { ...rules, name: 'drafts.item', source: 'post' })
  // A note is deleted with its conversation, and so is its draft.
  const notes = createCache<Draft>(context, {
    ...rules,
    name: 'drafts.note',
    source: { conversations: conversationsOf, withoutText: (draft) => (draft.text ? { ...draft, text: '' } : draft) },
  })

  /** Error: `not-found` if the place names a closed post or conversation. */
  async function cacheOf(place: string, scope: Scope) {
    // A reply's place holds the id of its post.
    await requireOpenPosts(scope, ...place.split(/[^a-z\d]+/))
    if (conversationsOf({ place }).length === 0) return posts
    if ((await closedAmong(await scope(), [{ place }], conversationsOf)).length > 0) throw new VivimError('not-found')
    return notes
  }
  return {
    handlers: {
      async 'drafts.get'({ place }, { account, scope }) {
        return { text: (await (await cacheOf(place, scope)).get(account, place))?.text ?? '' }
      },
      async 'drafts.set'({ place, text }, { account, scope }) {
        const cache = await cacheOf(place, scope)
        const draft = { text, place, time: context.clock.now() }
        // The earlier draft is deleted too, because it may hold the beginning of the recovery phrase or link.
        const withheld = grantsAccess(text)
        await (text && !withheld ? cache.put(account, place, draft) : cache.delete(account, place))
        return withheld ? { withheld } : {}
      },
    },
  }
}
