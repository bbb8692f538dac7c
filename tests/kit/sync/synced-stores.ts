/** Stores of one account that sync with each other, in this process or over a transport that the test supplies. */

import { decode, encode } from '@ipld/dag-cbor'
import { repeatRevocations } from '../../../node-core/account/devices/repeat-revocations.ts'
import { rootKeyOf } from '../../../node-core/account/identity/accounts.ts'
import type { Acknowledged } from '../../../node-core/account/sync/acknowledged.ts'
import { type Clocks, createClocks } from '../../../node-core/account/sync/clocks.ts'
import { type Backfiller, createBackfiller } from '../../../node-core/account/sync/fill.ts'
import type { FillPeerDeps } from '../../../node-core/account/sync/fill-peer.ts'
import { syncHandlers } from '../../../node-core/account/sync/handlers.ts'
import { merkleRoot } from '../../../node-core/account/sync/merkle.ts'
import type { OutboundDeps } from '../../../node-core/account/sync/outbound.ts'
import { syncPeer } from '../../../node-core/account/sync/peer.ts'
import { readLogSnapshot } from '../../../node-core/account/sync/read.ts'
import { sync } from '../../../node-core/contract/api/sync.ts'
import { toProblem } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { capabilities } from '../../../node-core/contract/method.ts'
import { createDispatch } from '../../../node-core/dispatch/dispatch.ts'
import { awaitedFiles } from '../../../node-core/library/conversations/files/awaited-files.ts'
import { createScopes } from '../../../node-core/library/conversations/scopes.ts'
import type { PeerTransport } from '../../../node-core/ports/peer-transport.ts'
import type { TestStore } from '../store/store.ts'

export const handlersOf = (store: TestStore, acknowledged?: Acknowledged, scopes = scopesOf(store)) =>
  syncHandlers({
    reader: store.reader,
    keysOf: store.keyring.keysOf,
    accountOf: store.accountOf,
    accept: (...call) => store.writer.accept(...call),
    backfiller: backfillerOf(store),
    scopes,
    clocks: clocksOf(store),
    ...(acknowledged ? { acknowledged } : {}),
  })

const clocks = new WeakMap<TestStore['writer'], Clocks>()
/** A store's record of other nodes' clocks. */
export function clocksOf(store: TestStore): Clocks {
  const { reader, clock, writer, account, keyring } = store
  const known = clocks.get(writer)
  if (known) return known
  const made = createClocks({
    reader,
    clock,
    async redate(id, latest) {
      const count = await writer.redate(id, latest)
      if (count > 0) await store.rebuild()
      return count
    },
    async onAhead(_, now) {
      const root = await rootKeyOf(store, account)
      const append: typeof writer.append = (...call) => writer.append(...call)
      if (root) await repeatRevocations({ reader, keysOf: keyring.keysOf, append }, account, root, now)
    },
  })
  clocks.set(writer, made)
  return made
}

/** Resolves scopes for a store's conversations. */
export const scopesOf = ({ reader, keyring }: TestStore) => createScopes({ reader, keysOf: keyring.keysOf })

const fillers = new WeakMap<TestStore['writer'], Backfiller>()
/** Fetches and serves a store's missing parts and files. */
export function backfillerOf(store: TestStore): Backfiller {
  const { reader, keyring, blobs, random, writer } = store
  const known = fillers.get(writer)
  const files = awaitedFiles({ reader, keysOf: keyring.keysOf, writer })
  const backfiller = known ?? createBackfiller({ reader, keysOf: keyring.keysOf, blobs, files, random, writer })
  fillers.set(writer, backfiller)
  return backfiller
}
/** The dependencies for exchanging missing parts and files with a peer. */
export const fillOf = (store: TestStore, transport: PeerTransport): FillPeerDeps => ({
  account: { id: store.account.id, did: store.account.did },
  backfiller: backfillerOf(store),
  peer: syncPeer(transport),
})

/** A transport to a store's sync methods, without sockets. */
export function transportOf(
  store: TestStore,
  granted: readonly (typeof capabilities)[number][] = capabilities,
  device?: Did,
): PeerTransport {
  const dispatch = createDispatch(sync, handlersOf(store), { checkOutputs: true })
  const caller = {
    kind: 'session' as const,
    account: store.account.did,
    session: 'a'.repeat(26) as never,
    capabilities: granted,
    ...(device ? { device } : {}),
  }
  return {
    async ask(path, body, signal) {
      try {
        const input = body ? decode(body) : Object.fromEntries(new URL(path, 'http://node').searchParams)
        if (input && typeof input === 'object' && 'seq' in input) Object.assign(input, { seq: Number(input.seq) })
        const name = !body
          ? 'sync.heads'
          : path.endsWith('/fill')
            ? 'sync.fill'
            : path.endsWith('/parts')
              ? 'sync.parts'
              : 'sync.exchange'
        const answer = await dispatch.call(name, input, caller, { signal })
        return { status: 200, body: body ? encode(answer) : Buffer.from(JSON.stringify(answer, bytesAsText)) }
      } catch (error) {
        const problem = toProblem(error)
        return { status: problem.status, body: Buffer.from(JSON.stringify(problem)) }
      }
    },
  }
}
const bytesAsText = (_: string, value: unknown) =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64url') : value

/** The dependencies for syncing a store with a peer. */
export const outboundOf = (store: TestStore, transport: PeerTransport): OutboundDeps => ({
  reader: store.reader,
  account: { id: store.account.id, sealer: store.keys.sealer },
  accept: (...call) => store.writer.accept(...call),
  peer: syncPeer(transport),
  clocks: {
    times: () => clocksOf(store).times(store.account.id),
    heard: (theirs) => clocksOf(store).heard(store.account.id, 'the other', theirs),
  },
})

export const rootOf = async (store: TestStore): Promise<string> =>
  Buffer.from(merkleRoot((await readLogSnapshot(store.reader, store.account.id)).heads)).toString('hex')
