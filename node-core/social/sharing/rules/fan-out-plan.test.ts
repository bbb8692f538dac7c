import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type Plan, planFanOut, type Recipient, rightsOf, type Situation } from './fan-out-plan.ts'
import { mapActions } from './policy.ts'

const people = ['a', 'b', 'c', 'd'].map((letter) => `did:key:z6Mk${letter.repeat(44)}`)
const circle = fc.record({ members: fc.subarray(people), isShared: fc.boolean(), isNarrowed: fc.boolean(), hasKey: fc.boolean() })
const step = fc.record({
  edition: fc.constantFrom('', 'one', 'one', 'two'),
  isPublic: fc.boolean(),
  named: fc.subarray(people),
  mayReply: fc.subarray(people),
  circles: fc.record({ x: circle, y: circle }),
})

/** Plans each step from what the one before left, and calls `check` with every plan. */
async function forEveryPlan(check: (plan: Plan, situation: Situation, copies: Map<string, string>) => void): Promise<void> {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 6 }), (steps) => {
      let before: Situation['before'] = { edition: '', isPublic: false, revision: 0 }
      let sent = new Map<string, string>()
      const copies = new Map<string, string>()
      for (const [index, { named, mayReply, circles, ...chosen }] of steps.entries()) {
        const isPublic = chosen.isPublic && !!chosen.edition
        const edition = chosen.edition && `${chosen.edition} ${isPublic}`
        const shared = Object.entries(circles).filter(([, { isShared }]) => isShared && edition && !isPublic)
        const scopes = Object.fromEntries(
          isPublic ? [['public', 9]] : shared.flatMap(([id, one]) => (one.isNarrowed ? [] : [[id, 1]])),
        )
        const audience = people.flatMap((id): Recipient[] => {
          const through = shared.find(([, { members }]) => members.includes(id))
          const roster = through && { id: through[0], epoch: through[1].hasKey ? 'key' : undefined, version: 1 }
          const permissions = mapActions((action) => action === 'view' || mayReply.includes(id))
          return edition && (roster || named.includes(id)) ? [{ id, roster, permissions }] : []
        })
        const formerCircles = new Map(Object.entries(circles).map(([id, { members }]) => [id, new Set(members)]))
        const revision = 10 * (index + 1)
        const situation = {
          edition,
          isPublic,
          isRevoked: false,
          scopes,
          before,
          revision,
          sent,
          audience,
          formerCircles,
          isExtension: index % 2 === 1 && !!edition && !!before.edition && edition !== before.edition,
          needWholePost: new Set<string>(),
          postponesWholePost: false,
        }
        const plan = planFanOut(situation)
        if (!plan) continue
        for (const id of plan.deletions.flatMap(({ to }) => to)) copies.delete(id)
        for (const post of plan.posts) for (const id of post.to) copies.set(id, `${edition} ${rightsOf({ ...post, id })}`)
        before = { edition, isPublic, revision, version: plan.version, scopes }
        sent = plan.sent
        check(plan, situation, copies)
        expect(planFanOut({ ...situation, before, sent, revision: revision + 1 })).toBeUndefined()
      }
    }),
  )
}

it('leaves exactly the audience with the current edition, and then plans nothing more', () =>
  forEveryPlan((_, { audience, edition }, copies) => {
    for (const id of copies.keys()) expect(audience.map((one) => one.id)).toContain(id)
    for (const one of audience)
      if (!one.roster || one.roster.epoch) expect(copies.get(one.id)).toBe(`${edition} ${rightsOf(one)}`)
  }))

it('sends each person at most one message, and none through a circle without a key', () =>
  forEveryPlan(({ posts, deletions }) => {
    const recipients = [...posts, ...deletions].flatMap(({ to }) => to)
    expect(new Set(recipients).size).toBe(recipients.length)
    for (const { roster } of posts) if (roster) expect(roster.epoch).toBeDefined()
  }))

it('tells nobody of another direct recipient, or of a circle that they are not in', () =>
  forEveryPlan(({ posts, deletions }, { formerCircles }) => {
    for (const { to, claims } of [...posts, ...deletions])
      for (const { scope, state, to: named } of claims) {
        if (scope === 'direct' && state === 'live') expect(to).toEqual([named])
        if (scope !== 'direct' && scope !== 'public') for (const id of to) expect(formerCircles.get(scope)?.has(id)).toBe(true)
      }
  }))

it('never sends a post with a tombstone that would withdraw it', () =>
  forEveryPlan(({ posts }) => {
    for (const [live, ...tombstones] of posts.map(({ claims }) => claims))
      for (const { version } of tombstones) expect(version).toBeLessThan(live?.version ?? 0)
  }))

it('cancels the queued messages of everyone who loses the share, and ends every scope that it leaves', () =>
  forEveryPlan(({ cancel, deletions, claims }, { before, scopes }) => {
    if (cancel !== 'all') expect(cancel.toSorted()).toEqual(deletions.flatMap(({ to }) => to).sort())
    const ended = claims.flatMap(({ scope, state }) => (state === 'live' ? [] : scope))
    expect(ended).toEqual(Object.keys(before.scopes ?? {}).filter((scope) => !(scope in scopes)))
  }))

it('sends an extension as an addition, keeps queued messages, and lets those who need the whole post wait', () => {
  const [current = '', released = '', joining = ''] = people
  const roster = { id: 'x', epoch: 'key', version: 1 }
  const audience = [current, released, joining].map((id) => ({ id, roster, permissions: mapActions(() => true) }))
  const situation: Situation = {
    edition: 'two',
    isPublic: false,
    isRevoked: false,
    scopes: { x: 1 },
    revision: 2,
    audience,
    formerCircles: new Map(),
    before: { edition: 'one', isPublic: false, revision: 1, scopes: { x: 1 } },
    sent: new Map(audience.slice(0, 2).map((one) => [one.id, rightsOf(one)])),
    isExtension: true,
    needWholePost: new Set([released]),
    postponesWholePost: true,
  }
  const plan = planFanOut(situation)
  expect(plan).toMatchObject({
    cancel: [],
    posts: [
      { to: [current], hasBase: true },
      { to: [joining], hasBase: false },
    ],
  })
  const later = { before: { ...situation.before, edition: 'two' }, sent: plan?.sent ?? new Map(), isExtension: false }
  expect(planFanOut({ ...situation, ...later })).toBeUndefined()
  expect(planFanOut({ ...situation, ...later, postponesWholePost: false })?.posts).toMatchObject([
    { to: [released], hasBase: false },
  ])
})
