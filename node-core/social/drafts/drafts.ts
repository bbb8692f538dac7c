import { z } from 'zod'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { drafts } from '../../contract/api/social/drafts.ts'
import { attempt } from '../../contract/attempt.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isComputerLink } from '../../contract/pairing.ts'
import { closedAmong, requireOpenPosts, type Scope } from '../../contract/scope.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { findPhrases } from '../../library/redaction/index.ts'

interface Draft {
  text: string
  time: number
  /** Absent in a draft from before 0.9.0. */
  place?: string
}

const selection = z.object({ items: z.array(z.string()).optional() })
/** The fields in which the share dialog's draft names conversations. Its highlight, title and hidden phrases quote them. */
const shareDraft = z.object({ changes: selection, opening: z.object({ source: selection }).optional() })

const notedAt = (place = ''): string[] => /^note ([a-z\d]{26})$/.exec(place)?.slice(1) ?? []

/** The conversations that a draft of notes or of a share belongs to. Empty for other drafts. */
function conversationsOf({ place, text }: Omit<Draft, 'time'>): string[] {
  const { changes, opening } = shareDraft.safeParse(attempt(() => JSON.parse(text))).data ?? {}
  const items = [...(changes?.items ?? []), ...(opening?.source.items ?? [])]
  return [...new Set([...notedAt(place), ...items.map((item) => item.slice(0, 26))])]
}

/** Whether it holds a recovery phrase, or a link that invites, pairs or signs in. */
function grantsAccess(draft: string): boolean {
  // Some drafts are JSON.
  const text = draft.replaceAll(/\\[nrt]/g, ' ')
  const hasLink = findInvite(text) !== undefined || isComputerLink(text) || /\/#(?:join|link|pair)=/.test(text)
  return hasLink || findPhrases(text).length > 0
}

/** Drafts change with every keystroke, so they are kept in the cache and not in the log. */
export function createDrafts(context: ContextWith<'clock' | 'storage'>): Feature<typeof drafts> {
  const cacheNamed = (name: string) =>
    createCache<Draft>(context, {
      name,
      source: { conversations: conversationsOf, withoutText: (draft) => (draft.text ? { ...draft, text: '' } : draft) },
      subject: 'none',
      time: ({ time }) => time,
      limits: () => ({ items: 100, bytes: 4 * 1024 * 1024 }),
    })
  const [posts, notes] = [cacheNamed('drafts.item'), cacheNamed('drafts.note')]
  const cacheOf = (place: string) => (notedAt(place).length > 0 ? notes : posts)

  /** Error: `not-found` if the place or its draft names a closed post or conversation. */
  async function textAt(place: string, { account, scope }: { account: Did; scope: Scope }): Promise<string> {
    // A reply's place holds the id of its post.
    await requireOpenPosts(scope, ...place.split(/[^a-z\d]+/))
    const text = (await cacheOf(place).get(account, place))?.text ?? ''
    if ((await closedAmong(await scope(), [{ place, text }], conversationsOf)).length > 0) throw new VivimError('not-found')
    return text
  }
  return {
    handlers: {
      'drafts.get': async ({ place }, call) => ({ text: await textAt(place, call) }),
      async 'drafts.set'({ place, text }, call) {
        // A caller who may not read a draft may not replace it.
        await textAt(place, call)
        const [{ account }, cache] = [call, cacheOf(place)]
        const draft = { text, place, time: context.clock.now() }
        // The earlier draft is deleted too, because it may hold the beginning of the recovery phrase or link.
        const withheld = grantsAccess(text)
        await (text && !withheld ? cache.put(account, place, draft) : cache.delete(account, place))
        return withheld ? { withheld } : {}
      },
    },
  }
}
