/** What people do in one account's life, and what must therefore hold. `life-rules.ts` checks it. */
import assert from 'node:assert/strict'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import { shares } from '../../../node-core/social/sharing/index.ts'
import { allowRefusal, type chanceOf } from './chance.ts'
import type { ComputerWorld } from './computer-world.ts'
import { GONE, GOSSIP, NAME, type PreparedLife, QUESTION, REGRET, SECRET } from './life-world.ts'
import type { Machine } from './machine.ts'
import { nodeOf, titlesForToken, titlesOn } from './own-computers.ts'

export const RESTRICTIONS = ['member', 'group', 'circle', 'post', 'private', 'deleted', 'followers', 'block'] as const
/** `hidden` has its own random choice, so that existing seeds keep their other choices. */
export type Restriction = (typeof RESTRICTIONS)[number] | 'hidden'
/** Bo hears of these. */
export const SHARED_RESTRICTIONS: readonly Restriction[] = ['member', 'group', 'circle', 'post']
const AUDIENCES = ['circle', 'circle', 'public', 'direct', 'reply'] as const

export class Life {
  readonly world: ComputerWorld
  readonly ids: PreparedLife['ids']
  readonly phrase: string
  readonly pick: ReturnType<typeof chanceOf>['pick']
  readonly bo: Machine
  readonly cy: Machine
  /** The computers that Ada still has. */
  computers: Machine[]
  /** What has happened, for the message of a failure. */
  readonly steps: string[] = []

  /** Posts, replies and messages that Ada's computers and Bo must hold in the end. */
  written = [QUESTION]
  /** Only Bo must hold these, because Ada's only copy was rolled back. */
  readonly onlyForBo: string[] = []
  /** Cy must hold these too, unless Ada has shut him out. */
  readonly forCy: string[] = []
  /** Their author knew that Cy was removed or blocked. */
  readonly notForCy: string[] = []
  /** Nobody may hold these in the end, such as what a thief wrote. */
  readonly absent: string[] = []
  /** Ada's conversations besides `GONE`, and those of them that were private from the start. */
  readonly titles = [SECRET]
  readonly privateTitles: string[] = []
  /** By text, the state of a share that is not simply active. */
  readonly shareStates = new Map<string, string>()
  /** The kinds of alarm that something has justified. */
  readonly alarms = new Set<string>()
  /** The computers that were restored, recovered or rolled back, whose groups wait until the members confirm them. */
  readonly restored = new Set<Machine>()
  /** The restrictions that Ada has made. She never lifts one. */
  readonly closed = new Set<Restriction>()
  /** By machine, the restrictions that it has shown. */
  readonly known = new Map<Machine, Set<Restriction>>()
  /** Whether a computer that missed a revocation may still bring what a thief wrote after it. */
  mayHearFromThief = false
  /** What Bo held when he was last on. */
  heldByBo = [QUESTION, REGRET]
  #count = 0

  constructor(world: ComputerWorld, { ids, phrase }: PreparedLife, pick: Life['pick']) {
    const [bo, cy, ...computers] = world.machines as [Machine, Machine, ...Machine[]]
    this.world = world
    this.ids = ids
    this.phrase = phrase
    this.pick = pick
    this.bo = bo
    this.cy = cy
    this.computers = computers
  }

  /** The restrictions that a running machine shows. Undefined while a decision holds back tokens and sending. */
  async restrictionsOn(machine: Machine): Promise<Set<Restriction> | undefined> {
    const { ids, cy } = this
    const { call } = machine
    const readable = machine === this.bo ? [] : await titlesForToken(machine)
    if (!readable) return undefined
    const circles = (await call('circles.list', {})).items.map(({ id }) => id)
    assert(circles.includes(ids.circle), `Lost: ${machine.name} lacks the circle`)
    const shown = new Set<Restriction>()
    if (!(await call('circles.get', { circle: ids.circle })).members.some(({ person }) => person.id === cy.did))
      shown.add('member')
    if (!(await call('chats.get', { chat: ids.chats.own })).members.some(({ id }) => id === cy.did)) shown.add('group')
    if (!circles.includes(ids.oldCircle)) shown.add('circle')
    const posts = (await call('feed.list', { limit: 200 })).items.map(({ text }) => text)
    if (!posts.includes(REGRET)) shown.add('post')
    if (machine === this.bo)
      return posts.some((text) => text.startsWith(GOSSIP) && !text.includes(NAME)) ? shown.add('hidden') : shown
    // Until the home node has merged two versions, the share is held.
    const gossip = await nodeOf(machine).context.records(machine.did).get(shares, ids.gossip)
    if ([gossip?.snapshot, ...(gossip?.unapplied ?? [])].some((one) => !one?.content.comment?.includes(NAME))) shown.add('hidden')
    const titles = await titlesOn(machine)
    if (titles.includes(SECRET) && !readable.includes(SECRET)) shown.add('private')
    if (!titles.includes(GONE)) shown.add('deleted')
    if ((await call('profile.get', {})).profile?.approveFollowers) shown.add('followers')
    if ((await call('people.get', { person: cy.did })).blocked) shown.add('block')
    return shown
  }

  /** Makes a restriction, unless Ada has made it already. */
  async close(
    machine: Machine,
    one: Restriction = this.pick(RESTRICTIONS.filter((kind) => !this.closed.has(kind))),
  ): Promise<void> {
    if (!one || this.closed.has(one)) return
    const { ids, cy } = this
    const { call } = machine
    this.steps.push(`${machine.name} closes ${one}`)
    const closing = {
      member: () => call('circles.remove', { circle: ids.circle, who: cy.did }),
      group: () => call('chats.remove', { chat: ids.chats.own, who: cy.did }),
      circle: () => call('circles.delete', { circle: ids.oldCircle }),
      post: () => call('shares.revoke', { share: ids.regret }),
      hidden: () => call('shares.edit', { share: ids.gossip, redact: [NAME] }),
      private: () => call('projects.set-private', { conversations: [ids.secret], private: true }),
      deleted: () => call('conversations.delete', { conversation: ids.gone }),
      followers: () => call('profile.set', { approveFollowers: true }),
      block: () => call('people.block', { who: cy.did }),
    }[one]()
    // After a restore, a group's owner cannot change its list until the members have confirmed it. Ada is told so.
    const mayBeRefused = one === 'group' && this.restored.has(machine)
    if (!(await closing.then(() => true, mayBeRefused ? ignoreErrors('members-awaited') : undefined))) return
    this.closed.add(one)
    this.known.set(machine, new Set(this.known.get(machine)).add(one))
  }

  /** An edit that must not undo this restriction, if the computer has not heard of it. */
  async edit({ call, name: editor }: Machine, against: Restriction = this.pick(RESTRICTIONS)): Promise<void> {
    const { ids, cy } = this
    const name = `Edited ${++this.#count}`
    this.steps.push(`${editor} edits ${against}`)
    async function changeRole(): Promise<void> {
      for (const role of ['moderator', 'admin'] as const)
        await call('circles.set-role', { circle: ids.circle, who: cy.did, role })
    }
    await {
      member: changeRole,
      group: () => call('chats.rename', { chat: ids.chats.own, name }),
      circle: () => call('circles.edit', { circle: ids.oldCircle, name }),
      post: () => call('shares.edit', { share: ids.regret, policy: { permissions: { reshare: true } } }),
      hidden: () => call('shares.edit', { share: ids.gossip, warning: name }),
      private: () => call('conversations.edit', { conversation: ids.secret, starred: true }),
      deleted: () => call('conversations.edit', { conversation: ids.gone, starred: true }),
      followers: () => call('profile.set', { bio: name }),
      block: () => call('circles.edit', { circle: ids.circle, name }),
    }
      [against]()
      .catch(allowRefusal)
  }

  async say(machine: Machine, name = this.pick(['direct', 'own', 'other'] as const)): Promise<void> {
    const text = `${machine.name} ${name} message ${++this.#count}`
    this.steps.push(text)
    await machine.call('chats.send', { chat: this.ids.chats[name], text })
    this.written.push(text)
    if (name === 'own' && machine !== this.bo && this.known.get(machine)?.has('group')) this.notForCy.push(text)
  }

  async post(machine: Machine, audience = this.pick(AUDIENCES)): Promise<void> {
    const { ids, bo } = this
    const text = `${machine.name} ${audience} post ${++this.#count}`
    const reader = machine === bo ? this.desktop : bo
    const policies = { circle: { circles: [ids.circle] }, public: { public: true }, direct: { people: [reader.did] } }
    this.steps.push(text)
    if (audience === 'reply') await machine.call('feed.reply', { id: ids.question, text })
    else await machine.call('shares.create', { comment: text, policy: policies[audience] })
    this.written.push(text)
    const known = machine === bo ? undefined : this.known.get(machine)
    if (audience === 'direct' || (audience === 'circle' && (known?.has('member') || known?.has('block'))))
      this.notForCy.push(text)
    else if (audience === 'circle' || audience === 'reply') this.forCy.push(text)
  }

  write = (machine: Machine): Promise<void> => (this.pick([true, false]) ? this.say(machine) : this.post(machine))

  async capture(machine: Machine, title: string): Promise<void> {
    await machine.call('library.capture', { text: `${title}.`, title })
    this.titles.push(title)
  }

  get desktop(): Machine {
    return this.computers[0] as Machine
  }
}
