/**
 * Replaces the unused account of a fresh install with a copy from another computer (`nodes.join`) or from a backup. The copy is made
 * beside the store, and the node's next start swaps it in. Invariant: an account that holds data is replaced only with `merge`.
 */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { BEFORE_PAIRING, finishStaging } from '../../account/backup/staged-restore.ts'
import { phraseMatchesAccount } from '../../account/identity/roots.ts'
import { makeFolder } from '../../adapters/durable-file.ts'
import type { Feature } from '../../base/feature.ts'
import { requireOwnComputer } from '../../base/own-computer.ts'
import type { firstRun } from '../../contract/api/first-run.ts'
import type { joining } from '../../contract/api/nodes.ts'
import { throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers, Input, Output } from '../../contract/method.ts'
import { parsePhrase } from '../../crypto/phrase.ts'
import type { Dispatch } from '../../dispatch/dispatch.ts'
import type { MailNetwork } from '../../ports/mail.ts'
import { createAsyncQueue } from '../../util/async-queue.ts'
import { createLock } from '../../util/lock.ts'
import { internalApi } from '../internal-api.ts'
import type { StageRestore } from '../restore/stage-type.ts'
import type { StoreWith } from '../storage/store.ts'

type JoinRequest = Input<(typeof joining)['nodes.join']>
type JoinEvent = Output<(typeof joining)['nodes.join']>
type Restore = (typeof firstRun)['first-run.restore']

/** The sign-in link that the caller was promised. `isProof`: they had proved that they own this computer. */
export interface PromisedLink {
  secret: string
  isProof: boolean
}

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
  /** Resolves when the node must restart. */
  readonly replaced: Promise<PromisedLink>
  /** The caller must have checked the proof. */
  readonly restore: Handlers<typeof firstRun>['first-run.restore']
}

export function createAccountReplacement(
  store: StoreWith<'accountDeps' | 'after' | 'config' | 'migrations' | 'reader'>,
  {
    mail,
    instance,
    dispatch,
    stageRestore,
  }: { mail: MailNetwork; instance: Did; dispatch(): Dispatch; stageRestore: StageRestore },
): AccountReplacement {
  const { config, reader } = store
  const { keychain, clock, random, device } = store.accountDeps
  const replaced = Promise.withResolvers<PromisedLink>()
  const stopping = new AbortController()
  const exclusive = createLock()
  let attempt: AbortController | undefined
  let isStaged = false

  async function assertUnused(
    account: Did,
    { discardProfile, merge }: Pick<JoinRequest, 'discardProfile' | 'merge'>,
  ): Promise<void> {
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
    tell({ event: 'done', data: { ...joined, ...restartSoon(false) } })
  }

  async function restore(
    account: Did,
    { phrase, path, merge }: Input<Restore>,
    tell: (event: Output<Restore>) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const check = (): Promise<void> => assertUnused(account, { discardProfile: true, merge })
    await check()
    // Recovering the same account without a backup would replace its library with an empty one.
    if (path === undefined && phraseMatchesAccount(parsePhrase(phrase), account)) throw new VivimError('already-there')
    const onProgress = (done: number, total: number): void => tell({ event: 'restoring', data: { done, total } })
    const parts = { dataDirectory: config.dataDirectory, phrase, keychain, clock, random, device, onProgress, signal }
    // The user may have added something during the restore.
    const { account: did } = await stageRestore(parts, path, merge, check)
    tell({ event: 'done', data: { did, ...restartSoon(true) } })
  }

  function restartSoon(isProof: boolean): { previousInstance: Did; link: string } {
    isStaged = true
    const secret = Buffer.from(random(32)).toString('base64url')
    store.after(RESTART_DELAY_MS, () => replaced.resolve({ secret, isProof }))
    return { previousInstance: instance, link: `/#link=${secret}` }
  }

  /** Streams the events of `work`. A later attempt cancels it. */
  async function* attempted<Event>(
    left: AbortSignal,
    work: (tell: (event: Event) => void, signal: AbortSignal) => Promise<void>,
  ): AsyncIterable<Event> {
    const own = new AbortController()
    attempt?.abort()
    attempt = own
    const signal = AbortSignal.any([left, stopping.signal, own.signal])
    const events = createAsyncQueue<Event>(100, 'drop-oldest')
    const staging = exclusive(async () => {
      if (isStaged) throw new VivimError('conflict', 'The account is already copied. Restart VIVIM to open it.')
      await work(events.put, signal)
    })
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
  }

  return {
    replaced: replaced.promise,
    restore: (request, call) =>
      attempted<Output<Restore>>(call.signal, (tell, signal) => restore(call.account, request, tell, signal)),
    handlers: {
      async *'nodes.join'(request, call) {
        requireOwnComputer(call, config)
        yield* attempted<JoinEvent>(call.signal, (tell, signal) => stage(call.account, request, tell, signal))
      },
    },
    stop() {
      stopping.abort()
      return exclusive.idle()
    },
  }
}
