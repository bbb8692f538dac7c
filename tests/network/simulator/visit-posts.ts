/** The circle's part of a schedule of visits: what people do with posts, and the checks of what their nodes show. */
import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { loggedResponses } from '../../../node-core/social/feed/responses.ts'
import { keptPackages } from '../../../node-core/social/sharing/store/collections.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { allowRefusal, type chanceOf, DAY, namesOf } from './chance.ts'
import type { Machine } from './machine.ts'
import type { Missing } from './visit-rounds.ts'

/** Just large enough to travel apart from its post, and for the relays' shorter time limit. */
const picture = noisePicture(75)

interface Post {
  id: string
  author: Machine
  hasPicture: boolean
  /** The only recipient of a post that is not for the circle. */
  to: Machine | undefined
  /** Those who may read it, and those who must. A guest whom the author had not heard of is only among the first. */
  audience: Machine[]
  entitled: Machine[]
  /** Those who were seen with all of it, and those who were then seen without it after its revocation. */
  readers: Set<Machine>
  dropped: Set<Machine>
  /** By id: the writers. */
  replies: Map<string, Machine>
  /** It was written after the mail about a removal had expired. */
  followsExpiry: boolean
  isRevoked?: boolean
  /** Its author restored an earlier backup, so the picture exists only if a reader got it. A removed reader deletes it. */
  wasLost?: boolean
  /** Their disk was lost after a visit that was not observed. */
  lostUnseen?: Machine
}
/** What a node showed at its last visit. */
interface View {
  feed: string[]
  /** The posts that can be read with their picture. */
  whole: string[]
  /** Its own shares that are not revoked. */
  active: string[]
  replies: string[]
  members: Machine[]
}

export function createPostModel(machines: readonly Machine[], circle: string, { below, pick }: ReturnType<typeof chanceOf>) {
  const [owner, guest] = [machines[0], machines.at(-1)] as [Machine, Machine]
  const posts: Post[] = []
  const views = new Map<Machine, View>()
  const viewOf = (machine: Machine): View => views.get(machine) ?? assert.fail()
  let removed: Machine | undefined
  /** While it is `expired`, everyone knows of the removal or holds the circle. A hold can run out, and a restore can undo it. */
  let removal: 'mailed' | 'expired' | 'uncertain' = 'mailed'
  /** When each unanswered hold runs out. A return does not restart it, and threat-model.md says that the author's posts then leave. */
  const holdEnds = new Map<Machine, number>()
  let isGuestInvited = false
  let postsInBackup = 0
  let isGuestInBackup = false
  /** A restored owner cannot repeat the removal of someone who was both added and removed after the backup. */
  let isRemovalForgotten = false

  async function listedAt({ call }: Machine, ...states: string[]): Promise<Machine[]> {
    const { members = [] } = (await call('circles.get', { circle }).catch(allowRefusal)) ?? {}
    return machines.filter(({ did }) => members.some(({ person, state }) => person.id === did && states.includes(state)))
  }

  async function observeHold(machine: Machine, now: number): Promise<void> {
    const isHeld = (await machine.call('reconcile.status', {})).held.some(({ id }) => id === circle)
    const isBeforeEnd = now < (holdEnds.get(machine) ?? 0)
    if (isHeld && !isBeforeEnd) holdEnds.set(machine, now + 30 * DAY)
    if (!isHeld && isBeforeEnd) holdEnds.delete(machine)
  }

  async function observe(machine: Machine): Promise<void> {
    const { call, name, node, did } = machine
    const { context } = node ?? assert.fail()
    const now = context.clock.now()
    await observeHold(machine, now)
    // Opening a post would ask for a missing picture or reply, and so help the node along.
    const records = context.records(did)
    const { items } = await call('feed.list', { limit: 200 })
    const feed = items.map(({ id }) => id)
    const replies = (await records.all(loggedResponses)).map(({ key }) => key)
    const view: View = { feed, replies, whole: [], active: [], members: await listedAt(machine, 'active') }
    const before = views.get(machine)
    views.set(machine, view)
    for (const [index, post] of posts.entries()) {
      const { id, readers, dropped } = post
      if (post.author === machine) {
        const share = await call('shares.get', { share: id }).catch(allowRefusal)
        if (share?.state === 'active') view.active.push(id)
        if (items.some((item) => item.id === id && item.content.attachments.length > 0)) view.whole.push(id)
        // A visit that ended in a crash was not observed, so the claim is checked after that person's next one.
        for (const one of machines.filter((other) => share?.delivery?.received.some((person) => person.id === other.did)))
          assert(
            readers.has(one) ||
              one.hasChanged ||
              post.lostUnseen === one ||
              post.isRevoked ||
              removed === one ||
              removed === machine,
            `False state: post ${index} is shown as delivered to ${one.name}`,
          )
      } else if (feed.includes(id)) {
        assert(post.audience.includes(machine), `Outsider: ${name} reads post ${index}`)
        const isProtected = post.followsExpiry && removal === 'expired' && now < (holdEnds.get(post.author) ?? Infinity)
        assert(!(isProtected && removed === machine), `Removed: ${name} reads post ${index}`)
        assert(!dropped.has(machine), `Revocation undone: post ${index} is back for ${name}`)
        if (post.hasPicture && !(await records.get(keptPackages, id))) continue
        view.whole.push(id)
        readers.add(machine)
      } else if (post.isRevoked && before?.feed.includes(id) && removed !== machine) dropped.add(machine)
    }
  }

  async function share(author: Machine, to?: Machine): Promise<void> {
    const hasPicture = below(3) === 0
    const client = author.node && hasPicture && inProcessClient(author.node, author.did)
    const pictures = client ? [await client.upload('shares.add-picture', {}, Readable.from([picture]))] : []
    const entitled = to ? [to] : await listedAt(author, 'active', 'invited')
    const audience = isGuestInvited && !to ? [...entitled, guest] : entitled
    const policy = to ? { people: [to.did] } : { circles: [circle] }
    const { id } = await author.call('shares.create', { comment: `Post ${posts.length}`, pictures, policy })
    const followsExpiry = !to && removal === 'expired'
    posts.push({
      id,
      author,
      hasPicture,
      to,
      audience,
      entitled,
      followsExpiry,
      readers: new Set(),
      dropped: new Set(),
      replies: new Map(),
    })
  }

  const actions = {
    'posts': (author) => share(author),
    'posts to a friend': (author) => share(author, author === owner ? pick(machines.slice(1)) : owner),
    async replies(writer) {
      const post: Post | undefined = pick(posts.filter(({ to }) => !to))
      post?.replies.set((await writer.call('feed.reply', { id: post.id, text: 'Nice' })).id, writer)
    },
    async revokes(author) {
      const post: Post | undefined = pick(posts.filter((one) => one.author === author))
      if (post) await author.call('shares.revoke', { share: post.id }).then(() => Object.assign(post, { isRevoked: true }))
    },
    async invites() {
      if (isGuestInvited) return
      await owner.call('circles.invite', { circle, who: guest.did })
      isGuestInvited = true
    },
    async removes() {
      const member = pick(machines.slice(1, isGuestInvited ? undefined : -1))
      removed ??= await owner.call('circles.remove', { circle, who: member.did }).then(() => member)
    },
    'rotates': () => owner.call('circles.rotate', { circle }),
  } satisfies Record<string, (machine: Machine) => Promise<unknown>>

  function* missing(): Iterable<Missing> {
    const { members } = viewOf(owner)
    for (const to of members)
      if (namesOf(viewOf(to).members).join() !== namesOf(members).join())
        yield { kind: 'member list', group: circle, from: owner, to, isRelayed: isGuestInvited }
    if (removed && !isRemovalForgotten && !members.includes(removed) && viewOf(removed).members.includes(removed))
      yield { kind: 'removal', group: circle, from: owner, to: removed }
    for (const [index, { id, author, to: friend, entitled, dropped, hasPicture, replies, wasLost, readers }] of posts.entries()) {
      const reached = friend ? [friend] : members.includes(author) ? members : []
      const isLive = viewOf(author).active.includes(id) && dropped.size === 0
      const hasCopy =
        !wasLost ||
        viewOf(author).whole.includes(id) ||
        [...readers].some((one) => one !== removed || viewOf(one).whole.includes(id))
      for (const to of reached) {
        const about = { index, group: friend ? undefined : circle, from: author, to, isRelayed: !friend && author === guest }
        if (!isLive && to !== author && viewOf(to).feed.includes(id)) yield { ...about, kind: 'revocation' }
        if (!isLive || !entitled.includes(to)) continue
        const shown = hasCopy ? viewOf(to).whole : viewOf(to).feed
        const lacksPost = to !== author && !shown.includes(id)
        const post = lacksPost && { needsFile: hasPicture, isReturned: wasLost ?? false }
        if (lacksPost) yield { ...about, ...post, kind: hasPicture ? 'picture' : 'post' }
        for (const [reply, writer] of replies)
          if (members.includes(writer) && viewOf(writer).replies.includes(reply) && !viewOf(to).replies.includes(reply))
            yield { ...about, ...post, kind: 'reply', isRelayed: about.isRelayed || (writer !== author && to !== author) }
      }
    }
  }

  return {
    actions,
    observe,
    missing,
    members: (): Machine[] => viewOf(owner).members,
    /** Two members who have caught up with each other show the same posts of the absent owner. */
    checkPassedOn(pair: readonly Machine[]): void {
      for (const [index, { id, author, to }] of pair.some((one) => one === removed) ? [] : posts.entries()) {
        const showing = pair.filter((one) => viewOf(one).feed.includes(id))
        assert(to || author !== owner || showing.length !== 1, `Not passed on: only ${namesOf(showing)} shows post ${index}`)
      }
    },
    noteLongPause(hasMailExpired: boolean): void {
      if (removal === 'expired') removal = 'uncertain'
      else if (removed && removal === 'mailed' && hasMailExpired) removal = 'expired'
    },
    noteBackup(): void {
      postsInBackup = posts.length
      isGuestInBackup = isGuestInvited
    },
    noteRestored(machine: Machine): void {
      for (const post of posts.slice(postsInBackup)) post.wasLost = post.author === machine
      if (machine === owner) removal = 'uncertain'
      isRemovalForgotten = machine === owner && removed === guest && !isGuestInBackup
      views.delete(machine)
      holdEnds.delete(machine)
      for (const post of machine.hasChanged ? posts : []) post.lostUnseen = machine
      for (const { dropped } of posts) dropped.delete(machine)
    },
  }
}
