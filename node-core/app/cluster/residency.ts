/** Decides which accounts this process keeps open: those in use, and those with work that no process is doing. */
import { setTimeout } from 'node:timers/promises'
import { Gauge, type Registry } from '@prometheus-io/client'
import type { Did } from '../../contract/ids.ts'
import { HeldElsewhere, WorkerAway } from '../../ports/cluster.ts'
import type { Accounts } from '../storage/accounts.ts'
import type { StoreWith } from '../storage/store.ts'
import type { ClusterStore } from './store.ts'

/** Beyond this many, accounts without a request in progress are closed early, least recently used first. */
const MAX_OPEN = 2000
const ADOPTIONS_PER_TICK = 50
const TICKS_PER_LEASE = 2
/** The time that running requests have to finish in a planned stop. Their accounts' new requests wait meanwhile. */
const STOP_GRACE_MS = 10_000
const STOP_POLL_MS = 10
/** How many accounts a stop closes at a time. An account for which a request waits is closed out of turn. */
const STOP_BATCH = 16

/**
 * Accounts whose process went away, and closed accounts with a delivery that is due. They are picked at random, because those of a
 * stopped worker cannot be opened, and would otherwise keep the others waiting.
 */
const selectAbandoned = `SELECT did FROM account WHERE id IN (
  (SELECT id FROM account_lease WHERE holder IS NULL ORDER BY random() LIMIT ${ADOPTIONS_PER_TICK})
  UNION (SELECT account FROM account_wakeup w WHERE due <= ?
    AND NOT EXISTS (SELECT 1 FROM account_lease l WHERE l.id = w.account) LIMIT ${ADOPTIONS_PER_TICK}))`

interface ResidencyDeps {
  store: StoreWith<'clock' | 'config' | 'failed' | 'keyring' | 'onClose' | 'onCommit' | 'reader' | 'scheduler'>
  cluster: ClusterStore
  host: Accounts
  metrics: Registry
  /** Whether the account is importing, or replicates with another node. */
  hasWork(account: { id: number; did: Did }): Promise<boolean>
  /** Receives the addresses of the live processes at every tick. */
  onProcesses(addresses: ReadonlySet<string>): void
}
interface Use {
  last: number
  /** Requests, streams and sockets in progress. Each can be cut off. */
  readonly holds: Set<() => void>
}

/** An account whose worker has stopped must not end the round for the others. */
const isWorkerAway = (error: unknown): Promise<never> | true => error instanceof WorkerAway || Promise.reject(error)

export function createResidency({ store, cluster, host, metrics, hasWork, onProcesses }: ResidencyDeps) {
  const { clock, keyring, reader, config } = store
  const { leases, membership } = cluster
  const uses = new Map<Did, Use>()
  /** Requests in progress that address no account. */
  const unaddressed = new Set<() => void>()
  /** Set by a planned stop. Aborts when the stop no longer waits for running requests. */
  let grace: AbortSignal | undefined
  const tasks = store.scheduler.scope('managing open accounts')

  function touch(did: Did): Use {
    const use = uses.getOrInsertComputed(did, () => ({ last: 0, holds: new Set() }))
    use.last = clock.monotonic()
    return use
  }

  async function closeIdle(): Promise<void> {
    const open = keyring.accounts.map((account) => ({ account, use: uses.get(account.did) ?? touch(account.did) }))
    for (const { account, use } of open.sort((a, b) => a.use.last - b.use.last)) {
      const isIdle = (): boolean =>
        host.isServed(account.did) &&
        use.holds.size === 0 &&
        (keyring.accounts.length > MAX_OPEN || clock.monotonic() - use.last >= config.idleSeconds * 1000)
      if (!tasks.signal.aborted && isIdle() && !(await hasWork(account).catch(isWorkerAway)) && isIdle())
        await host.close(account.did)
    }
  }

  async function adopt(): Promise<void> {
    await leases.evictExpired()
    for (const { did } of await reader.all<{ did: Did }>(selectAbandoned, [clock.now()])) {
      if (tasks.signal.aborted || keyring.accounts.length >= MAX_OPEN) return
      await host.open(did).catch((error: unknown) => {
        if (!(error instanceof HeldElsewhere || error instanceof WorkerAway)) store.failed('opening an abandoned account')(error)
      })
    }
  }

  async function tick(): Promise<void> {
    if (!membership.isValid()) return
    const live = await reader.all<{ address: string }>('SELECT address FROM cluster_process WHERE expires > now()')
    if (membership.isSettled()) onProcesses(new Set(live.map(({ address }) => address)))
    await closeIdle()
    if (membership.isSettled()) await adopt()
  }

  /** Closes an account once its running requests have finished. Also waits for requests without an account, which may have created this one. */
  async function handOver(did: Did, deadline: AbortSignal): Promise<void> {
    const isBusy = (): boolean => Boolean(uses.get(did)?.holds.size) || unaddressed.size > 0
    while (keyring.has(did) && isBusy() && !deadline.aborted) await setTimeout(STOP_POLL_MS)
    for (const cut of uses.get(did)?.holds ?? []) cut()
    await host.close(did)
  }

  store.onCommit((id) => keyring.has(id) && touch(keyring.get(id).did))
  store.onClose(({ did }) => uses.get(did)?.holds.size || uses.delete(did))
  membership.onLoss(async (ids) => {
    const only = ids?.filter((id) => keyring.has(id)).map((id) => keyring.get(id).did)
    for (const did of only ?? uses.keys()) for (const cut of uses.get(did)?.holds ?? []) cut()
    await (only ? Promise.all(only.map((did) => host.close(did))) : host.closeAll())
  })
  // Public pages and handles are looked up in every open account, so one that cannot be read would fail them for all.
  const { workers } = cluster.primary
  workers.onStopped(() => {
    const away = keyring.accounts.filter(({ id, did }) => host.isServed(did) && workers.isStopped(id))
    if (away.length > 0 && !tasks.signal.aborted) membership.startOver(away.map(({ id }) => id))
  })
  new Gauge({
    name: 'vivim_accounts_open',
    help: 'Accounts that this process holds.',
    registers: [metrics],
    collect() {
      this.set(keyring.accounts.length)
    },
  })

  return {
    /**
     * Opens an account and keeps it open until the returned function is called. `cut` is called if its lease is lost.
     * During a stop, the call waits until the account is handed over. Errors: `HeldElsewhere`, `not-found`, `unavailable`.
     */
    async hold(did: Did | undefined, cut: () => void): Promise<() => void> {
      if (!did) {
        if (!grace) unaddressed.add(cut)
        return () => unaddressed.delete(cut)
      }
      do {
        if (grace) await handOver(did, grace)
        await host.open(did)
      } while (grace || !host.isServed(did))
      const { holds } = touch(did)
      holds.add(cut)
      return () => {
        holds.delete(cut)
        if (keyring.has(did)) touch(did)
        else if (holds.size === 0) uses.delete(did)
      }
    },
    start(): void {
      const everyMs = cluster.shared.leaseMs / TICKS_PER_LEASE
      // Backing off would delay taking over the accounts of a process that died.
      tasks.repeat('tick', { everyMs, firstMs: everyMs }, () => tick().catch(store.failed('managing open accounts')))
    },
    /** Gives up every account, so that the other processes serve them. */
    async stop(): Promise<void> {
      const deadline = AbortSignal.timeout(STOP_GRACE_MS)
      grace = deadline
      await tasks.stop()
      const dids = keyring.accounts.map(({ did }) => did)
      while (dids.length > 0) await Promise.all(dids.splice(0, STOP_BATCH).map((did) => handOver(did, deadline)))
    },
  }
}
