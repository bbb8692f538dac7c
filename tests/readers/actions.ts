/** Does each step on the nodes, as the app would. */
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { uploaderOn } from '../kit/nodes/uploads.ts'
import { HOUR } from '../network/simulator/chance.ts'
import type { Image, Machine } from '../network/simulator/machine.ts'
import { nodeOf } from '../network/simulator/own-computers.ts'
import { groupOf } from './group-steps.ts'
import { answerOf } from './reads.ts'
import { type Audience, byId, type Conversation, isUntitled, NAMES, type Person, type State, wordOf } from './state.ts'
import { idOf, type Kind, type Step } from './step-inputs.ts'
import { uploadedConversation } from './steps.ts'
import { exportOf, importFile, type ReadersWorld, textOf } from './world.ts'

/** For each protective method, the step that calls it. */
export const protectiveSteps: Record<string, Kind> = {
  'projects.set-private': 'setPrivate',
  'people.unfollow': 'endFollow',
  'people.remove-follower': 'endFollow',
  'people.block': 'block',
  'feed.delete-reply': 'deleteReply',
  'feed.remove-copy': 'removeCopy',
  'circle-moderation.remove': 'removePost',
  'circles.edit': 'setHistory',
  'circles.delete': 'deleteCircle',
  'circles.leave': 'leave',
  'circles.remove': 'removeMember',
  'circles.set-role': 'setRole',
  'circles.rotate': 'rotateKey',
  'chats.remove': 'removeMember',
  'chats.leave': 'leave',
  'chats.delete': 'deleteChat',
  'chats.delete-message': 'deleteMessage',
  'shares.set-words': 'alwaysHide',
  'shares.revoke': 'revoke',
  'shares.unfollow': 'follow',
  'consents.answer': 'answer',
  'uploads.allow': 'allowUpload',
  'uploads.undo': 'undoUpload',
}

/** The protective methods without a step, by the reason. */
export const protectiveWithoutStep: Record<string, string[]> = {
  'It changes nobody’s access to a conversation, a post or a message': [
    ...['profile.set', 'profile.remove-avatar', 'presence.set', 'calls.configure', 'models.remove'],
    ...['people.mute', 'requests.decline', 'feed.unlike', 'feed.unreshare'],
  ],
  'It does for many things what a step does for one': [
    ...['projects.update', 'projects.answer', 'feed.remove-copies'],
    ...['saved-searches.save', 'saved-searches.update'],
  ],
  'The simulator’s `life` schedules cover lost devices': ['devices.review'],
  'It concerns a party that this world lacks: a newcomer, an operator, Delta Chat, a link host or a web assistant': [
    ...['invites.revoke', 'reports.take-down', 'delta-chat.remove', 'delta-chat.revoke-device', 'delta-chat.revoke-phone'],
    ...['web-links.check', 'connectors.turn-off'],
  ],
  'An anonymous post has no author to decide, and the simulator’s `anonymous` schedules cover it': ['anonymous-posts.delete'],
}

/** `call` takes any method of the actor's computer. The model has already applied the step. */
interface Scene {
  state: State
  machine: Machine
  // biome-ignore lint/suspicious/noExplicitAny: the ids here are plain strings, and the node checks every input.
  call(name: string, input: object): Promise<any>
}

export function actionsIn(world: ReadersWorld): { [K in Kind]: (step: Step<K>, scene: Scene) => Promise<unknown> } {
  const { ids, computers, laptop, settle } = world
  const id = (name: string | undefined): string | undefined => ids.get(name ?? '')
  const did = (person: Person): string => computers[person].did
  const exports = new Map<string, Buffer>()
  let backup: Image
  const soon = ({ machine }: Scene): number => nodeOf(machine).context.clock.now() + 2 * HOUR
  const isCircle = ({ state }: Scene, group: string): boolean => !byId(state.chats, group)

  const policyOf = ({ circle, people = [], except = [], forbidsQuotes, ...open }: Audience) => ({
    permissions: { quote: !forbidsQuotes },
    public: false,
    link: false,
    ...open,
    circles: circle ? [id(circle)] : [],
    people: people.map(did),
    except: except.map(did),
  })
  function keep(name: string, made: { id: string; link?: string | null }): void {
    ids.set(name, made.id)
    if (made.link) world.links.add(made.link)
  }
  const upload = ({ state, machine }: Scene, one: Conversation, choices?: object) =>
    importFile(machine, `${one.title}.json`, exportOf(state, one, ids), choices)

  async function messagesOf({ call }: Scene, conversation: string | undefined, turn: number): Promise<string[]> {
    const { items } = await call('conversations.messages', { conversation: id(conversation) })
    return items.slice(turn * 2, turn * 2 + 2).map((message: { id: string }) => message.id)
  }
  /** A name is hidden by pressing its mark in the preview, and any other word by selecting it. */
  async function sourceOf(scene: Scene, { conversation, hide, leaveOut }: Partial<Step<'send'>>) {
    if (!conversation) return undefined
    const items = [id(conversation)]
    const { uncertain = [] } = NAMES.includes(hide ?? '') ? await scene.call('shares.preview', { items }) : {}
    const mark = uncertain.find(({ text }: { text: string }) => text.toLowerCase() === hide)
    const omit = leaveOut === undefined ? undefined : await messagesOf(scene, conversation, leaveOut)
    return { items, omit, ...(mark ? { accept: [mark.id] } : { redact: hide ? [hide] : [] }) }
  }
  async function suggestedPart({ call }: Scene, conversation: string | undefined) {
    const items = [id(conversation)]
    const [{ heading: text, from }] = (await call('shares.describe-parts', { items })).items
    return { items, text, from }
  }
  const edit = async ({ call }: Scene, post: string, change: object): Promise<void> =>
    keep(post, await call('shares.edit', { share: id(post), ...change }))

  return {
    async editPassage({ conversation }, { call, state }) {
      const { items } = await call('conversations.units', { conversation: id(conversation) })
      const words = textOf(wordOf('edit', state.now))
      const [at, text] = isUntitled(byId(state.conversations, conversation))
        ? [0, `Is it true that ${words}?`]
        : [1, `Yes, ${words}.`]
      keep(`edit of ${conversation}`, await call('units.edit', { unit: items[at].id, text }))
    },
    undoEdit: ({ conversation }, { call }) => call('notes.delete', { note: id(`edit of ${conversation}`) }),
    note: ({ conversation }, { call, state }) =>
      call('notes.create', { target: id(conversation), text: textOf(wordOf('note', state.now)) }),
    setPrivate: ({ conversation, to }, { call }) =>
      call('projects.set-private', { conversations: [id(conversation)], private: to, lift: !to }),
    async delete({ conversation }, { call, machine }) {
      const client = inProcessClient(nodeOf(machine), machine.did)
      const { bytes } = await client.download('export.get', { conversation: [id(conversation) as never] })
      exports.set(conversation, Buffer.concat(await Array.fromAsync(bytes)))
      await call('conversations.delete', { conversation: id(conversation) })
    },
    importAgain: ({ conversation, from, bringBack }, scene) =>
      from === 'export'
        ? importFile(scene.machine, 'export.zip', exports.get(conversation) as Buffer)
        : upload(scene, byId(scene.state.conversations, conversation), bringBack ? { keepDeleted: false } : {}),
    async fork(_, scene) {
      const fork = scene.state.conversations.at(-1) as Conversation
      ids.set(fork.id, (await upload(scene, fork)) as string)
    },
    save: async ({ post }, { call, state }) => keep(idOf('copy', state.now), await call('feed.save', { id: id(post) })),
    alwaysHide: ({ words }, { call }) => call('shares.set-words', { words }),

    async share(step, scene) {
      const { audience, friends, timing, draft, ask, quote } = step
      const policy = {
        ...(friends ? { ...policyOf({}), friends } : policyOf(audience)),
        ...(timing && { [timing === 'scheduled' ? 'starts' : 'expires']: soon(scene) }),
      }
      const input = { ...(await sourceOf(scene, step as never)), comment: textOf(wordOf('post', scene.state.now)), policy, draft }
      const consent = ask && { stakeholders: [did(ask)], rule: 'unanimous' }
      const headings = step.headed ? [await suggestedPart(scene, step.conversation)] : undefined
      keep(idOf('post', scene.state.now), await scene.call('shares.create', { ...input, ...consent, headings, quote: id(quote) }))
    },
    async shareAgain({ post, audience }, { call, state: { now } }) {
      const input = { from: id(post), comment: textOf(wordOf('post', now)), policy: policyOf(audience) }
      keep(idOf('post', now), await call('shares.create', input))
    },
    addPart: async ({ post, conversation }, scene) =>
      scene.call('shares.update', { share: id(post), add: [await suggestedPart(scene, conversation)], replace: true }),
    confirm: async ({ post }, { call }) => keep(post, await call('shares.confirm', { share: id(post) })),
    async restrict({ post, hide, leaveOut, meanwhile }, scene) {
      const { source } = await scene.call('shares.get', { share: id(post) })
      const conversation = byId(scene.state.posts, post).source
      const change = hide
        ? { redact: [...(source.redact ?? []), hide] }
        : { omit: await messagesOf(scene, conversation, leaveOut ?? 0) }
      if (!meanwhile) return await edit(scene, post, change)
      const other = scene.machine === laptop ? computers.ada : laptop
      if (!laptop.node) await world.openLaptop()
      world.offline.add(laptop)
      await edit(scene, post, change)
      await settle(1000)
      await other.call('shares.edit', { share: id(post) as never, comment: `${source.comment}, I think` })
      world.offline.delete(laptop)
      await settle(60_000, 60_000)
    },
    showAll: ({ post }, scene) => edit(scene, post, { redact: [], accept: [], omit: [] }),
    setAudience: ({ post, audience }, scene) => edit(scene, post, { policy: policyOf(audience) }),
    setTiming: ({ post, timing }, scene) =>
      edit(scene, post, { policy: timing ? { expires: soon(scene) } : { starts: null, expires: null } }),
    update: ({ post }, { call }) => call('shares.update', { share: id(post), replace: true }),
    follow: ({ post, to }, { call }) =>
      to ? call('shares.follow', { share: id(post), automatic: true }) : call('shares.unfollow', { share: id(post) }),
    answer: ({ post, answer }, { call }) => call('consents.answer', { share: id(post), answer }),
    revoke: ({ post }, { call }) => call('shares.revoke', { share: id(post) }),
    removeCopy: ({ post }, { call }) => call('feed.remove-copy', { id: id(post) }),
    reply: async ({ post }, { call, state: { now } }) =>
      keep(idOf('reply', now), await call('feed.reply', { id: id(post), text: textOf(wordOf('reply', now)) })),
    editReply: ({ reply }, { call, state }) =>
      call('feed.edit-reply', { id: id(reply), text: textOf(wordOf('reply', state.now)) }),
    pinReply: ({ reply }, { call }) => call('feed.pin-reply', { id: id(reply) }),
    deleteReply: ({ reply }, { call }) => call('feed.delete-reply', { id: id(reply) }),
    reshare: ({ post }, { call }) => call('feed.reshare', { id: id(post) }),

    saveFile: async (step, scene) =>
      world.files.push((await scene.call('shares.file', (await sourceOf(scene, step as never)) ?? {})).html),
    async exportCircle({ group }, { machine }) {
      await settle(11_000, 60_000)
      world.files.push(await answerOf(machine, { kind: 'local', account: machine.did }, 'export.circle', { circle: id(group) }))
    },
    async upload({ conversation }, { machine, state }) {
      const name = idOf('upload', state.now)
      const uploader = await uploaderOn(machine, name)
      ids.set(name, uploader.id)
      const file = exportOf(state, byId(state.conversations, conversation) ?? uploadedConversation(state.now), ids)
      const answer = await uploader.send(file, { name: 'conversations.json' })
      if (answer.state !== 'imported') throw new Error(JSON.stringify(answer))
      for (const { id } of await uploader.brought()) ids.set(`brought by ${name}`, id)
    },
    allowUpload: ({ upload, to }, { call }) => call('uploads.allow', { token: id(upload), assistants: to }),
    undoUpload: ({ upload }, { call }) => call('uploads.undo', { token: id(upload) }),

    block: ({ who }, { call }) => call('people.block', { who: did(who) }),
    unblock: ({ who }, { call }) => call('people.unblock', { who: did(who) }),
    async befriend({ actor, who }, { call }) {
      await call('people.follow', { who: did(who) })
      await computers[who].call('people.follow', { who: did(actor) })
    },
    endFollow: ({ who, how }, { call }) => call(`people.${how}`, { who: did(who) }),
    removeMember: ({ group, who }, scene) =>
      isCircle(scene, group)
        ? scene.call('circles.remove', { circle: id(group), who: did(who) })
        : scene.call('chats.remove', { chat: id(group), who: did(who) }),
    async addMember({ group, who }, scene) {
      if (!isCircle(scene, group)) return await scene.call('chats.add', { chat: id(group), who: did(who) })
      await scene.call('circles.invite', { circle: id(group), who: did(who) })
      await settle(1000)
      await computers[who].call('circles.accept', { circle: id(group) as string })
    },
    leave: ({ group }, scene) =>
      isCircle(scene, group)
        ? scene.call('circles.leave', { circle: id(group) })
        : scene.call('chats.leave', { chat: id(group) }),
    removePost: ({ group, post }, { call }) => call('circle-moderation.remove', { circle: id(group), id: id(post) }),
    removeReply: ({ group, reply }, { call }) => call('circle-moderation.remove', { circle: id(group), id: id(reply) }),
    setRole: ({ group, who, role }, { call }) => call('circles.set-role', { circle: id(group), who: did(who), role }),
    setHistory: ({ group, to }, { call }) => call('circles.edit', { circle: id(group), history: to }),
    rotateKey: ({ group }, { call }) => call('circles.rotate', { circle: id(group) }),
    deleteCircle: ({ group }, { call }) => call('circles.delete', { circle: id(group) }),
    async createCircle(_, { call, state }) {
      const name = idOf('Circle', state.now)
      keep(name, await call('circles.create', { name }))
    },

    async send(step, scene) {
      const { call, state } = scene
      const { isDirect, members } = groupOf(state, step.group)
      const other = Object.keys(members).find((one) => one !== step.actor) as Person
      if (isDirect) await call('chats.open', { who: did(other) })
      const input = { chat: id(step.group), text: textOf(wordOf('message', state.now)), share: await sourceOf(scene, step) }
      keep(idOf('message', state.now), await call('chats.send', input))
    },
    editMessage({ message }, { call, state }) {
      const { chat, word } = byId(state.messages, message)
      return call('chats.edit', { chat: id(chat), message: id(message), text: textOf(word) })
    },
    deleteMessage: ({ message, everyone }, { call, state }) =>
      call('chats.delete-message', { chat: id(byId(state.messages, message).chat), message: id(message), everyone }),
    deleteChat: ({ group }, { call }) => call('chats.delete', { chat: id(group) }),

    async goAway({ how }, { machine }) {
      await settle(11_000)
      world.offline.add(machine)
      if (how === 'off') machine.sleep()
    },
    async comeBack(_, { machine }) {
      world.offline.delete(machine)
      if (!machine.node) await machine.start()
      // As when a computer wakes.
      await machine.call('delivery.retry', {})
      await settle(1000, 60_000, 60_000)
    },
    // feed.md: an expired post is erased within an hour.
    wait: () => settle(2 * HOUR + 1000, HOUR + 1000, 11_000),
    async backUp(_, { machine }) {
      await settle(11_000)
      backup = await machine.backUp()
    },
    async restore({ merge }, { machine }) {
      await settle(11_000)
      await machine.restore(backup, world.phrase, merge)
      world.giveAddress()
      await settle(1000, 11_000, 60_000, 60_000)
    },
    keepLinks: (_, { call }) => call('shares.keep-links', {}),
  }
}
