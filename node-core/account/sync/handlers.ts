/** The server side of the sync API. */

import type { SyncResponse, sync } from '../../contract/api/sync.ts'
import { catalogue, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { EventOrigin, Outcome } from '../../log/accept/accept.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'
import { eventIdOf } from '../../log/encoding/cid.ts'
import type { Scopes } from '../../ports/scopes.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { Acknowledged } from './acknowledged.ts'
import type { Clocks } from './clocks.ts'
import type { Connections } from './connections.ts'
import type { Backfiller } from './fill.ts'
import { merkleRoot } from './merkle.ts'
import { type ChainEnd, clockOf, epochOf, readId, readLogSnapshot, readMissingEvents, readParts, resumePosition } from './read.ts'
import type { StalledDevices } from './stalled-devices.ts'

const selectRebuilding = 'SELECT 1 FROM projection WHERE account = ? AND (position IS NOT NULL OR version = 0)'

export interface SyncDeps {
  reader: Reader
  keysOf: KeysOf
  accountOf(did: Did): { id: number; did: Did }
  accept(account: number, events: readonly IncomingEvent[], origin: EventOrigin): Promise<Outcome[]>
  backfiller: Backfiller
  scopes: Scopes
  /** Records which devices are fully synced. */
  acknowledged?: Acknowledged
  stalled?: StalledDevices
  /** This node's release. */
  version?: string
  connections?: Pick<Connections, 'heard'>
  /** Clock skew detection. */
  clocks: Pick<Clocks, 'times' | 'heard'>
}

/** Narrows the return type of `sync.exchange`, which live connections call directly. */
export type SyncHandlers = Omit<Handlers<typeof sync>, 'sync.exchange'> & {
  'sync.exchange'(...call: Parameters<Handlers<typeof sync>['sync.exchange']>): Promise<SyncResponse>
}

export function syncHandlers(parts: SyncDeps): SyncHandlers {
  const { reader, keysOf, accountOf, accept, backfiller, scopes, acknowledged, clocks } = parts
  return {
    async 'sync.exchange'({ cursor, vectorClock, changes, scope, lacks, ...times }, call): Promise<SyncResponse> {
      const { id } = accountOf(call.account)
      if (changes.length > 0 && !call.capabilities.includes('write')) throw new VivimError('forbidden')
      if (call.device) await clocks.heard(id, call.device, times)
      const outcomes = changes.length > 0 ? await accept(id, changes, call.device ?? 'any') : []
      const epoch = await epochOf(reader, id)
      const held = await readLogSnapshot(reader, id)
      const whole = held.heads.every(({ device, seq }) => seq <= (vectorClock[device] ?? 0))
      if (call.device) parts.connections?.heard(id, call.device, { clock: vectorClock, lacks, isWhole: whole })
      // A node sends no `lacks` while it joins, nor does 0.10.0 in its first request. Only nodes send `newest`.
      const mayLack = lacks === undefined ? times.newest !== undefined && (cursor === null || scope !== undefined) : lacks > 0
      if (call.device && whole && !mayLack) await acknowledged?.note(id, call.device)
      const { sealer } = keysOf(id)
      const within = scope && (() => scopes.partsIn(id, scope))
      const page = await readMissingEvents(reader, { id, sealer, within }, held, vectorClock, resumePosition(cursor, epoch, held))
      if (call.device && (cursor === null || whole)) parts.stalled?.sent(call.device, page.events[0]?.envelope)
      return {
        events: page.events,
        newCursor: { epoch, seq: page.position },
        vectorClock: clockOf(held),
        merkleRoot: merkleRoot(held.heads),
        more: page.more,
        lacks: await backfiller.count(id),
        takesLacks: true,
        ...(parts.version && { version: parts.version }),
        rejected: outcomes.flatMap(({ event, code, detail }, change) =>
          code === undefined
            ? []
            : {
                change,
                event: event ? eventIdOf(event.id) : null,
                code,
                retryable: catalogue[code].retryable,
                ...(detail === undefined ? {} : { detail }),
              },
        ),
        ...(await clocks.times(id)),
      }
    },
    async 'sync.parts'({ scope, after }, { account }) {
      return await readParts(reader, accountOf(account).id, await scopes.partsIn(accountOf(account).id, scope), after)
    },
    async 'sync.fill'({ given, wanted, after }, call) {
      const account = accountOf(call.account)
      const gives = given.parts.length + given.blobs.length > 0
      if (gives && !call.capabilities.includes('write')) throw new VivimError('forbidden')
      if (gives) await backfiller.take(account, given)
      const { wanted: lacking, next } = await backfiller.lacking(account, after)
      return { given: await backfiller.read(account, wanted), lacking, next }
    },
    async 'sync.heads'({ device, seq }, call) {
      const { id } = accountOf(call.account)
      const held = await readLogSnapshot(reader, id)
      let heads: ChainEnd[] = held.heads.filter((head) => device === undefined || head.device === device)
      if (device !== undefined && seq !== undefined) {
        const found = await readId(reader, id, held, device, seq)
        heads = found ? [{ device, seq, id: found }] : []
      } else if (seq !== undefined) throw new VivimError('bad-request', 'seq: requires device.')
      return {
        heads: heads.map((head) => ({ device: head.device, seq: head.seq, id: eventIdOf(head.id) })),
        merkleRoot: merkleRoot(held.heads),
        ...((await reader.get(selectRebuilding, [id])) ? { rebuilding: true } : {}),
      }
    },
  }
}
