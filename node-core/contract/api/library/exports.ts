/** Exports of chosen conversations. `export.get` exports by filter. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { conversationId } from '../fields.ts'

const download = { kind: 'download', callers: 'session', capability: 'read', output: z.unknown(), errors: ['not-found'] } as const

export const chosenExports = defineMethods({
  'export.markdown': {
    ...download,
    http: 'GET /api/v1/export/{conversation}',
    summary: 'Exports one conversation, with its branches and notes, as one Markdown file.',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
  },
  'export.selection': {
    ...download,
    http: 'POST /api/v1/export',
    summary: 'Like “export.get”, for more conversations than fit into an address.',
    reads: 'library',
    input: z.strictObject({ conversations: z.array(conversationId).min(1).max(30_000) }),
  },
})
