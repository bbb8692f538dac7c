/**
 * Methods that someone might add, each of which would give private text to a token. `npm run check` compiles this file, and fails
 * if one of the marked lines stops being an error. `scope.test.ts` runs them, as if the errors had been ignored.
 */
import { z } from 'zod'
import type { ToolResult } from '../../node-core/assistants/tools/results.ts'
import type { ConversationId, Did } from '../../node-core/contract/ids.ts'
import { defineMethods, type Handlers } from '../../node-core/contract/method.ts'
import { type AccountRef, type Library, scoped } from '../../node-core/library/conversations/index.ts'
import { ownText } from '../../node-core/library/redaction/index.ts'

const shape = { http: 'GET /api/v1/made-up', summary: '', input: z.strictObject({}), output: z.unknown(), errors: [] } as const
const read = { ...shape, kind: 'json', callers: 'session', capability: 'read' } as const

export const undeclared = defineMethods({
  // @ts-expect-error It does not say what it reads.
  'conversations.recent': read,
  // @ts-expect-error
  'titles.latest': read,
  // @ts-expect-error
  'titles.list': read,
  // @ts-expect-error
  'titles.shareable': { ...read, capability: 'share' },
  // @ts-expect-error
  'titles.download': { ...read, kind: 'download' },
})

export const declared = defineMethods({
  'titles.scoped': { ...read, reads: 'library' },
  'titles.unscoped': { ...read, reads: 'library' },
  'titles.misdeclared': { ...read, reads: 'nothing' },
})

export const handlersFor = (
  library: Library,
  accountOf: (did: Did) => AccountRef,
  id: ConversationId,
): Handlers<typeof declared> => ({
  'titles.scoped': async (_, call) => (await library.find(scoped(accountOf, call), id)).head.title,
  // @ts-expect-error The library takes no account without a scope.
  'titles.unscoped': async (_, call) => (await library.find(accountOf(call.account), id)).head.title,
  // @ts-expect-error A method that reads nothing has no scope.
  'titles.misdeclared': async (_, call) => (await library.find(scoped(accountOf, call), id)).head.title,
})

const _unfilteredResults = (title: string): ToolResult[] => [
  // @ts-expect-error It has not passed the filter.
  { title },
  // @ts-expect-error
  { items: [{ title }] },
  // @ts-expect-error
  { title: ownText`About ${title}` },
]
