/** Saving one conversation: from the browser extension, a share link or copied text. */
import { z } from 'zod'
import { extensionKeyPattern, extensionRoot } from '../../capture.ts'
import { defineMethods } from '../../method.ts'
import { conversationId, count, importId, label, nothing } from '../fields.ts'

const captured = z
  .object({
    id: conversationId.nullable().describe('Null while the capture waits behind another import.'),
    import: importId,
    messages: count.describe('Messages in the capture, of all branches.'),
    incomplete: z.boolean().describe('True if messages may be missing.'),
    missingFiles: count.describe('Files that the conversation refers to and the capture lacks.'),
  })
  .meta({ id: 'Captured' })
export type Captured = z.output<typeof captured>

const importErrors = ['site-changed', 'import-empty', 'too-large', 'storage-full', 'quota-exceeded'] as const

export const capture = defineMethods({
  'captures.paste': {
    http: 'POST /api/v1/captures',
    summary: 'Saves pasted text: a public share link, which the node fetches, a share page’s HTML, or a copied conversation.',
    kind: 'upload',
    callers: 'session',
    capability: 'write',
    input: z.strictObject({
      me: label.optional().describe('If two unknown labels take turns in copied text: the one that is the user’s.'),
    }),
    output: captured,
    errors: [...importErrors, 'site-challenge', 'not-found', 'peer-unreachable'],
  },
  'extension.info': {
    http: `GET ${extensionRoot}`,
    summary: 'Tells the browser extension how to open the app.',
    kind: 'json',
    callers: 'open',
    scope: 'node',
    input: z.strictObject({}),
    output: z.object({ desktop: z.boolean() }),
    errors: [],
  },
  'extension.check': {
    http: `GET ${extensionRoot}/token`,
    summary: 'Succeeds if the caller may save captures.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    addOnly: true,
    input: z.strictObject({}),
    output: nothing,
    errors: [],
  },
  'extension.capture': {
    http: `POST ${extensionRoot}/captures`,
    summary: 'Saves one conversation. The body is JSON with `site` and the site’s `replies`.',
    kind: 'upload',
    callers: 'session',
    capability: 'write',
    addOnly: true,
    input: z.strictObject({}),
    output: captured,
    errors: importErrors,
  },
})

export const extensionPairing = defineMethods({
  'tokens.pair': {
    http: 'POST /api/v1/tokens/extension',
    summary: 'Gives the “add” scope to a token that the browser extension generated.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ name: label, key: z.string().regex(extensionKeyPattern).describe('The token’s SHA-256, in hex.') }),
    output: z.object({ id: z.string() }),
    errors: ['already-there'],
  },
})
