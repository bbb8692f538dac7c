/**
 * `nodes.join`: replaces the unused account of a fresh install with a copy from another computer. The copy is made beside the
 * store, and the node's next start swaps it in. Invariant: an account that holds data is replaced only with `merge`.
 */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { BEFORE_PAIRING, finishStaging } from '../../account/backup/staged-restore.ts'
import { makeFolder } from '../../adapters/durable-file.ts'
import type { Feature } from '../../base/feature.ts'
import { requireOwnComputer } from '../../base/own-computer.ts'
import type { joining } from '../../contract/api/nodes.ts'
import { throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Input, Output } from '../../contract/method.ts'
import type { Dispatch } from '../../dispatch/dispatch.ts'
import type { MailNetwork } from '../../ports/mail.ts'
import { createAsyncQueue } from '../../util/async-queue.ts'
import { createLock } from '../../util/lock.ts'
import { internalApi } from '../internal-api.ts'
import type { StoreWith } from '../storage/store.ts'

type JoinRequest = Input<(typeof joining)['nodes.join']>
type JoinEvent = Output<(typeof joining)['nodes.join']>

/** Holds the copy until it is complete, so that an interrupted one can resume. */
const STAGE = 'joining'
/** The records that choosing a name and connecting create. Any other record counts as data. */
const SETUP_RECORDS = [
  'people.profile',
  'delivery.home',
  'delivery.key',
  'delivery.periods',
  'federation.origins',
  'mail.setup',
  'computers.computer',
]
const SETUP_EVENTS = ['account.created', 'device.granted', 'device.renamed']
/** Lets the last event reach the caller before the node stops. */
const RESTART_DELAY_MS = 300

export interface AccountReplacement extends Feature<typeof joining> {
  /** Resolves when the node must restart, with the secret of the sign-in link that the caller was promised. */
  readonly replaced: Promise<string>
}

export function createAccountReplacement(
  store: StoreWith<'accountDeps' | 'after' | 'config' | 'migrations' | 'reader'>,
  { mail, instance, dispatch }: { mail: MailNetwork; instance: Did; dispatch(): Dispatch },
): AccountReplacement {
  const { config, reader } = store
  const { keychain, clock, random, device } = store.accountDeps
  const replaced = Promise.withResolvers<string>()
  const stopping = new AbortController()
  const exclusive = createLock()
  let attempt: AbortController | undefined
  let isStaged = false

  async function assertUnused(account: Did, { discardProfile, merge }: JoinRequest): Promise<void> {
    const hasOthers = (await reader.all('SELECT id FROM account LIMIT 2')).length > 1
    if (merge && !hasOthers) return
    const call = internalApi(dispatch(), account)
    const { devices, phraseConfirmed } = await call('account.get', {})
    const { imports } = await call('status.get', {})
    const records = await reader.all<{ collection: string }>('SELECT DISTINCT collection FROM record')
    const events = await reader.all<{ type: string }>('SELECT DISTINCT type FROM event')
    const holdsData =
      hasOthers ||
      devices.length > 1 ||
      imports.running + imports.waiting > 0 ||
      records.some(({ collection }) => !SETUP_RECORDS.includes(collection)) ||
      events.some(({ type }) => !SETUP_EVENTS.includes(type) && !type.startsWith('social.'))
    if (holdsData || ((records.length > 0 || phraseConfirmed) && !discardProfile))
      throw new VivimError('store-exists', 'This computer already has an account that is in use.')
  }

  async function stage(account: Did, request: JoinRequest, tell: (event: JoinEvent) => void, signal: AbortSignal): Promise<void> {
    if (isStaged) throw new VivimError('conflict', 'The account is already copied. Restart VIVIM to open it.')
    await assertUnused(account, request)
    const { joinStore } = await import('../join.ts')
    const folder = join(config.dataDirectory, STAGE)
    await makeFolder(folder)
    const joined = await joinStore(
      folder,
      { url: request.link, code: request.code },
      {
        keychain,
        clock,
        random,
        device,
        migrations: store.migrations,
        proxies: config,
        mail: { network: mail, settingsIn: config.dataDirectory },
        wait: (milliseconds, ended) => setTimeout(milliseconds, undefined, { signal: ended }),
        agree: async (fingerprint) => fingerprint === request.authority?.toUpperCase(),
        onFingerprint: (fingerprint) => tell({ event: 'confirm', data: { fingerprint } }),
        onApproved: () => tell({ event: 'copying', data: { events: 0 } }),
        onProgress: (events) => tell({ event: 'copying', data: { events } }),
        // The user may have added something during the copy.
        beforeFinishing: () => assertUnused(account, request),
        isStaging: true,
      },
      signal,
    )
    if (!joined) throw new VivimError('internal')
    await finishStaging(config.dataDirectory, folder, `${BEFORE_PAIRING}${clock.now()}`, request.merge)
    isStaged = true
    const secret = Buffer.from(random(32)).toString('base64url')
    tell({ event: 'done', data: { ...joined, previousInstance: instance, link: `/#link=${secret}` } })
    store.after(RESTART_DELAY_MS, () => replaced.resolve(secret))
  }

  return {
    replaced: replaced.promise,
    handlers: {
      async *'nodes.join'(request, call) {
        requireOwnComputer(call, config)
        const own = new AbortController()
        attempt?.abort()
        attempt = own
        const signal = AbortSignal.any([call.signal, stopping.signal, own.signal])
        const events = createAsyncQueue<JoinEvent>(100, 'drop-oldest')
        const staging = exclusive(() => stage(call.account, request, events.put, signal))
        staging.then(events.end, events.end)
        try {
          yield* events.read()
          await staging
        } catch (error) {
          throwIfCancelled(signal)
          throw error
        } finally {
          own.abort()
        }
      },
    },
    stop() {
      stopping.abort()
      return exclusive.idle()
    },
  }
}
