/**
 * Repairs what an earlier release stored, from the store alone, because agents delete their old files. A correction joins the
 * conversation's latest import, so undoing that import still removes the conversation.
 */
import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import type { Conversation, Message } from '../../contract/content.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { type Did, fromBase32 } from '../../contract/ids.ts'
import { isAgentSession, isSpecStory } from '../../contract/library/agent-sources.ts'
import { snippet } from '../../contract/library/snippet.ts'
import { createLocks } from '../../util/lock.ts'
import {
  type AccountRef,
  type ConversationTree,
  contributingImports,
  conversationHash,
  correctionEvent,
  findRow,
  type Library,
  loadStamps,
  rowAt,
} from '../conversations/index.ts'

import type { Stored } from './repair-messages.ts'

type MessageRepair = (stored: Stored) => Promise<void>

const CONVERSATIONS_PER_STEP = 50
const MESSAGES_PER_STEP = 50
/** Another computer's old conversations arrive in many commits. */
const DELAY_MS = 2000

export interface Repair {
  hooks: FeatureHooks
  /** Repairs the conversations of these conversations, messages or units first. */
  now(account: Did, items?: readonly string[]): Promise<void>
}

/** Trying again would not help. */
const unrepairable = [
  'not-found',
  'seal-broken',
  'storage-corrupt',
  'event-schema',
  'import-damaged',
  'import-too-large',
] as const
const selectOutdated = 'SELECT conversation FROM conversation_outdated WHERE account = ?'
const isAwaited = ({ parts: [part] }: Message): boolean => part?.type === 'unknown' && part.kind === 'awaited'

export function createRepair(
  context: ContextWith<'accounts' | 'blobs' | 'onCommit' | 'scheduler' | 'storage'>,
  library: Library,
): Repair {
  const { reader, writer, keysOf, blobs } = context
  const tasks = context.scheduler.scope('repairing stored conversations')
  const exclusive = createLocks()

  async function messageRepairFor(account: AccountRef): Promise<MessageRepair> {
    const { createMessageRepair } = await import('./repair-messages.ts')
    return createMessageRepair(
      { account, reader, keys: keysOf(account.id) },
      { signal: tasks.signal, attach: async (file) => (await blobs.put(account.did, file.stream())).id },
    )
  }

  /** The conversation with its corrected fields, and only the messages that changed. */
  async function corrected(
    tree: ConversationTree,
    asOf: number,
    repairMessages: MessageRepair,
  ): Promise<Conversation | undefined> {
    const { source, head, entries } = tree
    const { created, updated, model, project, extra: hasExtra } = head.registers
    // The value was parsed from JSON and stored unchanged.
    const extra = (await library.extra(tree)) as Conversation['extra']
    if (hasExtra && !extra) return undefined
    const conversation: Conversation = { source, key: head.key, asOf, messages: [], ...(extra && { extra }) }
    // No reader made a snippet or a saved post.
    if (source === snippet.source) return conversation
    const isSession = isAgentSession(source) || isSpecStory(extra)
    if (isSession)
      Object.assign(conversation, { created: created?.[0], updated: updated?.[0], model: model?.[0], project: project?.[0] })
    const stored = new Map<string, Message>()
    for (let at = 0; at < entries.length; at += MESSAGES_PER_STEP, await setImmediate())
      for (const message of await library.messages(tree, entries.slice(at, at + MESSAGES_PER_STEP)))
        stored.set(message.id, message)
    conversation.messages = [...stored.values()].map((message) => ({
      ...message,
      parts: message.parts.map((part) => ({ ...part })),
    }))
    await repairMessages({
      conversation,
      isSession,
      isWhole: !conversation.messages.some(isAwaited),
      hasChanged: (message) => !isAwaited(message) && !isDeepStrictEqual(message, stored.get(message.id)),
    })
    return conversation
  }

  /** Returns false if the conversation changed meanwhile. */
  async function repair(account: AccountRef, local: number, repairMessages: MessageRepair): Promise<boolean> {
    const row = await rowAt(reader, account.id, local)
    const shown = row && library.shownOf(account, row)
    if (!shown) return true
    const stamps = [...(await loadStamps(reader, account.id, local)).values()]
    const tree = await library.tree(shown)
    const conversation = await corrected(
      tree,
      stamps.reduce((latest, { updated }) => Math.max(latest, updated), 0),
      repairMessages,
    )
    const imports = await contributingImports(reader, account.id, local)
    const placeOf = (id: Uint8Array): number => stamps.findLastIndex((stamp) => stamp.import === id.toHex())
    const [latest] = imports.sort((a, b) => placeOf(b) - placeOf(a))
    const spill = async (bytes: Uint8Array): Promise<string> => (await blobs.put(account.did, Readable.from([bytes]))).id
    const change = conversation && latest && (await correctionEvent(tree, conversation, latest, spill))
    if (change && (await rowAt(reader, account.id, local))?.version !== shown.row.version) return false
    if (change) await writer.append(account.id, [change])
    return true
  }

  /** Repairs the listed conversations that `sql` selects. Returns how many it found. */
  const repairListed = (account: AccountRef, sql: string, parameter: number): Promise<number> =>
    exclusive(account.did, () =>
      withAllowance('protective', async () => {
        const rows = await reader.all<{ conversation: number }>(`${selectOutdated} ${sql}`, [account.id, parameter])
        const done: number[] = []
        let repairMessages: MessageRepair | undefined
        for (const { conversation } of rows) {
          if (tasks.signal.aborted) break
          repairMessages ??= await messageRepairFor(account)
          const isDone = await repair(account, conversation, repairMessages).catch(ignoreErrors(...unrepairable))
          if (isDone !== false) done.push(conversation)
        }
        const remove = 'DELETE FROM conversation_outdated WHERE account = ? AND conversation = ?'
        if (done.length > 0) await writer.execute(done.map((local) => ({ sql: remove, parameters: [account.id, local] })))
        return rows.length
      }),
    )

  let isStarted = false
  function wake(account: AccountRef, delay = DELAY_MS): void {
    if (!isStarted) return
    tasks.later(account.did, delay, async () => {
      if (!context.accounts().some(({ did }) => did === account.did)) return
      if ((await repairListed(account, 'ORDER BY conversation DESC LIMIT ?', CONVERSATIONS_PER_STEP)) > 0) wake(account, 0)
    })
  }
  function begin(): void {
    isStarted = true
    for (const account of context.accounts()) wake(account, 0)
  }
  context.onCommit((id, _contentOnly, _records, midImport) => {
    const account = context.accounts().find((one) => one.id === id)
    if (account && !midImport) wake(account)
  })

  return {
    hooks: {
      start: begin,
      startOffline: begin,
      openAccount: (account) => wake(account),
      closeAccount: ({ did }) => tasks.cancel(did),
      stop: tasks.stop,
    },
    async now(did, items = []) {
      const account = context.accountOf(did)
      for (const id of new Set(items.map((item) => item.slice(0, 26)))) {
        const row = await findRow(reader, account.id, conversationHash(keysOf(account.id), fromBase32(id)))
        if (row && (await reader.get(`${selectOutdated} AND conversation = ?`, [account.id, row.id])))
          await repairListed(account, 'AND conversation = ?', row.id)
      }
    },
  }
}
