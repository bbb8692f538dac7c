/**
 * Friends who use Delta Chat, and the user's own phone through it. See docs/reference/delta-chat.md.
 * This file only waits for an account to make its first link. Everything else loads then.
 */
import type { Feature } from '../../base/feature.ts'
import type { deltaChat } from '../../contract/api/social/delta-chat.ts'
import type { Did } from '../../contract/ids.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import type { DeltaChatDeps } from './deps.ts'
import { allPeers, mailKey, storedIdentity, unconfirmed } from './records.ts'
import { defineJoinRequests } from './requests.ts'
import type { Running } from './running.ts'
import { subjectOf } from './subjects.ts'

/** Changes to these can open or close a mailbox, release held mail, or outdate an announcement. */
const watched = /^(?:delta-chat\.(?:identity|addresses|kept-epoch|peer)|mail\.setup|delivery\.(?:home|key)|feed\.|chats\.message)/

export function createDeltaChat(
  context: DeltaChatDeps['context'],
  others: Omit<DeltaChatDeps, 'context'>,
): Feature<typeof deltaChat> {
  const deps = { context, ...others }
  const { delivery, mail, invites, notifications, messages } = deps
  const tasks = context.scheduler.scope('using Delta Chat')
  let loading: Promise<Running> | undefined
  let isStarted = false
  const requests = defineJoinRequests(deps, load)

  function load(): Promise<Running> {
    loading ??= import('./running.ts').then(({ createRunning }) => createRunning(deps, tasks, requests))
    return loading
  }
  const isOpen = (account: Did): boolean => context.accounts().some(({ did }) => did === account)
  const ifUsed = async (account: Did): Promise<Running | undefined> =>
    isOpen(account) && (await storedIdentity(context.records(account))) ? await load() : undefined
  function review(account: Did, delay = 0): void {
    if (isStarted) tasks.soon(`wake ${account}`, delay, async () => (await ifUsed(account))?.review(account))
  }
  const reviewAll = (): void => {
    for (const { did } of context.accounts()) review(did)
  }

  delivery.extend({
    bridge: {
      reaches: isPhoneFriend,
      subjectOf,
      deliver: async (message, to) => (await load()).deliver(message, to as Did),
      retry: async (account) => (await ifUsed(account))?.retry(account),
      async isConfirmed(account, to, id) {
        const records = context.records(account)
        const { cached, all } = records
        const keys = await cached([unconfirmed], 'keys', async () => new Set((await all(unconfirmed)).map(({ key }) => key)))
        const former = (await allPeers(records)).flatMap((peer) => (peer.successor === to ? peer.id : []))
        return ![to, ...former].some((who) => keys.has(mailKey(who, id)))
      },
    },
  })
  invites.addPhoneLinks({
    create: async (account, invite) =>
      mail.extra.isOn(account) ? (await load()).links.create(account, invite) : { phoneUnavailable: 'no-mailboxes' },
    find: async (account, invite) => (await ifUsed(account))?.links.find(account, invite),
  })
  const announce = (account: Did, kind: 'post' | 'reply' | 'chat', id: string): void =>
    tasks.run(`announce ${account} ${id}`, async () => (await ifUsed(account))?.announce(account, kind, id))
  messages.onMessage((account, id) => announce(account, 'chat', id))
  notifications.onNotice((account, { kind, subject, key }) => {
    if (subject && ['reply', 'mention', 'share'].includes(kind)) announce(account, key ? 'reply' : 'post', key ?? subject)
  })
  mail.computers.listen({ receive: async () => {}, onChange: review, onUncollected() {} })
  delivery.onNetworkChange(() => {
    void loading?.then((running) => running.reconnect())
    reviewAll()
  })
  context.onCommit((id, contentOnly, changed) => {
    const account = context.accounts().find((open) => open.id === id)
    if (account && (changed?.some(({ collection }) => watched.test(collection)) ?? !contentOnly)) review(account.did, 250)
  })

  return {
    handlers: {
      async 'delta-chat.status'(_, { account }) {
        const unused = { address: null, addresses: [], connected: false, unfinished: [], friends: [], phones: [], refused: [] }
        return { available: mail.extra.isOn(account), ...((await (await ifUsed(account))?.status(account)) ?? unused) }
      },
      'delta-chat.rename': async (input, call) => (await load()).handlers['delta-chat.rename'](input, call),
      'delta-chat.remove': async (input, call) => (await load()).handlers['delta-chat.remove'](input, call),
      'delta-chat.reinvite': async (input, call) => (await load()).handlers['delta-chat.reinvite'](input, call),
      'delta-chat.revoke-device': async (input, call) => (await load()).handlers['delta-chat.revoke-device'](input, call),
      'delta-chat.pair': async (input, call) => (await load()).handlers['delta-chat.pair'](input, call),
      'delta-chat.set-phone': async (input, call) => (await load()).handlers['delta-chat.set-phone'](input, call),
      'delta-chat.revoke-phone': async (input, call) => (await load()).handlers['delta-chat.revoke-phone'](input, call),
    },
    start() {
      isStarted = true
      reviewAll()
    },
    openAccount: ({ did }) => review(did),
    closeAccount: async ({ did }) => (await loading)?.close(did),
    sendWaiting: async () => ({ messages: 0, isSending: (await loading)?.isCollecting() ?? false }),
    async stop() {
      isStarted = false
      const stopped = tasks.stop()
      await (await loading)?.close()
      await stopped
    },
  }
}
