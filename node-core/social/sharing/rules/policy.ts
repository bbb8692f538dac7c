/** Access decisions, the most-restrictive merge of policies, and the consent rules. Pure. */
import {
  type Action,
  actions,
  type CircleRole,
  type ConsentAnswer,
  type ConsentRule,
  copyingActions,
  type Decision,
  type DenialReason,
  defaultPermissions,
  type Permissions,
  type Policy,
  rolePermissions,
} from '../../../contract/social/policy.ts'

export interface Viewer {
  /** Absent for an anonymous visitor. */
  id?: string | undefined
  isOwner?: boolean
  hasLink?: boolean | undefined
  isBlocked?: boolean
  /** `joinedLater`: after the share was made, in a circle without history. */
  memberships?: readonly { circle: string; role: CircleRole; joinedLater: boolean }[]
}
export interface ShareFacts {
  policy: Policy | undefined
  stage: 'draft' | 'awaiting-consent' | 'withheld' | 'published' | 'revoked'
  views: number
  now: number
}

export const ownerOnly: Policy = {
  public: false,
  link: false,
  circles: [],
  people: [],
  except: [],
  permissions: defaultPermissions(false),
  starts: null,
  expires: null,
  maxViews: null,
}
export const hasAudience = (policy: Policy): boolean =>
  policy.public || policy.link || policy.circles.length + policy.people.length > 0

const deny = (reason: DenialReason): Decision => ({ allowed: false, reason })
const circleActionOf = {
  view: 'view',
  save: 'view',
  react: 'react',
  comment: 'comment',
  reshare: 'share',
  quote: 'share',
} as const

export function decide({ policy, stage, views, now }: ShareFacts, viewer: Viewer, action: Action): Decision {
  if (stage === 'revoked') return deny(stage)
  if (viewer.isOwner) return { allowed: true }
  if (!policy) return deny('no-policy')
  if (stage !== 'published') return deny(stage === 'withheld' ? 'not-started' : stage)
  if (viewer.isBlocked) return deny('blocked')
  if (policy.except.some((id) => id === viewer.id)) return deny('excluded')
  const reason = audienceDenial(policy, viewer, action)
  if (reason) return deny(reason)
  if (now < (policy.starts ?? 0)) return deny('not-started')
  if (now >= (policy.expires ?? Infinity)) return deny('expired')
  if (!policy.permissions.view || !policy.permissions[action]) return deny('not-permitted')
  if (policy.maxViews !== null && (action === 'view' ? views >= policy.maxViews : copyingActions.includes(action)))
    return deny('view-limit')
  return { allowed: true }
}

function audienceDenial(policy: Policy, { id, hasLink, memberships }: Viewer, action: Action): DenialReason | undefined {
  if (policy.public || (policy.link && hasLink) || policy.people.some((person) => person === id)) return undefined
  const named = memberships?.filter(({ circle }) => policy.circles.includes(circle))
  if (!named?.length) return 'not-in-audience'
  const eligible = named.filter(({ joinedLater }) => !joinedLater)
  if (eligible.length === 0) return 'joined-later'
  return eligible.some(({ role }) => rolePermissions[role].includes(circleActionOf[action])) ? undefined : 'role'
}

export const mapActions = <T>(value: (action: Action) => T): Record<Action, T> =>
  Object.fromEntries(actions.map((action) => [action, value(action)])) as Record<Action, T>
export const permissionsOf = (facts: ShareFacts, viewer: Viewer): Permissions =>
  mapActions((action) => decide(facts, viewer, action).allowed)

const sortedSet = <T extends string>(items: readonly T[]): T[] => [...new Set(items)].sort()
const tighter = (pick: (a: number, b: number) => number, a: number | null, b: number | null): number | null =>
  a === null || b === null ? (a ?? b) : pick(a, b)

/** Commutative, associative and idempotent. A public audience contains every other. The result is in canonical form. */
export function mergePolicies(a: Policy, b: Policy): Policy {
  const limited = [a, b].filter((policy) => !policy.public)
  const common = <T extends string>(list: (policy: Policy) => readonly T[]): T[] =>
    sortedSet(limited.flatMap(list).filter((item) => limited.every((policy) => list(policy).includes(item))))
  return {
    public: a.public && b.public,
    link: a.link && b.link,
    circles: common(({ circles }) => circles),
    people: common(({ people }) => people),
    except: sortedSet([...a.except, ...b.except]),
    permissions: mapActions((action) => a.permissions[action] && b.permissions[action]),
    starts: tighter(Math.max, a.starts, b.starts),
    expires: tighter(Math.min, a.expires, b.expires),
    maxViews: tighter(Math.min, a.maxViews, b.maxViews),
  }
}

export const canonicalPolicy = (policy: Policy): Policy => mergePolicies(policy, policy)
/** Whether `policy` grants nothing beyond `bound`. */
export const isWithin = (policy: Policy, bound: Policy): boolean =>
  JSON.stringify(mergePolicies(policy, bound)) === JSON.stringify(canonicalPolicy(policy))

/** `answers` has one entry for each stakeholder except the author, who counts as consenting. */
export function hasConsent(rule: ConsentRule, answers: readonly (ConsentAnswer | null)[]): boolean {
  const granted = answers.filter((answer) => answer === 'granted').length
  if (rule === 'unanimous') return granted === answers.length
  if (rule === 'majority') return 2 * (granted + 1) > answers.length + 1
  return answers.every((answer) => answer === null || answer === 'granted')
}

/** `author` gives a veto and `majority` needs votes, so only `unanimous` is as strict as both. */
export const mergeRules = (a: ConsentRule, b: ConsentRule): ConsentRule => (a === b ? a : 'unanimous')

/** A share's permissions for a member with this role. */
export const permissionsInRole = (permissions: Permissions, role: CircleRole): Permissions =>
  mapActions((action) => permissions[action] && rolePermissions[role].includes(circleActionOf[action]))
