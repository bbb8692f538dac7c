/**
 * Authorization requests, from their arrival to the use of their code. They are kept in memory, so a restart cancels them.
 * Invariants: a request waits only while an account has asked for one. The owner reaches it only by its number, and so never sees
 * a stranger's. Nothing that a stranger sends ends the ten minutes.
 */
import type { IssuedTokens } from '../../account/tokens/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { ConnectorRequest } from '../../contract/api/connectors.ts'
import type { Access } from '../../contract/api/tokens.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { isSameSecret } from '../../util/bytes.ts'

const OPEN_MS = 10 * MINUTE
/** On a phone, the user must first switch back to the page that delivers the code. */
const ANSWER_MS = 5 * MINUTE
export const MAX_WAITING = 2000

/** An app's authorization request. Its code is bound to all of it. */
export interface Authorization extends ConnectorRequest {
  readonly client: string
  readonly redirect: string
  readonly challenge: string
  readonly resource: string
  readonly state: string | undefined
}
interface Approval {
  readonly account: Did
  readonly access: Omit<Access, 'name'>
  /** The paired device that approved it, unless that has admin rights. */
  readonly device: Did | undefined
}
interface Waiting {
  readonly authorization: Authorization
  readonly number: string
  /** The sender's network address. */
  readonly sender: string
  /** The owner is looking at it. */
  isFound?: boolean
}
export interface Answered {
  readonly authorization: Authorization
  readonly expires: number
  /** Absent if the request was refused. */
  readonly approval?: Approval & { readonly code: string }
  /** Set when the code is used. */
  issued?: Promise<IssuedTokens>
}
export type Requests = ReturnType<typeof createRequests>

/** A request's `key` is known only to the browser that shows its page. */
export function createRequests({ clock, random }: ContextWith<'clock' | 'random'>) {
  const deadlines = new Map<Did, number>()
  /** The oldest first. */
  const waiting = new Map<string, Waiting>()
  const answered = new Map<string, Answered>()

  function expire(): void {
    // Setting the clock back must not lengthen either time.
    const isOver = (deadline: number, length: number): boolean => clock.now() >= deadline || clock.now() < deadline - 2 * length
    for (const [account, deadline] of deadlines) if (isOver(deadline, OPEN_MS)) deadlines.delete(account)
    for (const [key, { expires }] of answered) if (isOver(expires, ANSWER_MS)) answered.delete(key)
    if (deadlines.size === 0) waiting.clear()
  }
  function isOpen(): boolean {
    expire()
    return deadlines.size > 0
  }

  /** Drops the oldest request of the sender who has the most, so that a flood displaces only itself. */
  function makeRoom(): void {
    const bySender = Map.groupBy(waiting, ([, { sender }]) => sender)
    const largest = [...bySender.values()].reduce((most, one) => (one.length > most.length ? one : most))
    const [key] = largest.find(([, { isFound }]) => !isFound) ?? largest[0] ?? []
    if (key) waiting.delete(key)
  }
  const withNumber = (number: string): [string, Waiting] | undefined => waiting.entries().find(([, one]) => one.number === number)
  function newNumber(): string {
    const number = String(Buffer.from(random(6)).readUIntBE(0, 6) % 1e8).padStart(8, '0')
    return withNumber(number) ? newNumber() : number
  }
  function locate(account: Did, number: string): [string, Waiting] {
    expire()
    if (!deadlines.has(account)) throw new VivimError('not-found', 'The ten minutes are over. Start again.')
    const found = withNumber(number.replace(' ', ''))
    if (!found) throw new VivimError('not-found', 'No waiting request has this number.')
    return found
  }
  function settle([key, { authorization }]: [string, Waiting], approval?: Answered['approval']): void {
    waiting.delete(key)
    answered.set(key, { authorization, expires: clock.now() + ANSWER_MS, ...(approval && { approval }) })
  }

  return {
    isOpen,
    open(account: Did): void {
      expire()
      deadlines.set(account, clock.now() + OPEN_MS)
    },
    openUntil: (account: Did): number | undefined => (isOpen() ? deadlines.get(account) : undefined),
    /** Also voids the account's approvals. */
    close(account: Did): void {
      deadlines.delete(account)
      for (const [key, { approval }] of answered) if (approval?.account === account) answered.delete(key)
    },

    get(key: string): Waiting | Answered | undefined {
      expire()
      return waiting.get(key) ?? answered.get(key)
    },
    /** Does nothing unless an account has asked for a request. */
    add(key: string, authorization: Authorization, sender: string): void {
      if (!isOpen() || waiting.has(key) || answered.has(key)) return
      if (waiting.size >= MAX_WAITING) makeRoom()
      waiting.set(key, { authorization, sender, number: newNumber() })
    },

    /** Error, also of `approve` and `refuse`: `not-found`. */
    find(account: Did, number: string): ConnectorRequest {
      const [, found] = locate(account, number)
      found.isFound = true
      const { name, host, local } = found.authorization
      return { name, host, local }
    },
    approve(number: string, approval: Approval): void {
      settle(locate(approval.account, number), { ...approval, code: toBase32(random(32)) })
      deadlines.delete(approval.account)
    },
    refuse: (account: Did, number: string): void => settle(locate(account, number)),

    withCode(code: string): Answered | undefined {
      expire()
      return answered.values().find(({ approval }) => approval && isSameSecret(approval.code, code))
    },
  }
}
