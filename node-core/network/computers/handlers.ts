/** Handlers for `contract/api/computers.ts`. */

import type { Connection } from '../../account/sync/index.ts'
import { type computers, MAX_SENT_CONVERSATION_BYTES } from '../../contract/api/computers.ts'
import { VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { scoped } from '../../library/conversations/index.ts'
import { sentConversations } from './content.ts'
import type { ComputersContext, ExchangeDeps } from './deps.ts'
import type { Home } from './home.ts'
import { lackingThere, missingOnEither } from './missing.ts'
import { protectionOf } from './protection.ts'
import type { Sending } from './sending.ts'
import { MAX_WANTED } from './update.ts'

const MAX_FILES = 1000

interface HandlerDeps extends ExchangeDeps {
  home: Home
  sending: Sending
  sendNow(account: Did): void
  isIncomplete(account: Did): Promise<boolean>
}

export function computerHandlers(
  { records, blobs, accountOf, clock }: ComputersContext,
  deps: HandlerDeps,
): Handlers<typeof computers> {
  const { delivery, library, scopes, pairs, preference, home, sending, sendNow, isIncomplete } = deps

  /** Mail can be days old, so its count is used only if no connection has given one. */
  async function reportOf(account: Did, device: Did): Promise<{ counts: Connection['counts']; asOf?: number }> {
    const { counts, state, heard } = deps.connectionTo(account, device)
    const computer = (await delivery.otherComputers(account)).find((one) => one.device === device)
    const mail = computer && (await pairs.get(account, computer)).state.heard
    if (counts.length === 0) return mail?.count ? { counts: [mail.count], asOf: mail.time } : { counts }
    return state === 'up' || heard === 0 ? { counts } : { counts, asOf: heard }
  }

  return {
    async 'computers.list'(_, call) {
      const { account } = call
      const others = await delivery.otherNodes(account)
      const own = others.length > 0 ? await deps.log.clock(account) : {}
      const lackingHere = others.length > 0 ? await deps.lacking(accountOf(account).id) : 0
      const copies = await Promise.all(
        others.map(async ({ device }) => {
          const { counts, ...when } = await reportOf(account, device)
          return { id: device, missing: missingOnEither(counts, own, lackingHere), ...when }
        }),
      )
      const items = (await delivery.otherComputers(account)).map(async (computer) => {
        const pair = await pairs.get(account, computer)
        const sent = (await records(account).all(sentConversations, computer.device)).map(({ value }) => value.conversation)
        return {
          id: computer.device,
          name: computer.name,
          instance: computer.instance ?? null,
          lastHeard: pair.state.heard?.time ?? null,
          version: deps.connectionTo(account, computer.device).version ?? pair.state.heard?.version,
          upToDate: await sending.isUpToDate(pair),
          lacks: lackingThere((await reportOf(account, computer.device)).counts, own),
          ...((await protectionOf(delivery, pair, clock.now())) === 'lasting' && { lastingKey: true as const }),
          sending: [...(await library.existing(scoped(accountOf, call), sent)).keys()],
        }
      })
      return {
        items: await Promise.all(items),
        next: null,
        ...(copies.length > 0 && { copies }),
        ...((await isIncomplete(account)) && { incomplete: true as const }),
      }
    },
    async 'computers.home'(_, { account }) {
      if (await home.ask(account)) sendNow(account)
      return await home.status(account)
    },
    async 'computers.remember'({ remembered }, { account }) {
      await home.remember(account, remembered)
      sendNow(account)
      return await home.status(account)
    },
    async 'computers.prefer'({ device }, { account }) {
      await preference.set(account, device === undefined ? accountOf(account).device : device)
      sendNow(account)
      return await home.status(account)
    },
    async 'computers.send'({ conversation, device: computer }, call) {
      const { account } = call
      const isOpen = (await library.existing(scoped(accountOf, call), [conversation])).has(conversation)
      const found = isOpen && (await scopes.contentOf(accountOf(account).id, conversation))
      if (!found) throw new VivimError('not-found', 'There is no such conversation.')
      const to = (await delivery.otherComputers(account)).filter(({ device }) => device === (computer ?? device))
      if (to.length === 0 && computer) throw new VivimError('not-found', 'There is no such computer.')
      if (to.length === 0) throw new VivimError('conflict', 'No other computer of yours uses this account’s mailboxes.')
      const files: BlobId[] = []
      let { bytes } = found
      for (const blob of found.files) {
        const size = await blobs.size(account, blob)
        if (size !== undefined) files.push(blob)
        bytes += size ?? 0
      }
      if (bytes > MAX_SENT_CONVERSATION_BYTES || found.parts.length > MAX_WANTED.parts || files.length > MAX_FILES)
        throw new VivimError('too-large', 'It is over 32 MiB or 1,000 files, and is copied when both computers are online.')
      await records(account).update((batch) => {
        for (const { device } of to)
          batch.put(sentConversations, `${device} ${conversation}`, { to: device, conversation, parts: found.parts, files })
      })
      sendNow(account)
      return { to: to.map(({ device, name }) => ({ id: device, name })) }
    },
  }
}
