/**
 * A post has one audience, which only narrows: one circle, named people, or the public. A reply can then reach only those for whom
 * it was written. A link is no audience here, because its replies are separate. Pure.
 */
import { VivimError } from '../../../contract/errors.ts'
import type { Policy } from '../../../contract/social/policy.ts'

type Audience = Pick<Policy, 'public' | 'circles' | 'people'>

const SEVERAL =
  'Choose one circle, or people, or the public. Then use “Share again” or “vivim share again” for each other audience.'
const WIDER = 'A sent post cannot gain readers. Use “Share again” or “vivim share again” to make a post for them.'

/** `invitesPerson`: an invite will add someone by name. Error: `one-audience`. */
export function requireOneAudience({ public: isPublic, circles, people }: Audience, invitesPerson = false): void {
  if (Number(isPublic) + circles.length + Number(people.length > 0 || invitesPerson) > 1)
    throw new VivimError('one-audience', SEVERAL)
}

const isPartOf = (audience: Audience, whole: Audience): boolean =>
  (whole.public || !audience.public) &&
  audience.circles.every((id) => whole.circles.includes(id)) &&
  audience.people.every((id) => whole.people.includes(id))

/**
 * Checks a change of audience. A post or draft that an earlier release gave several audiences keeps them, but such a draft cannot
 * be sent. Error: `one-audience`.
 */
export function requireAudienceChange(old: Audience, next: Audience, stage: 'draft' | 'sending' | 'sent'): void {
  if (stage !== 'sending' && isPartOf(next, old)) return
  if (stage === 'sent' && !old.public) throw new VivimError('one-audience', WIDER)
  requireOneAudience(next)
}
