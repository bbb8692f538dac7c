/** For each kind, draws a step that a user could take in the model's present state, or nothing. */
import type { chanceOf } from '../network/simulator/chance.ts'
import { groupOf } from './group-steps.ts'
import {
  asShown,
  awaitsConsent,
  copiesIn,
  isPrivate,
  mayBeCopied,
  maySend,
  readsPost,
  throughCircle,
  wasDeleted,
  widens,
} from './model.ts'
import {
  type Audience,
  areApart,
  blocks,
  byId,
  type Conversation,
  type Group,
  MAY,
  MUST,
  othersThan,
  PEOPLE,
  type Person,
  type Post,
  type Reply,
  type State,
  sourcesOf,
  versionOf,
  without,
} from './state.ts'
import type { Kind, Step } from './step-inputs.ts'

type Drawn<K extends Kind> = Omit<Step<K>, 'kind'> | false | undefined

export function drawers(state: State, { below, pick }: ReturnType<typeof chanceOf>): { [K in Kind]: () => Drawn<K> } {
  const oneIn = (count: number): boolean => below(count) === 0
  const sometimes = <T>(count: number, value: T): T | undefined => (oneIn(count) ? value : undefined)
  /** Steps meet more often if they prefer the newest thing. */
  const recent = <T>(items: readonly T[]): T | undefined => (oneIn(2) ? items.at(-1) : pick(items))
  const anyone = (): Person => pick(['ada', 'ada', 'bo', 'bo', 'cy'] as const)
  const follows = (one: Person, other: Person): boolean => state.follows[`${one} ${other}`] !== undefined
  const membersOf = ({ members }: Group): Person[] => PEOPLE.filter((one) => members[one])
  const isImported = ({ id }: Conversation): boolean => id.startsWith('import')
  const sourceOf = (post: Post): Conversation => byId(state.conversations, post.source)
  const isCurrent = (post: Post): boolean =>
    Boolean(post.source) &&
    versionOf(state, post) === post.version &&
    !isPrivate(state, sourcesOf(post)) &&
    !wasDeleted(state, sourcesOf(post))
  /** Changes to other shares ask for consent again, or mean something else. */
  const isPlain = (post: Post): boolean => post.state === 'sent' && !post.stakeholder && !post.timing && !post.isInDoubt

  /** A request ends with the quote that it is about. */
  const standsSince = (quoted: Post, { author, made }: Post): boolean =>
    quoted.opened < made && readsPost(state, quoted, author) === MUST

  function ofConversation<T>(fits: (one: Conversation) => unknown, more: (one: Conversation) => T = () => ({}) as T) {
    const one = recent(state.conversations.filter(fits))
    return one && { actor: one.owner, conversation: one.id, ...more(one) }
  }
  function ofPost<T>(fits: (one: Post) => unknown, more: (one: Post) => T = () => ({}) as T) {
    const one = recent(state.posts.filter((post) => post.state !== 'revoked' && fits(post)))
    return one && { actor: one.author, post: one.id, ...more(one) }
  }
  function ofReader(fits: (one: Post, reader: Person) => unknown, actor = anyone()) {
    const reads = (post: Post): boolean => readsPost(state, post, actor) === MUST
    return ofPost(
      (post) => reads(post) && fits(post, actor),
      () => ({ actor }),
    )
  }
  function ofMember(groups: Group[], fits: (group: Group, who: Person) => unknown) {
    const pairs = groups.flatMap((group) => othersThan(group.owner).map((who) => ({ group, who })))
    const one = pick(pairs.filter(({ group, who }) => !group.isDirect && fits(group, who)))
    return one && { actor: one.group.owner, group: one.group.id, who: one.who }
  }
  /** The owner of a post's circle, if they surely have the post through it, and outrank `writer`. */
  function moderatorOf(post: Post, writer: Person) {
    const circle = byId(state.circles, post.audience.circle)
    const mayRemove = circle?.members[writer] && circle.owner !== writer && !post.audience.public && !post.leftCircle
    const hasIt = mayRemove && throughCircle(state, post, circle.owner) === MUST && readsPost(state, post, circle.owner) === MUST
    return hasIt && !post.isInDoubt && { actor: circle.owner, group: circle.id }
  }
  const certainReplies = (): Reply[] => state.replies.filter(({ isDeleted, isInDoubt }) => !isDeleted && !isInDoubt)
  const ofCircle = (circle = pick(state.circles)) => circle && { actor: circle.owner, group: circle.id }
  const pair = (actor = anyone()) => ({ actor, who: pick(othersThan(actor)) })

  function audienceFor(actor: Person): Audience {
    const circle = pick(state.circles.filter(({ members }) => members[actor] && !members[actor].isViewer))?.id
    const other = pick(othersThan(actor))
    const inCircle = circle ? [{ circle }, { circle }, { circle }, { circle }, { circle, except: [other] }] : []
    const people = [other, pick(othersThan(actor))].filter(
      (one, at, all) => all.indexOf(one) === at && !blocks(state, actor, one),
    )
    const links = actor === 'ada' ? [{ link: true }, circle ? { link: true, circle } : { link: true }] : []
    return pick<Audience>([...inCircle, ...links, { public: true }, ...(people.length > 0 ? [{ people }, { people }] : [])])
  }
  function choicesFor(actor: Person) {
    const one = recent(state.conversations.filter(({ owner, id }) => owner === actor && !wasDeleted(state, id)))
    if (!one || oneIn(4)) return {}
    // The name is the last word of the first turn that is not a password.
    const hide = sometimes(2, isImported(one) && oneIn(2) ? one.turns[0]?.[2] : pick(asShown(one).slice(1)))
    return { conversation: one.id, hide, leaveOut: isImported(one) ? sometimes(3, pick([0, 0, 1])) : undefined }
  }

  return {
    editPassage: () => ofConversation((one) => isImported(one) && !one.isDeleted && !one.edit),
    undoEdit: () => ofConversation((one) => one.edit),
    note: () => ofConversation((one) => !one.isDeleted),
    setPrivate: () =>
      ofConversation(
        (one) => !one.isDeleted && !isPrivate(state, one.original) && !wasDeleted(state, one.original),
        (one) => ({ to: !one.isPrivate }),
      ),
    delete: () => ofConversation((one) => !one.isDeleted),
    importAgain: () =>
      ofConversation(isImported, (one) =>
        one.isDeleted
          ? pick([{ from: 'same' }, { from: 'grown' }, { from: 'export' }, { from: 'same', bringBack: true }] as const)
          : { from: pick(['same', 'grown', 'grown'] as const) },
      ),
    fork: () =>
      ofConversation(
        (one) => !one.isDeleted,
        (one) => ({ by: isImported(one) && oneIn(2) ? ('branch' as const) : ('continuation' as const) }),
      ),
    save: () =>
      ofReader(
        (post, reader) =>
          post.source &&
          (post.author === reader || mayBeCopied(state, post)) &&
          (post.author !== reader || (isPlain(post) && post.parts.length === 0)) &&
          !state.conversations.some(({ owner, savedPost }) => owner === reader && savedPost === post.id),
      ),
    alwaysHide() {
      const one = pick(state.conversations.filter(isImported))
      return { actor: one.owner, words: state.alwaysHidden[one.owner].length > 0 ? [] : [pick(asShown(one).slice(1))] }
    },

    share() {
      const actor = oneIn(2) ? anyone() : (state.conversations.at(-1) as Conversation).owner
      const [choices, audience] = [choicesFor(actor), audienceFor(actor)]
      if (maySend(state, choices.conversation, audience) === MAY) return false
      if (!maySend(state, choices.conversation, audience)) return { actor, ...choices, audience, isForbidden: true }
      const friends = othersThan(actor).filter((other) => follows(actor, other) && follows(other, actor))
      const plain = { actor, ...choices, audience, headed: choices.conversation ? sometimes(3, true) : undefined }
      const quote = ofReader((post) => post.author !== actor && friends.includes(post.author), actor)?.post
      const quoted = byId(state.posts, quote)
      const quoting = {
        actor,
        audience,
        quote,
        isForbidden: quoted && (quoted.audience.forbidsQuotes || !mayBeCopied(state, quoted)),
      }
      return pick([
        plain,
        plain,
        plain,
        friends.length > 0 && oneIn(2) && maySend(state, choices.conversation, { people: friends })
          ? { ...plain, audience: { people: friends }, friends: true }
          : plain,
        { ...plain, timing: 'scheduled' as const },
        { ...plain, timing: 'expiring' as const },
        { ...plain, draft: true },
        { ...plain, ask: pick(friends), timing: sometimes(2, 'expiring' as const) },
        quoting,
        quoting,
      ])
    },
    shareAgain() {
      const step = ofPost((post) => isPlain(post) && !wasDeleted(state, sourcesOf(post)))
      const audience = step && audienceFor(step.actor)
      const level = step && audience && maySend(state, sourcesOf(byId(state.posts, step.post)), audience)
      return step && audience && level !== MAY && { ...step, audience, isForbidden: !level }
    },
    addPart() {
      const step = ofPost(
        (post) => isPlain(post) && isCurrent(post) && !post.isFollowing && copiesIn(state, post.source).length === 0,
      )
      const post = byId(state.posts, step?.post)
      const fits = (one: Conversation): boolean =>
        isImported(one) && one.owner === post.author && !sourcesOf(post).includes(one.id) && !wasDeleted(state, one.id)
      const part = step && pick(state.conversations.filter(fits))
      return part && { ...step, conversation: part.id, isForbidden: isPrivate(state, part.id) }
    },
    confirm: () =>
      ofPost(
        ({ state: kind, source, author, audience: { circle, people = [] } }) =>
          kind === 'draft' &&
          (isPrivate(state, source) || maySend(state, source, { people, ...(circle && { circle }) }) === MUST) &&
          !wasDeleted(state, source) &&
          !people.some((one) => blocks(state, author, one)) &&
          (!circle || byId(state.circles, circle)?.members[author]?.isViewer !== true) &&
          (!circle || byId(state.circles, circle)?.members[author]),
        (post) => ({ isForbidden: isPrivate(state, sourcesOf(post)) }),
      ),
    restrict: () =>
      ofPost(
        (post) => post.state === 'sent' && post.words.length > 1 && post.timing !== 'expired',
        (post) =>
          isCurrent(post) && isImported(sourceOf(post)) && post.leftOut.length === 0 && oneIn(2)
            ? { leaveOut: pick([0, 0, 1]) }
            : { hide: pick(post.words.slice(1)), meanwhile: post.author === 'ada' && isPlain(post) && !state.absent && oneIn(3) },
      ),
    showAll: () => ofPost((post) => isPlain(post) && isCurrent(post) && post.hidden.length + post.leftOut.length > 0),
    setAudience: () =>
      ofPost(
        (post) => isPlain(post) && !wasDeleted(state, sourcesOf(post)),
        (post, audience = audienceFor(post.author)) => {
          const isQuoted = state.posts.some(({ quotes }) => quotes === post.id) && !isPrivate(state, sourcesOf(post))
          if (isQuoted && oneIn(2)) return { audience: { ...post.audience, forbidsQuotes: !post.audience.forbidsQuotes } }
          // What is forbidden here is always wider than before, so that no narrowing is lost with the refusal.
          if (widens(post.audience, audience)) return { audience, isForbidden: true }
          if (maySend(state, sourcesOf(post), audience) === MUST) return { audience }
          return { audience: { ...post.audience, public: true }, isForbidden: true }
        },
      ),
    setTiming: () =>
      ofPost(
        (post) =>
          post.state === 'sent' && !post.stakeholder && !post.isInDoubt && (!post.timing || isCurrent(post) || !post.source),
        (post) => ({ timing: post.timing ? undefined : ('expiring' as const) }),
      ),
    update: () =>
      ofPost(
        (post) => isPlain(post) && post.source && versionOf(state, post) > post.version && !wasDeleted(state, sourcesOf(post)),
        (post) => ({ isForbidden: isPrivate(state, sourcesOf(post)) }),
      ),
    follow: () =>
      ofPost(
        (post) =>
          post.isFollowing ||
          (isPlain(post) &&
            isCurrent(post) &&
            isImported(sourceOf(post)) &&
            post.parts.length === 0 &&
            !post.audience.public &&
            !post.audience.link),
        (post) => ({ to: !post.isFollowing }),
      ),
    answer: () =>
      ofPost(
        (post) =>
          post.stakeholder &&
          !post.audience.except?.includes(post.stakeholder) &&
          post.timing !== 'expired' &&
          !post.isInDoubt &&
          (state.follows[`${post.stakeholder} ${post.author}`] ?? Infinity) < post.made &&
          (!post.quotes || standsSince(byId(state.posts, post.quotes), post)),
        (post) => ({
          actor: post.stakeholder as Person,
          answer: awaitsConsent(post) || post.answer === 'objected' ? ('granted' as const) : ('objected' as const),
        }),
      ),
    revoke: () => ofPost(() => true),
    removeCopy: () => ofReader((post, reader) => post.author !== reader && !post.audience.public),
    reply: () =>
      ofReader(
        (post, reader) =>
          othersThan(post.author).some((other) => readsPost(state, post, other) === MUST) &&
          !byId(state.circles, post.audience.circle)?.members[reader]?.isViewer,
      ),
    editReply() {
      const isEditable = (reply: Reply, post = byId(state.posts, reply.post)): boolean =>
        reply.wasPublic === Boolean(post.audience.public) &&
        !byId(state.circles, post.audience.circle)?.members[reply.author]?.isViewer
      const reply = recent(certainReplies().filter((one) => isEditable(one)))
      return reply && { actor: reply.author, reply: reply.id }
    },
    pinReply() {
      const reply = recent(certainReplies())
      return reply && { actor: byId(state.posts, reply.post).author, reply: reply.id }
    },
    reshare() {
      const step = ofReader((post, reader) => post.author !== reader)
      return step && { ...step, isForbidden: !byId(state.posts, step.post).audience.public }
    },
    saveFile(actor = anyone(), choices = choicesFor(actor)) {
      return (
        choices.conversation !== undefined && {
          actor,
          ...choices,
          isForbidden: !maySend(state, choices.conversation, { link: true }),
        }
      )
    },
    exportCircle(circle = pick(state.circles)) {
      return circle && { actor: pick(membersOf(circle)), group: circle.id }
    },
    upload: () => ({
      actor: 'ada',
      conversation: sometimes(2, pick(state.conversations.filter((one) => isImported(one) && one.owner === 'ada')).id),
    }),
    allowUpload(upload = recent(state.uploads.filter(({ isUndone }) => !isUndone))) {
      return upload && { actor: 'ada', upload: upload.id, to: !upload.isAllowed }
    },
    undoUpload(upload = recent(state.uploads.filter(({ isUndone }) => !isUndone))) {
      return upload && oneIn(2) && { actor: 'ada', upload: upload.id }
    },
    deleteReply() {
      const reply = recent(certainReplies())
      return reply && { actor: pick([reply.author, byId(state.posts, reply.post).author]), reply: reply.id }
    },

    block: (step = pair()) => !blocks(state, step.actor, step.who) && state.blocks.length < 2 && step,
    unblock() {
      const [actor, who] = (pick(state.blocks)?.split(' ') ?? []) as Person[]
      return actor && who && { actor, who }
    },
    befriend: (step = pair()) => !areApart(state, step.actor, step.who) && !follows(step.actor, step.who) && step,
    endFollow: (step = pair()) =>
      follows(step.actor, step.who) &&
      follows(step.who, step.actor) && { ...step, how: pick(['unfollow', 'remove-follower'] as const) },
    removeMember: () => ofMember([...state.circles, ...state.chats], ({ members }, who) => members[who]),
    removePost() {
      const post = recent(state.posts.filter((one) => moderatorOf(one, one.author)))
      const step = post && moderatorOf(post, post.author)
      return step && { ...step, post: post.id }
    },
    removeReply() {
      const steps = state.replies.map(({ id, post, author, isDeleted, isInDoubt, wasPublic }) => {
        const step = !isDeleted && !isInDoubt && !wasPublic && moderatorOf(byId(state.posts, post), author)
        return step && { ...step, reply: id }
      })
      return recent(steps.filter(Boolean))
    },
    addMember: () =>
      ofMember([...state.circles, ...state.chats], ({ members, owner }, who) => !members[who] && follows(who, owner)),
    leave() {
      const member = ofMember([...state.circles, ...state.chats], ({ members }, who) => members[who])
      return member && { actor: member.who, group: member.group }
    },
    setRole() {
      const member = ofMember(state.circles, ({ members }, who) => members[who])
      return member && { ...member, role: groupOf(state, member.group).members[member.who]?.isViewer ? 'member' : 'viewer' }
    },
    setHistory: (step = ofCircle()) => step && { ...step, to: !groupOf(state, step.group).hasHistory },
    rotateKey: () => ofCircle(),
    deleteCircle: () => oneIn(2) && ofCircle(),
    createCircle: () => state.circles.length < 2 && { actor: anyone() },

    send() {
      const actor = anyone()
      const isOpen = (chat: Group): boolean => !chat.isDirect || !areApart(state, ...(membersOf(chat) as [Person, Person]))
      const chat = pick(state.chats.filter((one) => one.members[actor] && isOpen(one)))
      const choices = oneIn(2) ? choicesFor(actor) : {}
      const people = chat ? without(membersOf(chat), actor) : []
      const isClear = people.length > 1 || chat?.isDirect || !choices.conversation
      return (
        isClear && chat && { actor, group: chat.id, ...choices, isForbidden: !maySend(state, choices.conversation, { people }) }
      )
    },
    editMessage() {
      const message = recent(
        state.messages.filter(({ author, chat, deletedBy, made }) => {
          const group = groupOf(state, chat)
          const isOpen = !group.isDirect || !areApart(state, ...(membersOf(group) as [Person, Person]))
          return isOpen && !deletedBy.includes(author) && (group.members[author]?.since ?? Infinity) < made
        }),
      )
      return message && { actor: message.author, message: message.id }
    },
    deleteMessage() {
      const message = recent(state.messages.filter(({ isWithdrawn }) => !isWithdrawn))
      const actor = message && (oneIn(4) ? anyone() : message.author)
      if (!message || !actor || message.holders[actor] !== MUST || message.deletedBy.includes(actor)) return false
      const everyone = actor === message.author && Boolean(groupOf(state, message.chat).members[actor])
      return { actor, message: message.id, everyone }
    },
    deleteChat() {
      const message = recent(
        state.messages.filter(({ chat, deletedBy }) => groupOf(state, chat).isDirect && deletedBy.length === 0),
      )
      return message && { actor: pick(membersOf(groupOf(state, message.chat))), group: message.chat }
    },

    goAway: () => !state.absent && { actor: anyone(), how: pick(['off', 'off', 'disconnected'] as const) },
    comeBack: () => state.absent && { actor: state.absent.who },
    // A restored node would repeat what fell due since its backup, and no friend could tell it of a change before that time.
    wait: () => !state.backup && state.posts.some(({ timing }) => timing && timing !== 'expired') && { actor: 'ada' },
    backUp: () => false,
    restore: () => false,
    keepLinks: () => state.restored && !state.restored.linksAreKept && { actor: 'ada' },
  }
}
