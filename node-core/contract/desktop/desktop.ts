/** Messages between the desktop app and its node process. Both sides validate them. Times are epoch milliseconds. */
import { z } from 'zod'
import { importId } from '../api/fields.ts'
import { failedAnswer, keysFromNode, keysToNode, secretInput, startKeys } from './desktop-keys.ts'

/** From the app to the node. */
export const toNode = z.discriminatedUnion('type', [
  /** The first message. Absent options come from the node's configuration. */
  z.object({
    type: z.literal('start'),
    data: z.string().min(1).optional(),
    port: z.int().min(0).max(65_535).optional(),
    passphraseFile: z.string().min(1).optional(),
    /** If absent, the node locates a keychain itself. */
    keys: startKeys.optional(),
  }),
  /** Import local files or folders. Several paths form one multi-part export. */
  z.object({
    type: z.literal('open'),
    request: z.int().min(0),
    paths: z.array(z.string().min(1).max(4096)).min(1).max(1000),
    private: z.boolean().optional(),
  }),
  /** Verify a backup and those it depends on, using the recovery phrase. */
  z.object({ type: z.literal('check-backup'), request: z.int().min(0), path: z.string().min(1).max(4096), phrase: secretInput }),
  /** Close the store and exit. With `mayFinish`, the node first sends all that a relay will take, unless a plain `stop` follows. */
  z.object({ type: z.literal('stop'), mayFinish: z.literal(true).optional() }),
  /** Set the background-work policy. */
  z.object({ type: z.literal('work-policy'), level: z.enum(['normal', 'saving', 'paused']), sync: z.boolean() }),
  /** After sleep or a network change: refresh sessions and poll other nodes. */
  z.object({ type: z.literal('look') }),
  /** The window's session was rejected: renew or replace it. */
  z.object({ type: z.literal('refused') }),
  /** Turn local network access on or off. Takes effect at the next start. */
  z.object({ type: z.literal('network'), open: z.boolean() }),
  /** Ask whether imports are running or queued. Uses the port because a locked app has no session. */
  z.object({ type: z.literal('busy') }),
  /** Why the system did not show the last notification, or null if that is no longer a problem. */
  z.object({ type: z.literal('notifications'), failure: z.string().nullable() }),
  /** The answer to `proxy`, in the form of a PAC script's result. */
  z.object({ type: z.literal('proxy'), request: z.int().min(0), answer: z.string() }),
  ...keysToNode,
])
export type ToNode = z.output<typeof toNode>

const loopback = z.string().regex(/^http:\/\/127\.0\.0\.1:[0-9]{1,5}$/)

/** From the node to the app. */
export const fromNode = z.discriminatedUnion('type', [
  /** Sent once, when the node is listening. */
  z.object({ type: z.literal('ready'), origin: loopback }),
  /** The data directory; sent with `ready`. */
  z.object({ type: z.literal('folder'), path: z.string().min(1) }),
  /** A session for the window: sent after `ready` and again well before the last one expires. */
  z.object({ type: z.literal('session'), token: z.string().min(1), expiresAt: z.int() }),
  /** Response to `open`: the new import or an error. */
  z.object({
    type: z.literal('opened'),
    request: z.int().min(0),
    answer: z.union([z.object({ import: importId }), z.object({ code: z.string(), text: z.string() })]),
  }),
  /** Response to `check-backup`: the backup's creation time or an error. */
  z.object({
    type: z.literal('backup-checked'),
    request: z.int().min(0),
    answer: z.union([z.object({ created: z.int() }), failedAnswer]),
  }),
  /** Response to `network`. */
  z.object({ type: z.literal('network'), open: z.boolean(), failed: failedAnswer.optional() }),
  /** Startup failed for a reason that the user can fix. The process then exits. */
  z.object({ type: z.literal('failed'), code: z.string(), text: z.string() }),
  /** After a `stop` with `mayFinish`: the node needs more than the usual time for these messages. */
  z.object({ type: z.literal('still-sending'), count: z.int().positive() }),
  /** The node is stopping with messages that it could not send. */
  z.object({ type: z.literal('unsent'), count: z.int().positive() }),
  /** Pairing has replaced the account, so the node must be restarted. */
  z.object({ type: z.literal('replaced') }),
  /** The answer to `busy`. */
  z.object({ type: z.literal('busy'), busy: z.boolean() }),
  /** Asks which proxy the system's settings name for a URL. */
  z.object({ type: z.literal('proxy'), request: z.int().min(0), url: z.string() }),
  ...keysFromNode,
])
export type FromNode = z.output<typeof fromNode>
/** How the app starts its node. */
export type Start = Extract<ToNode, { type: 'start' }>
