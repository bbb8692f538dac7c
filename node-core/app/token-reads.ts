/** Adds what tokens read through the API to the list of assistants' activity. */

import type { TokenRead } from '../assistants/tools/activity.ts'
import type { Api } from '../contract/api/index.ts'
import type { Did } from '../contract/ids.ts'
import { API_TOKEN_SESSION, type Download, decoded, type Input, type Output } from '../contract/method.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'

type Reads = { [Name in keyof Api]?: (input: Input<Api[Name]>, answer: () => Output<Api[Name]>) => readonly string[] }
type AnyRead = (input: unknown, answer: () => unknown) => readonly string[]

const named = ({ conversation }: { conversation: string }): string[] => [conversation]
/** The id of a message or a unit begins with that of its conversation. */
const holding = (id: string): string[] => [id.slice(0, 26)]
const noted = ({ target }: { target: string | null }): string[] => (target ? holding(target) : [])

/** By method: the conversations whose text is in its answer. An export of the whole library names them itself. */
const conversationsRead: Reads = {
  'conversations.messages': named,
  'conversations.units': named,
  'conversations.outline': named,
  'conversations.turns': named,
  'conversations.summary': named,
  'conversations.work': named,
  'conversations.outcomes': (_, answer) => answer().items.flatMap(named),
  'notes.get': (_, answer) => noted(answer()),
  'notes.list': (_, answer) => answer().items.flatMap(noted),
  'stars.list': (_, answer) => answer().items.flatMap((star) => (star.text ? named(star) : [])),
  'shares.describe-parts': (_, answer) => answer().items.flatMap(({ conversation }) => conversation ?? []),
  'export.markdown': named,
  'export.get': ({ conversation = [] }) => conversation,
  'export.selection': ({ conversations }) => conversations,
  'messages.get': ({ message }) => holding(message),
  'units.get': ({ unit }) => holding(unit),
  'continuations.prepare': ({ id }) => holding(id),
  'search.find': (_, answer) => answer().items.flatMap(({ conversation }) => conversation?.id ?? []),
  'projects.blame': (_, answer) => answer().items.map(({ conversation }) => conversation),
}

export const countTokenReads = (dispatch: Dispatch, count: (account: Did, token: string, read: TokenRead) => void): Dispatch => ({
  ...dispatch,
  call(...args) {
    const [name, input, caller] = args
    if (caller.kind !== 'session' || !caller.session.startsWith(API_TOKEN_SESSION)) return dispatch.call(...args)
    const { capability, kind, reads, permission } = dispatch.methods[name] ?? {}
    // Monitoring asks for the status all day, and it holds only counts.
    const isRead = capability === 'read' && (reads === 'library' || permission === 'messages') && name !== 'status.get'
    const bulk = kind === 'events' ? 'stream' : kind === 'download' && name.startsWith('export.') ? 'export' : undefined
    return dispatch.call(...args).then(async (answer) => {
      // The cast is safe: the call has validated the input, and the table is typed by method.
      const read = (conversationsRead as Record<string, AnyRead | undefined>)[name]?.(input, () => decoded(answer)) ?? []
      const exported = bulk === 'export' && read.length === 0 ? await (answer as Download).conversations?.() : undefined
      const token = caller.session.slice(API_TOKEN_SESSION.length)
      if (isRead) count(caller.account, token, { method: name, conversations: read, bulk, exported })
      return answer
    })
  },
})
