/** Assembles the messages feature. */

import type { Feature } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import type { chats } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { SearchSource } from '../search/index.ts'
import { createCallLog, type LogCall } from './call-log.ts'
import { catchUpChats } from './catch-up.ts'
import { activityRecords, messageRecords } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { messagesExport } from './export.ts'
import { confirmWithFiles, createFiles } from './files.ts'
import { chatHandlers } from './handlers.ts'
import { createHistory } from './history.ts'
import { receiveMessages } from './incoming.ts'
import { createKeyCopies } from './key-copies.ts'
import { createKeys } from './keys.ts'
import { createLive } from './live.ts'
import { createMaintenance } from './maintenance.ts'
import { announceMergedRosters } from './merged-rosters.ts'
import { openPassedMail } from './open-passed.ts'
import { createAdvance } from './outgoing.ts'
import { createPassedMail } from './passed-mail.ts'
import { receivePhoneChats, withPhoneChats } from './phone-chats.ts'
import { createPrekeys } from './prekeys.ts'
import { createRepair } from './repair.ts'
import { holdGroups } from './restored.ts'
import { directChat } from './roster.ts'
import { messageSearchSource } from './search.ts'
import { createSessions } from './sessions.ts'
import { createTurns, type Turn } from './turn.ts'
import type { ChatMessages } from './types.ts'
import { createViews } from './views.ts'
import { dataMessage, directId, firstMessage } from './wire.ts'

export function createMessages(
  context: MessagesDeps['context'],
  others: Omit<MessagesDeps, 'context'>,
): Feature<typeof chats> &
  ChatMessages & {
    hasChatWith(account: Did, peer: Did): Promise<boolean>
    logCall: LogCall
    searchSource: SearchSource
  } {
  const deps = { context, ...others }
  const { delivery } = deps
  const stopping = new AbortController()
  const history = createHistory(deps)
  const copying = context.scheduler.scope('copying chat keys to your other computers')
  const sessions = createSessions(context, (account, name, copied): void => {
    maintenance.keysStored(account)
    if (copied) copying.run(`${account} ${name}`, () => copies.changed(account, name))
  })
  const copies = createKeyCopies(deps, sessions, (account): void => opening.wake(account))
  const keys = createKeys(deps, history)
  const prekeys = createPrekeys(deps, sessions, copies)
  const live = createLive(deps, stopping.signal)
  const files = createFiles(deps, stopping.signal)
  const passed = createPassedMail(deps)
  const views = createViews(deps, history, live, passed)
  const listeners: Parameters<ChatMessages['onMessage']>[0][] = []
  const withChatLock = createTurns(deps, {
    history,
    sessions,
    began: (account, chat): void => maintenance.unsettle(account, chat),
    stored(account, chat, messages) {
      for (const { from } of messages) files.heardFrom(account, from)
      for (const { id, from } of chat.state === 'active' ? messages : [])
        if (from !== account) for (const listener of listeners) listener(account, id)
      return live.announce(account, chat, messages)
    },
  })
  const schedule = (account: Did, chat: string, at: number): void => maintenance.schedule(account, chat, at)
  const repair = createRepair(deps, history, schedule)
  const advance = withPhoneChats(createAdvance(deps, { keys, prekeys, repair, schedule }))
  receivePhoneChats(deps, history, withChatLock)
  const maintenance = createMaintenance(deps, { history, sessions, prekeys, withChatLock, advance })
  const content = receiveMessages(deps, { history, keys, prekeys, passed, withChatLock, advance, repair, schedule })
  delivery.on(dataMessage, (message) => confirmWithFiles(deps, message))
  delivery.on(firstMessage, (message) => confirmWithFiles(deps, message))
  holdGroups(deps, withChatLock, advance)
  const opening = openPassedMail(deps, { passed, prekeys, copies, content, withChatLock })
  catchUpChats(deps, { history, keys, repair, withChatLock, advance })
  // Two people who follow each other exchange keys at once, so that even their first message is protected by the ratchet.
  deps.people.onFollower(async (account, peer) => {
    if (!isDid(peer) || !(await deps.people.isTrusted(account, peer))) return
    const prepare = async (turn: Turn): Promise<void> => {
      // An existing chat may have messages that waited for this person's card.
      turn.changed ||= turn.created
      await advance(turn)
    }
    await withChatLock(account, directId(account, peer), prepare, async () => directChat(account, peer, 'active'))
  })
  // Files have their own task, so that a large download delays no message.
  const fetching = createHomeTask(context, { name: 'fetching attachments', isHome: deps.delivery.isHome, run: files.prefetchAll })
  deps.delivery.onContact((account, who) => {
    if (files.heardFrom(account, who)) void fetching.openAccount?.(context.accountOf(account))
  })

  return {
    handlers: chatHandlers(deps, { history, views, files, live, withChatLock, advance, discard: maintenance.discard }),
    onMessage: (listener) => void listeners.push(listener),
    async message(account, id) {
      const message = await context.records(account).get(messageRecords, id)
      return message?.deleted ? undefined : message
    },
    searchSource: messageSearchSource(deps),
    logCall: createCallLog(deps, history, withChatLock),
    exporter: messagesExport(deps, views),
    hasChatWith: async (account, peer) =>
      (await context.records(account).get(activityRecords, directId(account, peer))) !== undefined,
    // Tasks stop in reverse order, so waits are aborted first.
    tasks: [
      maintenance.task,
      announceMergedRosters(deps, withChatLock, advance),
      fetching,
      opening,
      { stop: copying.stop },
      { stop: () => stopping.abort() },
    ],
    closeAccount: ({ did }) => maintenance.forget(did),
  }
}
