/** The state of this computer's exchange with each other computer. Losing it only causes changes to be sent again. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { Computer, Periods } from '../delivery/index.ts'
import type { Progress, Wanted } from './update.ts'

type Count = { clock: Progress['events']; lacks: number }

interface PairState {
  /** What the other computer has said that it holds, and what it will hold once the mail has arrived. */
  confirmed: Progress
  sent: Progress
  /** The number and time of the last update to it, and the number of the last one that repeated changes. */
  number: number
  sentAt: number
  repeated: number
  /** What it held when it was last sent everything again because it lacked a part. */
  stuckAt?: string | undefined
  /** Set while changes are unconfirmed. `time` is when they were last sent in full. */
  waiting?: { since: number; time: number; attempts: number } | undefined
  /** The files and imported parts to send it. */
  owed: Wanted
  /** Their bytes since `since`. */
  uploaded: { since: number; bytes: number }
  /** The last summary told it that this computer lacks content, so it gets another summary once all has arrived. */
  saidLacking?: boolean
  /** When it must get a summary, even without other news. */
  replyAt?: number | undefined

  /** From its latest summary. */
  heard?:
    | {
        number: number
        time: number
        addresses: string[]
        isStopping: boolean
        version?: string | undefined
        count?: Count | undefined
      }
    | undefined
  /** Its public period keys, from its latest update. The log has them too, but they can be read from an update sooner. */
  periods?: { number: number; keys: Periods } | undefined
  /** What this computer should hold according to its updates, and how far its shared rows are applied here. */
  announced: Progress
  rows: number
  /** Names what this computer last asked it for. */
  asked?: string | undefined
}

export interface Pair {
  readonly account: Did
  readonly computer: Computer
  readonly state: PairState
  /** Since this node started. `question` is an update that asked for a reply, or is `due` to. */
  readonly run: {
    /** It seems to be running, so it is told when this node stops. */
    isListening?: boolean
    /** The preferred home has told it that it is running. */
    isToldOfStart?: boolean
    wasConnected?: boolean
    onlineAt?: number | undefined
    question?: 'due' | { number: number; time: number } | undefined
  }
}
export interface Pairs {
  get(account: Did, computer: Computer): Promise<Pair>
  /** Runs `work` alone, and stores the state if it has changed, also after a failure. */
  change<T>(pair: Pair, work: () => Promise<T>): Promise<T>
  forget(account: Did): void
}

export function createPairs(context: ContextWith<'clock' | 'storage'>, onNew: (account: Did) => Promise<void>): Pairs {
  const { clock } = context
  const stored = createCache<PairState>(context, {
    name: 'computers.pair',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 100, bytes: Infinity }),
  })
  const loaded = new Map<string, Pair>()
  const exclusive = createLocks()
  /** A restored store has a new device, and must not use the state in its backup. */
  const keyOf = (account: Did, { device }: Computer): string => `${account} ${context.accountOf(account).device} ${device}`

  async function create(account: Did, computer: Computer): Promise<PairState> {
    await onNew(account)
    // After this node has changed its device key, the new grant must be in the first update, not behind the whole log.
    const former = [...loaded.values()].findLast((pair) => pair.account === account && pair.computer.device === computer.device)
    const listed = { events: former?.state.confirmed.events ?? computer.events, rows: 0 }
    const state: PairState = {
      confirmed: listed,
      sent: listed,
      number: 0,
      sentAt: clock.now(),
      repeated: 0,
      owed: { parts: [], files: [] },
      uploaded: { since: clock.now(), bytes: 0 },
      announced: { events: {}, rows: 0 },
      rows: 0,
    }
    await stored.put(account, keyOf(account, computer), state)
    return state
  }
  async function load(account: Did, computer: Computer): Promise<Pair> {
    const key = keyOf(account, computer)
    const pair = { account, computer, state: (await stored.get(account, key)) ?? (await create(account, computer)), run: {} }
    loaded.set(key, pair)
    return pair
  }

  return {
    async get(account, computer) {
      const key = keyOf(account, computer)
      return loaded.get(key) ?? (await exclusive(key, async () => loaded.get(key) ?? (await load(account, computer))))
    },
    change: ({ account, computer, state }, work) =>
      exclusive(keyOf(account, computer), async () => {
        const before = JSON.stringify(state)
        try {
          return await work()
        } finally {
          if (JSON.stringify(state) !== before) await stored.put(account, keyOf(account, computer), state)
        }
      }),
    forget(account) {
      for (const [key, pair] of loaded) if (pair.account === account) loaded.delete(key)
    },
  }
}
