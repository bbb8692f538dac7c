/**
 * This process's place in the cluster: it renews its leases, and starts over when it has lost them.
 * Invariant: accounts are served only while `isValid`, which ends before another process may take them.
 */
import { VivimError } from '../../contract/errors.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Leases } from '../../ports/cluster.ts'

interface MembershipDeps {
  leases: Leases
  leaseMs: number
  clock: Clock
  after(milliseconds: number, run: () => void): () => void
  /** Called after these accounts, or all, were closed, to let the writer accept their writes again. */
  resume(accounts?: readonly number[]): Promise<void>
  onError(error: unknown): void
}

const RENEWALS_PER_LEASE = 4

export async function joinCluster({ leases, leaseMs, clock, after, resume, onError }: MembershipDeps) {
  let address: string | null = null
  let validUntil = Number.NEGATIVE_INFINITY
  let validSince = 0
  /** Counts the losses of state. The process rejoins until it has caught up with them. */
  let losses = 1
  let joined = 0
  let renewing: Promise<void> | undefined
  let close: (accounts?: readonly number[]) => Promise<void> = async () => {}
  let failing = false
  let stopped = false
  const isValid = (): boolean => joined === losses && clock.monotonic() < validUntil

  async function renewOnce(): Promise<void> {
    let sent = clock.monotonic()
    if (joined === losses && !(await leases.renew(address))) losses++
    if (!isValid()) validSince = clock.monotonic()
    while (joined !== losses && !stopped) {
      const target = losses
      await close()
      await resume()
      sent = clock.monotonic()
      await leases.join(address)
      joined = target
    }
    // Counted from before the request, so it ends earlier than the database's expiry.
    validUntil = sent + leaseMs
  }
  function renew(): Promise<void> {
    renewing ??= renewOnce().finally(() => {
      renewing = undefined
    })
    return renewing
  }
  let cancel: () => void
  function schedule(): void {
    cancel = after(leaseMs / RENEWALS_PER_LEASE, async () => {
      try {
        await renew()
        failing = false
      } catch (error) {
        if (!failing && !stopped) onError(error)
        failing = true
      }
      if (!stopped) schedule()
    })
  }

  await renew()
  schedule()
  return {
    isValid,
    /** Whether the database has answered for a whole lease, so that every live process has had time to renew. */
    isSettled: (): boolean => isValid() && clock.monotonic() - validSince > leaseMs,
    /** Renews now if the lease has run out, for example after a pause. Error: `unavailable`. */
    async ensureValid(): Promise<void> {
      if (!isValid() && !stopped && !failing) await renew()
      if (!isValid()) throw new VivimError('unavailable', 'The database cannot be reached.')
    },
    /** Distrusts what this process has cached of these accounts, or of all. They close, and reopen on demand. */
    startOver(accounts?: readonly number[]): void {
      if (accounts)
        close(accounts)
          .finally(() => resume(accounts))
          .catch(onError)
      else losses++
    },
    onLoss(listener: typeof close): void {
      close = listener
    },
    async advertise(given: string): Promise<void> {
      address = given
      await renewing
      await renew()
    },
    async leave(): Promise<void> {
      stopped = true
      cancel()
      await renewing?.catch(() => {})
      await leases.leave().catch(onError)
    },
  }
}
