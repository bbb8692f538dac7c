/** Turns the names in a request into a policy and a list of stakeholders. May use the network. */
import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import { MAX_NAMED_PEOPLE, type PolicyInput, type ShareSource } from '../../../contract/api/social/shares.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { defaultPermissions, type Policy } from '../../../contract/social/policy.ts'
import { type PostContent, textOf } from '../../../contract/social/post.ts'
import { mentionAddress } from '../../../library/redaction/index.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { resolveVivimAccount } from '../../circles/index.ts'
import { canonicalPolicy, mapActions } from '../rules/policy.ts'
import { mayShareTo } from '../store/access.ts'
import type { EditingServices } from './services.ts'

const MAX_MENTIONS = 20

const mentionPattern = new RegExp(String.raw`(?<![\w@/])@${mentionAddress}`, 'gi')

/** Applies `given` to `old`. Errors: `bad-request`, and those of looking a person up. */
export async function resolvePolicy(
  { context: { clock }, people }: Pick<EditingServices, 'context' | 'people'>,
  account: Did,
  old: Policy,
  given: PolicyInput = {},
): Promise<Policy> {
  const { public: isPublic = old.public, link = old.link, circles = old.circles } = given
  const { starts = old.starts, expires = old.expires, maxViews = old.maxViews } = given
  if (isPublic && (given.circles?.length || given.people?.length || given.friends))
    throw new VivimError('bad-request', 'A public share cannot be limited to circles or people.')
  if (isPublic && maxViews !== null) throw new VivimError('bad-request', 'A public share cannot have a view limit.')
  if (expires !== null && expires !== old.expires && expires <= clock.now())
    throw new VivimError('bad-request', 'The expiry time is in the past.')
  if (expires !== null && starts !== null && expires <= starts)
    throw new VivimError('bad-request', 'The share would expire before it starts.')
  const named = given.people?.map(
    (who) => old.people.find((id) => id === who) ?? resolveVivimAccount(people, account, who, { orPhone: true }),
  )
  const friends = given.friends ? await people.friends(account) : []
  if (given.friends && friends.length === 0)
    throw new VivimError('bad-request', 'You have no friends on VIVIM yet. Invite someone to the share.')
  const recipients = [...new Set([...(named ? await Promise.all(named) : old.people), ...friends])]
  if (given.friends && recipients.length > MAX_NAMED_PEOPLE)
    throw new VivimError('too-large', `A share can name ${MAX_NAMED_PEOPLE} people.`)
  const except = await Promise.all(
    (given.except ?? old.except).map((who) => (isDid(who) || old.except.includes(who) ? who : people.resolve(account, who))),
  )
  const [before, after] = [defaultPermissions(old.public), defaultPermissions(isPublic)]
  // A permission that the user never changed follows the default of the new audience.
  const permissions = mapActions(
    (action) => given.permissions?.[action] ?? (old.permissions[action] === before[action] ? after : old.permissions)[action],
  )
  return canonicalPolicy({ public: isPublic, link, circles, people: recipients, except, permissions, starts, expires, maxViews })
}

/** The epoch number for each circle, new ones checked against the author's role. Errors: `not-found`, `forbidden`. */
export async function circleEpochs(
  { circles }: Pick<EditingServices, 'circles'>,
  account: Did,
  policy: Policy,
  known: Record<string, number>,
): Promise<Record<string, number>> {
  async function current(id: string): Promise<number> {
    const roster = await circles.roster(account, id)
    if (!roster) throw new VivimError('not-found', 'You are not a member of that circle.')
    if (!mayShareTo(roster, account)) throw new VivimError('forbidden', 'Your role in that circle does not allow sharing.')
    return roster.version
  }
  return Object.fromEntries(await Promise.all(policy.circles.map(async (id) => [id, known[id] ?? (await current(id))] as const)))
}

/** Mentions are read from the redacted content, so a redacted person is not a stakeholder. */
export async function findStakeholders(
  { people }: Pick<EditingServices, 'people'>,
  account: Did,
  source: ShareSource,
  content: PostContent,
  options = { lookUp: true },
): Promise<SharePreview['stakeholders']> {
  const mentions = [...new Set(textOf(content).match(mentionPattern))]
  if (mentions.length > MAX_MENTIONS) throw new VivimError('too-large', `A share can mention ${MAX_MENTIONS} people.`)
  const lookUp = (mention: string): Promise<string | undefined> => people.resolve(account, mention.slice(1)).catch(ignoreErrors())
  const found = await Promise.all([
    ...(source.stakeholders ?? []).map(async (who) => ({
      who,
      reason: 'co-owner' as const,
      id: await resolveVivimAccount(people, account, who),
    })),
    ...(content.quote ? [{ who: content.quote.author, reason: 'quoted' as const, id: content.quote.author }] : []),
    ...mentions.map(async (who) => ({ who, reason: 'mentioned' as const, id: options.lookUp ? await lookUp(who) : undefined })),
  ])
  const distinct = found.filter(
    ({ id }, index) => !id || (id !== account && found.findIndex((other) => other.id === id) === index),
  )
  return Promise.all(
    distinct.map(async ({ id, ...rest }) => ({
      ...rest,
      // A mention that was not looked up may well get the content, so the preview must warn of it.
      reachable: id ? isDid(id) : !options.lookUp,
      ...(id && { person: await people.person(account, id) }),
    })),
  )
}
