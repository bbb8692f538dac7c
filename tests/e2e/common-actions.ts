/** The actions that people take most, for `actions.test.ts`. Each works on things of its own, which are named `mark`. */
import { Readable } from 'node:stream'
import type { Locator } from 'playwright-core'
import { vi } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import type { SocialUser } from '../kit/browser/social-browser.ts'
import { exportOf } from '../kit/exports/share-samples.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'

export interface Prepared {
  /** The verb and path of the request that makes the change. */
  request: RegExp
  /** Opens the menu or question that holds the button, if it closes at a press. */
  reveal?(): Promise<unknown>
  button: Locator
  /** Submits by Enter, in place of a click. */
  byKey?: boolean
  /** Holds `mark`, which must still be there after a failure. */
  field?: Locator
  /** How often the action has taken effect. */
  count(): Promise<number>
  /** The node's notice turns the control into its opposite or removes it, so nobody repeats it after a lost answer. */
  settles?: boolean
  /** The node's notice removes the whole screen, and an error with it. */
  removesScreen?: boolean
}

export const actionNames = [
  'sending a message',
  'sending from the library',
  'editing a message',
  'creating a group',
  'muting a chat',
  'posting',
  'copying a link',
  'replying',
  'editing a reply',
  'liking',
  'revoking',
  'creating a circle',
  'following',
  'editing the profile',
  'starring',
  'archiving',
  'renaming a conversation',
  'tagging',
  'writing a note',
  'deleting a conversation',
  'changing a circle’s settings',
] as const
type Actions = Record<(typeof actionNames)[number], (mark: string) => Promise<Prepared>>

export function commonActions({ page, call, machine }: SocialUser, bo: SocialNode): Actions {
  const main = page.getByRole('main')
  const dialog = page.getByRole('dialog')
  const button = (name: string, within: Pick<Locator, 'getByRole'> = page) =>
    within.getByRole('button', { name, exact: true }).last()
  const box = (name: string) => page.getByRole('textbox', { name, exact: true })
  const item = (name: string | RegExp) => page.getByRole('menuitem', { name })
  const among = (items: readonly object[], mark: string) => items.filter((one) => JSON.stringify(one).includes(mark)).length
  async function type(field: Locator, mark: string) {
    await field.fill(mark)
    return field
  }
  async function conversation(title: string) {
    const file = await exportOf(title, ['Why are there tides?', 'The moon pulls the sea.'])
    await socketClient(socketOf(machine), undefined).upload('imports.upload', { name: 'chat.zip' }, Readable.from([file]))
    const find = async () => (await call('conversations.list', {})).items.find((one) => one.title === title)
    const { id } = await vi.waitUntil(find, { timeout: 30_000 })
    return { id, get: () => call('conversations.get', { conversation: id }) }
  }
  async function openConversation(title: string) {
    const made = await conversation(title)
    await pushRoute(page, `/c/${made.id}`)
    return made
  }
  async function choose(name: string | RegExp) {
    await button('Conversation options').click()
    await item(name).click()
  }
  async function openGroup(first?: string) {
    const { id: chat } = await call('chats.create', { name: 'Crew', members: [bo.address] })
    if (first) await call('chats.send', { chat, text: first })
    await pushRoute(page, `/messages/${chat}`)
    return { chat, messages: async () => (await call('chats.messages', { chat })).items.filter(({ event }) => !event) }
  }
  async function openPost() {
    const { id } = await call('shares.create', { comment: 'Take the ferry', policy: { people: [bo.address] } })
    await pushRoute(page, `/post/${id}`)
    return { id, thread: () => call('feed.thread', { id, stored: true }) }
  }
  async function newPost(mark: string, audience: string, submit: string): Promise<Prepared> {
    await pushRoute(page, '/feed')
    await button('New post').click()
    const field = await type(box('Your post'), mark)
    await dialog.getByRole('checkbox', { name: audience, exact: true }).check()
    const count = async () => among((await call('shares.list', {})).items, mark)
    return { request: /^POST \/shares$/, button: button(submit, dialog), field, count }
  }

  return {
    async 'sending a message'(mark) {
      const { messages } = await openGroup()
      const field = await type(box('Write a message'), mark)
      return { request: /^POST .*\/messages$/, button: button('Send'), field, count: async () => (await messages()).length }
    },
    async 'sending from the library'(mark) {
      await conversation(mark)
      const { messages } = await openGroup()
      await button('Send from library').click()
      await button(mark, dialog).click()
      return { request: /^POST .*\/messages$/, button: button('Send', dialog), count: async () => (await messages()).length }
    },
    async 'editing a message'(mark) {
      const { messages } = await openGroup('At nooon')
      await page.getByRole('log').getByText('At nooon').waitFor()
      await box('Write a message').press('ArrowUp')
      await button('Save changes').waitFor()
      const field = await type(box('Write a message'), mark)
      return {
        request: /^PATCH .*\/messages\//,
        button: button('Save changes'),
        field,
        count: async () => among(await messages(), mark),
      }
    },
    async 'creating a group'(mark) {
      await pushRoute(page, '/messages')
      await button('New chat').click()
      await button('New group').click()
      const field = await type(box('Group name'), mark)
      await dialog.locator('[name=others]').fill(bo.address)
      const count = async () => among((await call('chats.list', {})).items, mark)
      return { request: /^POST \/chats$/, button: button('Create group'), field, count }
    },
    async 'muting a chat'() {
      const { chat } = await openGroup()
      await button('Chat details').click()
      const count = async () => Number((await call('chats.get', { chat })).muted)
      return { request: /^POST .*\/mute$/, button: button('Mute chat'), count, settles: true }
    },
    'posting': (mark) => newPost(mark, 'Public', 'Share'),
    'copying a link': (mark) => newPost(mark, 'Anyone with the link', 'Copy link'),
    async 'replying'(mark) {
      const { thread } = await openPost()
      const field = await type(box('Your reply'), mark)
      return { request: /^POST .*\/replies$/, button: button('Send'), field, count: async () => (await thread()).replies.length }
    },
    async 'editing a reply'(mark) {
      const { id, thread } = await openPost()
      await call('feed.reply', { id, text: 'At nooon' })
      await button('Edit', main).click()
      const field = await type(box('Edit your reply'), mark)
      const count = async () => among((await thread()).replies, mark)
      return { request: /^PATCH \/replies\//, button: button('Save changes'), field, count }
    },
    async 'liking'() {
      const { thread } = await openPost()
      return { request: /^POST .*\/like$/, button: button('Like'), count: async () => (await thread()).post.likes, settles: true }
    },
    async 'revoking'() {
      const { id } = await openPost()
      return {
        request: /^DELETE \/shares\//,
        reveal: () =>
          button('Post menu')
            .click()
            .then(() => item('Revoke').click()),
        button: button('Revoke', page.getByRole('alertdialog')),
        count: async () => Number((await call('shares.get', { share: id })).state === 'revoked'),
        settles: true,
      }
    },
    async 'creating a circle'(mark) {
      await pushRoute(page, '/circles?new')
      const field = await type(box('Circle name'), mark)
      const count = async () => among((await call('circles.list', {})).items, mark)
      return { request: /^POST \/circles$/, button: button('Create circle'), field, count }
    },
    async 'following'() {
      await call('people.unfollow', { who: bo.address })
      await pushRoute(page, `/people?id=${encodeURIComponent(bo.did)}`)
      const count = async () => Number((await call('people.get', { person: bo.did })).following !== 'none')
      return { request: /^POST \/people\/follow$/, button: button('Follow'), count, settles: true }
    },
    async 'editing the profile'(mark) {
      await pushRoute(page, '/profile')
      await button('Edit profile').click()
      const field = await type(box('Display name'), mark)
      const count = async () => among([await call('profile.get', {})], mark)
      return { request: /^POST \/profile$/, button: button('Save', dialog), field, count }
    },
    async 'starring'(mark) {
      const { get } = await openConversation(mark)
      const star = button('Star', main.getByRole('toolbar'))
      return {
        request: /^PATCH \/conversations\//,
        button: star,
        count: async () => Number((await get()).starred),
        settles: true,
      }
    },
    async 'archiving'(mark) {
      const { get } = await openConversation(mark)
      return {
        request: /^PATCH \/conversations\//,
        reveal: () => button('Conversation options').click(),
        button: item(/^Archive/),
        count: async () => Number((await get()).archived),
        settles: true,
      }
    },
    async 'renaming a conversation'(mark) {
      const { get } = await openConversation(`Before ${mark.toUpperCase()}`)
      await choose(/^Rename/)
      const field = await type(box('Title'), mark)
      return {
        request: /^PATCH \/conversations\//,
        button: field,
        byKey: true,
        field,
        count: async () => Number((await get()).title === mark),
      }
    },
    async 'tagging'(mark) {
      const { get } = await openConversation(mark)
      await choose(/^Add a tag/)
      const field = await type(page.getByLabel('Your tag', { exact: true }), mark)
      return { request: /^POST \/tags$/, button: field, byKey: true, field, count: async () => (await get()).tags.length }
    },
    async 'writing a note'(mark) {
      await openConversation(mark.toUpperCase())
      await choose(/^Add a note/)
      const field = await type(box('Your note'), mark)
      return {
        request: /^POST \/notes$/,
        button: button('Save'),
        field,
        count: async () => among((await call('notes.list', {})).items, mark),
      }
    },
    async 'deleting a conversation'(mark) {
      await openConversation(mark)
      await choose(/^Delete/)
      const count = async () => 1 - among((await call('conversations.list', {})).items, mark)
      return {
        request: /^DELETE \/conversations\//,
        button: button('Delete permanently'),
        count,
        settles: true,
        removesScreen: true,
      }
    },
    async 'changing a circle’s settings'(mark) {
      const { id: circle } = await call('circles.create', { name: mark.toUpperCase() })
      await pushRoute(page, `/circles/${circle}`)
      await button('Settings', main).click()
      const field = await type(box('Circle name'), mark)
      const count = async () => Number((await call('circles.get', { circle })).name === mark)
      return { request: /^PATCH \/circles\//, button: button('Save'), field, count }
    },
  }
}
