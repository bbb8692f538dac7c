/** Securing an account from a browser on the node's own computer: the recovery phrase, and a folder for backups. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { bytes, did, nothing, time } from './fields.ts'

/** The methods are POSTs even where they only read, because browsers then always send the Origin header. */
const method = { kind: 'json', callers: 'session', capability: 'admin' } as const
const phrase = z.string().max(500)
const path = z.string().min(1).max(4096)

export const firstRun = defineMethods({
  'first-run.state': {
    ...method,
    http: 'POST /api/v1/first-run/state',
    shows: [],
    summary: 'Tells whether this session may see the recovery phrase and browse folders, or how it can get that right.',
    input: z.strictObject({}),
    output: z.object({
      state: z
        .enum(['proven', 'needs-passphrase', 'needs-link', 'elsewhere'])
        .describe('`elsewhere`: a paired device, an API token, or a connection from another machine, a proxy or a tunnel.'),
    }),
    errors: [],
  },
  'first-run.prove': {
    ...method,
    http: 'POST /api/v1/first-run/proof',
    summary: 'Proves with the key file’s passphrase that the owner is present. The proof lasts 30 minutes.',
    input: z.strictObject({ passphrase: z.string().min(1).max(1024) }),
    output: nothing,
    errors: ['keychain-wrong-passphrase', 'keychain-unavailable'],
  },
  'first-run.phrase': {
    ...method,
    http: 'POST /api/v1/first-run/phrase',
    summary: 'Returns the recovery phrase until it is confirmed. Needs a fresh proof.',
    input: z.strictObject({}),
    output: z.object({ phrase }),
    errors: ['phrase-confirmed'],
  },
  'first-run.confirm': {
    ...method,
    http: 'POST /api/v1/first-run/phrase/confirm',
    summary: 'Confirms that the recovery phrase was saved, after which the node deletes its copy. Needs a fresh proof.',
    input: z.strictObject({ phrase }),
    output: nothing,
    errors: ['phrase-invalid', 'phrase-mismatch', 'phrase-confirmed'],
  },
  'first-run.folders': {
    ...method,
    http: 'POST /api/v1/first-run/folders',
    summary: 'Lists up to 500 folders inside a folder of the node’s computer. Needs a fresh proof.',
    input: z.strictObject({ path: path.optional().describe('An absolute path. Defaults to the home folder.') }),
    output: z.object({
      path,
      parent: path.nullable(),
      folders: z.array(z.object({ name: z.string(), path })),
      backups: z.array(z.object({ name: z.string(), path })).describe('Up to 50 backup files, newest first.'),
      places: z.array(z.object({ name: z.string(), path })).describe('The home folder and other disks.'),
    }),
    errors: ['not-found'],
  },
  'first-run.data-folder': {
    ...method,
    http: 'POST /api/v1/first-run/data-folder',
    shows: [],
    summary: 'Returns the path of the data folder. Only on the node’s own computer.',
    input: z.strictObject({}),
    output: z.object({ path }),
    errors: [],
  },
  'first-run.change-passphrase': {
    ...method,
    http: 'POST /api/v1/first-run/passphrase',
    summary: 'Changes the key file’s passphrase. Only on the node’s own computer.',
    input: z.strictObject({ current: z.string().min(1).max(1024), next: z.string().min(8).max(1024) }),
    output: nothing,
    errors: ['keychain-wrong-passphrase', 'keychain-unavailable'],
  },
  'first-run.check-backup': {
    ...method,
    http: 'POST /api/v1/first-run/backups/check',
    summary: 'Verifies a backup file, or the latest backup in a folder, on the node’s computer. Needs a fresh proof.',
    input: z.strictObject({ path, phrase }),
    output: z.object({ created: time }),
    errors: ['not-found', 'backup-damaged', 'backup-of-damage', 'phrase-invalid', 'phrase-mismatch'],
  },
  'first-run.restore': {
    ...method,
    kind: 'events',
    http: 'POST /api/v1/first-run/restore',
    summary:
      'Replaces this node’s unused account with a backup on its computer, and restarts. A failure changes nothing. Needs a ' +
      'fresh proof. A home server refuses it.',
    input: z.strictObject({
      phrase,
      path: path.optional().describe('A backup, or a folder of them. Without it, the account comes back without its data.'),
      merge: z
        .boolean()
        .default(false)
        .describe('Replaces an account that is in use, and merges it as “vivim restore --merge” does.'),
    }),
    output: z.discriminatedUnion('event', [
      z.object({ event: z.literal('restoring'), data: z.object({ done: bytes, total: bytes }) }),
      z.object({
        event: z.literal('done'),
        data: z.object({
          did,
          previousInstance: did.describe('The node has restarted when `auth.challenge` names another audience.'),
          link: z.string().describe('A sign-in link’s path and fragment. It works once the node has restarted.'),
        }),
      }),
    ]),
    errors: [
      ...([
        'store-exists',
        'already-there',
        'conflict',
        'not-found',
        'storage-full',
        'phrase-invalid',
        'phrase-mismatch',
      ] as const),
      ...(['backup-damaged', 'backup-incomplete', 'backup-too-new'] as const),
    ],
  },
  'first-run.back-up': {
    ...method,
    http: 'POST /api/v1/first-run/backups',
    summary: 'Schedules backups into “VIVIM Backups” inside a folder, and creates it. Needs a fresh proof.',
    input: z.strictObject({ path }),
    output: z.object({ folder: path }),
    errors: ['not-writable', 'storage-full'],
  },
})
