/** Someone who has recorded all mail, and tries stolen keys on it. Reads the formats of docs/reference/wire-formats.md itself. */
import { join } from 'node:path'
import { inflateRawSync } from 'node:zlib'
import { decode } from '@ipld/dag-cbor'
import Database from 'better-sqlite3'
import { grantKeysOf } from '../../../node-core/account/identity/accounts.ts'
import { systemRandom } from '../../../node-core/adapters/clock.ts'
import { createDeviceSealer } from '../../../node-core/crypto/device-seal.ts'
import { hpkeOpen } from '../../../node-core/crypto/hpke.ts'
import { type X25519KeyPair, x25519Of } from '../../../node-core/crypto/x25519.ts'
import { identityCollections } from '../../../node-core/network/delivery/identities.ts'
import { cipherTextIn, unpackItems } from '../../../node-core/network/mail/format.ts'
import { readSetup } from '../../../node-core/network/mail/state.ts'
import type { Machine } from './machine.ts'
import { mailCipher } from './mail-relays.ts'
import { nodeOf } from './own-computers.ts'

interface Mail {
  bytes: Buffer
  arrived: number
  sender: string
}
/** An envelope or an update. */
export interface Recorded {
  kind: 'envelope' | 'update'
  /** The name of the machine that sent it, and the DID of the account or device that it was for. */
  sender: string
  to: string
  time: number
  /** Without it, `bytes` have no encryption below the mail's. */
  place?: string
  bytes: Uint8Array
}
interface Update {
  events?: unknown[]
  secrets?: { privateKey: Uint8Array }[]
  rows?: unknown[]
  parts?: unknown[]
  pieces?: unknown[]
  signal?: unknown
}
export interface Opened extends Recorded {
  /** False for an update with only a summary and a card. */
  hasContent: boolean
}

const hintOf = (bytes: Uint8Array): string => Buffer.from(bytes.subarray(0, 8)).toString('hex')
const sealer = createDeviceSealer('period-key', systemRandom)

/** The period keys in the rows of a store or a backup, as someone finds them who also has the machine's keychain. */
function periodKeysIn(rows: readonly { sealed: Uint8Array }[], machine: Machine): Uint8Array[] {
  const { deviceKey } = nodeOf(machine).context.accountOf(machine.did)
  const plain = rows.flatMap(({ sealed }) => sealer.open(deviceKey, `period_key/${machine.did}`, sealed) ?? [])
  return plain.map((bytes) => decode<{ privateKey: Uint8Array }>(bytes).privateKey)
}
const SELECT = 'SELECT sealed FROM period_key'
export const keysOnDisk = async (machine: Machine): Promise<Uint8Array[]> =>
  periodKeysIn(await nodeOf(machine).context.reader.all(SELECT), machine)
export function keysInBackup(directory: string, machine: Machine): Uint8Array[] {
  const backup = new Database(join(directory, 'store.db'))
  const rows = backup.prepare<[], { sealed: Uint8Array }>(SELECT).all()
  backup.close()
  return periodKeysIn(rows, machine)
}

export function createThief(mails: readonly Mail[]) {
  /** The lasting keys of every account and computer, which is more than any one disk or backup holds. */
  const lasting = { mail: new Map<string, X25519KeyPair>(), envelopes: new Map<string, Uint8Array>() }
  const recorded: Recorded[] = []
  const slices = new Map<string, Uint8Array[]>()
  let read = 0

  function record(kind: string, bytes: Uint8Array, { sender, arrived: time }: Mail): void {
    if (kind === 'envelope') {
      const { actor, to, object } = JSON.parse(Buffer.from(bytes).toString())
      const sealed = Buffer.from(object.content.slice('encrypted:'.length), 'base64url')
      recorded.push({ kind, sender, time, to: to[0], place: `${actor} ${to[0]}`, bytes: sealed })
    }
    // A revocation notice is too short to be a fragment, or starts with no signature.
    const fragment = kind === 'computer' ? attemptDecode(bytes.subarray(64)) : undefined
    if (!fragment?.number) return
    const { account, from, to, number, index, count, sealed } = fragment
    const parts = Object.assign(slices.get(`${from} ${to} ${number}`) ?? [], { [index]: fragment.bytes })
    slices.set(`${from} ${to} ${number}`, parts)
    if (parts.filter(Boolean).length < count) return
    const place = sealed && { place: `${account} ${from} ${to}` }
    recorded.push({ kind: 'update', sender, time, to, bytes: Buffer.concat(parts), ...place })
  }

  async function readMail(): Promise<void> {
    for (const mail of mails.slice(read)) {
      const packed = await mailCipher.decrypt(cipherTextIn(mail.bytes) ?? mail.bytes, [...lasting.mail.values()])
      if (!packed) throw new Error(`The thief lacks the key of a mail from ${mail.sender}.`)
      for (const { kind, bytes } of await unpackItems(packed)) record(kind, bytes, mail)
    }
    read = mails.length
  }

  return {
    recorded,
    /** Takes a running machine's lasting keys: those in its log, and that of its grant. */
    async takeLastingKeys(machine: Machine): Promise<void> {
      const { context } = nodeOf(machine)
      const records = context.records(machine.did)
      const grant = await grantKeysOf({ keychain: machine.keychain }, context.accountOf(machine.did).device)
      for (const pair of [grant, ...(await readSetup(records)).keys]) lasting.mail.set(hintOf(pair.publicKey), pair)
      for (const { value } of await records.all(identityCollections[1] as never))
        lasting.envelopes.set(hintOf((value as X25519KeyPair).publicKey), (value as X25519KeyPair).privateKey)
    },
    /** Tries the lasting keys, `periodKeys`, and every key in the mail that those open. */
    async open(periodKeys: readonly Uint8Array[]): Promise<Opened[]> {
      await readMail()
      const keys = new Map(lasting.envelopes)
      const add = (key: Uint8Array): void => void keys.set(hintOf(x25519Of(key).publicKey), key)
      periodKeys.forEach(add)
      const opened = new Map<Recorded, Opened>()
      for (let before = -1; before !== keys.size;) {
        before = keys.size
        for (const one of recorded.filter((each) => !opened.has(each))) {
          const key = keys.get(hintOf(one.bytes))
          const plain = one.place ? key && (await hpkeOpen(one.kind, one.place, one.bytes.subarray(8), key)) : one.bytes
          if (!plain) continue
          const update = one.kind === 'update' ? decode<Update>(inflateRawSync(plain)) : undefined
          for (const { privateKey } of update?.secrets ?? []) add(privateKey)
          opened.set(one, { ...one, hasContent: !update || hasContent(update) })
        }
      }
      return [...opened.values()]
    },
  }
}

function attemptDecode(bytes: Uint8Array) {
  try {
    return decode<
      Record<'account' | 'from' | 'to', string> &
        Record<'number' | 'index' | 'count', number> & { sealed?: boolean; bytes: Uint8Array }
    >(bytes)
  } catch {
    return undefined
  }
}

const hasContent = ({ events, secrets, rows, parts, pieces, signal }: Update): boolean =>
  signal !== undefined || [events, secrets, rows, parts, pieces].some((list) => list?.length)
