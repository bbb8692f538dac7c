/** Saving one conversation: from the browser extension, a share link or copied text. */

import { z } from 'zod'
import { captureLimits, chatSites, extensionKeyPattern, extensionRoot, stopReasons } from '../../capture.ts'
import { sources } from '../../content.ts'
import { speakerAnswer } from '../../library/speakers.ts'
import { defineMethods } from '../../method.ts'
import { versionPattern } from '../../versions.ts'
import { conversationId, count, importId, label, nothing, time } from '../fields.ts'
import { finding, importChoices } from './imports.ts'

const captured = z
  .object({
    id: conversationId.nullable().describe('Null while the capture waits behind another import, and if `deleted`.'),
    import: importId,
    messages: count.describe('Messages in the capture, of all branches.'),
    incomplete: z.boolean().describe('True if there is a sign that messages are missing.'),
    missingFiles: count.describe('Files that the conversation refers to and the capture lacks.'),
    warnings: z.array(finding).optional().describe('The warnings of the import’s report, if it has any.'),
    unchanged: z.literal(true).optional().describe('An automatic save brought nothing new.'),
    deleted: z.literal(true).optional().describe('Nothing was saved, because you had deleted the conversation.'),
  })
  .meta({ id: 'Captured' })
export type Captured = z.output<typeof captured>

const sourceList = z.object({
  items: z.array(z.object({ source: z.enum(sources), last: time.describe('When it last added or changed a conversation.') })),
  next: z.null(),
  stoppedSites: z
    .array(z.object({ site: z.enum(chatSites), reason: z.enum(stopReasons), at: time }))
    .describe('Sites on which the browser extension no longer saves automatically.'),
  stoppedFolders: z
    .array(z.object({ name: z.string().describe('Its program’s name, or its own.'), code: z.string() }))
    .describe('Watched folders that cannot be read, or whose newest session cannot be imported.'),
  extension: z
    .object({
      version: z.string().nullable().describe('Null before 0.9.0.'),
      outdated: z.boolean().describe('Whether the node is newer.'),
    })
    .optional()
    .describe('The browser extension that was last in use. Absent if none was for 60 days.'),
})
export type SourceList = z.output<typeof sourceList>

export const refusedLink = z.object({
  site: z.enum(chatSites),
  url: z.string(),
  private: z.boolean().describe('True if it was pasted as a private import.'),
  time,
})
export type RefusedLink = z.output<typeof refusedLink>

const importErrors = ['site-changed', 'import-empty', 'too-large', 'storage-full', 'quota-exceeded'] as const

export const capture = defineMethods({
  'captures.paste': {
    http: 'POST /api/v1/captures',
    summary: 'Saves pasted text: a public share link, which the node fetches, a share page’s HTML, or a copied conversation.',
    kind: 'upload',
    callers: 'session',
    capability: 'write',
    reads: 'nothing',
    input: speakerAnswer.extend(importChoices),
    output: captured,
    errors: [...importErrors, 'site-challenge', 'not-found', 'peer-unreachable'],
  },
  'captures.refused': {
    http: 'GET /api/v1/captures/refused',
    shows: ['library'],
    summary: 'Lists the pasted share links that their site refused, newest first. A link is listed until its chat is saved.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: z.object({ items: z.array(refusedLink), next: z.null() }),
    errors: [],
  },
  'captures.forget': {
    http: 'POST /api/v1/captures/refused/forget',
    summary: 'Removes a link from the list of refused share links.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ url: z.string().max(2048) }),
    output: nothing,
    errors: [],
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
    reads: 'nothing',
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
    reads: 'nothing',
    input: z.strictObject({
      automatic: z
        .enum(chatSites)
        .optional()
        .describe('The site, for a save without a click. It never restores a deleted conversation.'),
    }),
    output: captured,
    errors: importErrors,
  },
  'extension.missing-files': {
    http: `POST ${extensionRoot}/files`,
    summary: 'Says which of the given files the library lacks for the conversation that an automatic save has just brought.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    addOnly: true,
    reads: 'nothing',
    input: z.strictObject({ import: importId, pointers: z.array(z.string().max(4096)).max(captureLimits.pointers) }),
    output: z.object({ pointers: z.array(z.string()) }),
    errors: ['not-found'],
  },
  'extension.versions': {
    http: `POST ${extensionRoot}/version`,
    summary: 'Takes the browser extension’s version, and returns the node’s.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    addOnly: true,
    reads: 'nothing',
    input: z.strictObject({ version: z.string().regex(versionPattern) }),
    output: z.object({ version: z.string() }),
    errors: [],
  },
  'extension-folder.write': {
    http: 'POST /api/v1/extension-folder',
    summary: 'Writes the browser extension to its folder on the node’s computer. The node then updates that folder.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: z.object({ path: z.string() }),
    errors: ['not-found', 'already-there', 'storage-full'],
  },
  'extension.report': {
    http: `POST ${extensionRoot}/sites`,
    summary: 'Reports that automatic saving has stopped on a site, or with null that it no longer has.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    addOnly: true,
    reads: 'nothing',
    input: z.strictObject({ site: z.enum(chatSites), stopped: z.enum(stopReasons).nullable() }),
    output: nothing,
    errors: [],
  },
  'sources.list': {
    http: 'GET /api/v1/sources',
    shows: ['library'],
    summary: 'When each source last brought something, newest first, and the automatic ones that have stopped working.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({}),
    output: sourceList,
    errors: [],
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
