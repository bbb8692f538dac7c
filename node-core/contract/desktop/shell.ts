/** IPC methods and events between the renderer and the main process. Both sides validate them. */
import { z } from 'zod'
import { importId } from '../api/fields.ts'
import { attempt } from '../attempt.ts'
import { appCommandIds, pageCommandIds } from './commands.ts'
import { computerEvent, computerMethods } from './computer.ts'
import { captureMethods } from './shell-capture.ts'
import { keysEvent, keysMethods } from './shell-keys.ts'
import type { ShellMethodName } from './shell-names.ts'
import { updatesChoice, updatesState } from './updates.ts'

/** UI preferences as a flat JSON object. The main process stores them without interpreting them. */
const preferencesText = z
  .string()
  .max(4000)
  .refine((text) => flat.safeParse(attempt(() => JSON.parse(text))).success, 'Preferences are one flat JSON object.')
const flat = z.record(z.string().max(40), z.union([z.string().max(2000), z.boolean(), z.number()]))

/** Maximum characters in a draft. Larger than any text that the library accepts. */
export const MAX_DRAFT_LENGTH = 200_000
const draftPlace = z.string().min(1).max(200)
const draft = z.string().max(MAX_DRAFT_LENGTH)

const section = z.templateLiteral(['settings-', z.string().regex(/^[a-z-]{1,40}$/)])
const pageCommand = z.union([z.enum(pageCommandIds), section])

const languageCodes = z.array(z.string().min(2).max(20)).max(200)
/** Enabled and available spell-check languages. Both are empty if the system manages them. */
const spelling = z.strictObject({ languages: languageCodes, available: languageCodes })

const noticeSettings = z.strictObject({ quiet: z.boolean(), details: z.boolean() })

/** A shared file that holds an invite. It is not imported, because the page first asks whether to connect. */
const inviteFile = z.object({ name: z.string(), html: z.string() })
export type InviteFileText = z.output<typeof inviteFile>

/** Input and output schemas for every method. */
export const shellMethods = {
  /** Saved preferences, or null if missing or corrupt. */
  'preferences.load': { input: z.undefined(), output: preferencesText.nullable() },
  /** Merges changed preferences and sends a `preferences` event to every window. */
  'preferences.save': { input: preferencesText, output: z.undefined() },
  /** This window's drafts from before a reload, by editor key. Error: `locked`. */
  'drafts.load': { input: z.undefined(), output: z.record(draftPlace, draft) },
  /** Keeps a draft in memory for the window's lifetime. Empty text deletes it. */
  'drafts.keep': { input: z.strictObject({ place: draftPlace, text: draft }), output: z.undefined() },
  /** Reports that the renderer is ready, with its enabled commands and settings sections. */
  'commands.state': {
    input: z.strictObject({
      enabled: z.array(pageCommand).max(200),
      sections: z.array(z.strictObject({ id: section, name: z.string().max(100) })).max(50),
    }),
    output: z.undefined(),
  },
  /** Runs a main-process command, as if chosen from a menu. */
  'commands.do': { input: z.strictObject({ id: z.enum(appCommandIds) }), output: z.undefined() },
  /** Imports dropped or selected files and folders. Several paths form one multi-part export. */
  'files.open': {
    input: z.strictObject({ paths: z.array(z.string().min(1).max(4096)).min(1).max(1000), private: z.boolean().optional() }),
    output: z.object({ import: importId }),
  },
  /** Opens a file picker and imports the selection. Empty if cancelled. */
  'files.choose': {
    input: z.strictObject({ kind: z.enum(['files', 'folder']), private: z.boolean().optional() }),
    output: z.object({ imports: z.array(importId), invite: inviteFile.optional() }),
  },
  /** The exports that the operating system passed to the app. None is imported before `files.answer`. */
  'files.waiting': { input: z.undefined(), output: z.array(z.object({ id: z.int(), name: z.string() })) },
  /** An id that no longer waits is ignored, because another window may have answered. */
  'files.answer': {
    input: z.strictObject({ ids: z.array(z.int()).max(1000), choice: z.enum(['import', 'private', 'cancel']) }),
    output: z.undefined(),
  },
  /** Opens a folder picker. Null if cancelled. */
  'folders.choose': { input: z.undefined(), output: z.object({ path: z.string().nullable() }) },
  /**
   * Verifies a backup that the user picks and returns its creation time. Errors: `phrase-invalid`, `phrase-mismatch`,
   * `backup-…`, `cancelled`.
   */
  'backups.check': {
    input: z.strictObject({ phrase: z.string().min(1).max(1000) }),
    output: z.object({ created: z.int() }),
  },
  ...captureMethods,
  ...keysMethods,
  ...computerMethods,
  /** The updater's state. Changes arrive as `updates` events. */
  'updates.state': { input: z.undefined(), output: updatesState },
  /** Checks for updates now. */
  'updates.look': { input: z.undefined(), output: z.undefined() },
  'updates.choose': { input: updatesChoice, output: updatesState },
  /** Restarts into an update that is ready. */
  'updates.restart': { input: z.undefined(), output: z.undefined() },
  /** Saves the current page as a PDF. `name` is the suggested file name, without extension. */
  'page.pdf': { input: z.strictObject({ name: z.string().max(500) }), output: z.object({ saved: z.boolean() }) },
  /** Whether notifications and the badge are shown, and whether they include file, device and node names. */
  'notifications.get': { input: z.undefined(), output: noticeSettings },
  'notifications.set': { input: noticeSettings, output: z.undefined() },
  'spelling.get': { input: z.undefined(), output: spelling },
  /** Sets spell-check languages and downloads missing dictionaries. */
  'spelling.set': { input: spelling.pick({ languages: true }), output: spelling },
} satisfies Record<ShellMethodName, { input: z.ZodType; output: z.ZodType }>

export type ShellInput<N extends ShellMethodName> = z.output<(typeof shellMethods)[N]['input']>
export type ShellOutput<N extends ShellMethodName> = z.output<(typeof shellMethods)[N]['output']>

/** A call's result or error. */
export const shellAnswer = z.union([
  z.object({ value: z.unknown() }),
  z.object({ error: z.object({ code: z.string(), text: z.string() }) }),
])
export type ShellAnswer = z.output<typeof shellAnswer>

/** Events from the main process to the renderer. */
export const shellEvent = z.discriminatedUnion('type', [
  /** Navigate to a route (path, query and fragment). */
  z.object({ type: z.literal('go'), path: z.string().max(8192).startsWith('/') }),
  /** Run a menu command; see `contract/desktop/commands.ts`. */
  z.object({ type: z.literal('command'), id: pageCommand }),
  /** Start pairing with a node, given its address and optional code. */
  z.object({ type: z.literal('pair'), node: z.string().max(2000), code: z.string().max(40) }),
  /** Ask whether to connect with the author of a file that the system opened. */
  inviteFile.extend({ type: z.literal('invite-file') }),
  /** `files.waiting` has changed. */
  z.object({ type: z.literal('files-waiting') }),
  /** Search the library. */
  z.object({ type: z.literal('search'), words: z.string().max(1000) }),
  /** All preferences, after a change. */
  z.object({ type: z.literal('preferences'), text: preferencesText }),
  keysEvent,
  /** The node's state changed. */
  computerEvent,
  z.object({ type: z.literal('updates'), state: updatesState }),
])
export type ShellEvent = z.output<typeof shellEvent>
