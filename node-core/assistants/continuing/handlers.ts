/** Continues a conversation in another assistant. */

import { join } from 'node:path'
import { makeFolder } from '../../adapters/durable-file.ts'
import type { ContextWith } from '../../base/feature.ts'
import { api } from '../../contract/api/index.ts'
import type { agents, Continuation } from '../../contract/api/library/agents.ts'
import type { Part } from '../../contract/content.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { HistoryMessage } from '../../contract/library/history.ts'
import { type Call, type Handlers, type Input, isTokenOrAssistant } from '../../contract/method.ts'
import type { Limits } from '../../contract/scope.ts'
import { everyItem } from '../../library/conversations/index.ts'
import { editsAmong, titleAsEdited } from '../../library/notes/index.ts'
import { assistantFilter, filterEdited, ownText } from '../../library/redaction/index.ts'
import { withoutRecalled } from '../../text/recalled.ts'
import { type ApiCall, assertOwnComputer } from '../host.ts'
import { findSession } from './find-session.ts'
import { continuationOf } from './history.ts'
import { writeSession } from './new-session.ts'

type Prepare = (typeof agents)['continuations.prepare']

export function continuingHandlers(
  context: ContextWith<'clock' | 'config' | 'random' | 'storage'>,
  apiOf: (account: Did, limits?: Limits) => ApiCall,
): Pick<Handlers<typeof agents>, 'continuations.prepare' | 'continuations.find-session' | 'agents.continue'> {
  const { config, clock, random } = context
  async function prepare({ id, leaf, budget, showSecrets, whole }: Input<Prepare>, asking: Call<Prepare>): Promise<Continuation> {
    const { account, capabilities } = asking
    // It goes to an assistant, so not even the owner can continue what is private.
    const call = apiOf(account, {})
    const get = (conversation: string) => call('conversations.get', { conversation: conversation as ConversationId })
    const found = await get(id).catch(async (error: unknown) => {
      if (!isVivimError(error, 'not-found') || !capabilities.includes(api['feed.save'].capability)) throw error
      // The owner saves as the owner, because saved searches do not keep private what an assistant saves.
      await call('feed.thread', { id, limit: 1, stored: true })
      const saving = (await isTokenOrAssistant(asking)) ? call : apiOf(account)
      // Saving checks the post's `save` permission.
      return await get((await saving('feed.save', { id })).id)
    })
    const edits = editsAmong(await everyItem((cursor) => call('notes.list', { target: found.id, cursor, limit: 200 })))
    const all = await everyItem((cursor) => call('conversations.messages', { conversation: found.id, leaf, cursor, limit: 200 }))
    // A saved post starts with a message that names its author.
    const own = all
      .filter(({ key }) => !(found.extra?.['savedFrom'] && key === 'source'))
      .map(({ id, role, parts, hidden = false, folded = false }) => ({ id, role, hidden, folded, parts: parts as Part[] }))
    const said = ({ parts, ...rest }: HistoryMessage): HistoryMessage => ({ ...rest, parts: [...withoutRecalled(parts)] })
    const stored = own.map(said)
    const edited = edits && own.map((message) => said(edits.apply(message.id, message)))
    const given = found.extra?.['savedFrom'] && found.title?.startsWith('Post by ') ? '' : (found.title ?? '')
    const filter = assistantFilter({ showSecrets })
    const named = edited ? titleAsEdited(given, stored, edited) : given
    const [title = ownText``] = await filter.excerpts([named], async () => [...stored, ...(edited ?? [])])
    const messages = edited ? await filterEdited(filter, stored, edited) : await filter.messages(stored)
    return continuationOf(found.id, title, messages, budget, whole)
  }

  return {
    'continuations.prepare': prepare,
    'continuations.find-session': ({ session }, { account }) => findSession(context, account, session),
    async 'agents.continue'({ program, ...source }, call) {
      assertOwnComputer(config)
      const history = await prepare(source, call)
      // An empty folder keeps the agent away from the user's files until they choose otherwise.
      const folder = join(config.agentFolders.home, 'VIVIM sessions')
      await makeFolder(folder)
      return await writeSession(program, history, { host: config, folder, now: clock.now(), random })
    },
  }
}
