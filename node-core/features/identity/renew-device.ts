/**
 * A new key for this node's device, in place of one under which nothing is taken any more, or which may let nobody in though the
 * root's key is here (PROTOCOL.md, Events): a device that the root grants, or one that another node of the account let in.
 *
 * Invariant: the keychain holds the new keys, and the log their grant, before the store names them; what is cut off before
 * that leaves the old device.
 */
import { decode } from '@ipld/dag-cbor'
import { VivimError } from '../../contract/errors.ts'
import type { Grant } from '../../contract/events.ts'
import { capabilities, grantSchema } from '../../contract/events.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { atOnce, signGrant } from '../../crypto/grants.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import type { Incoming } from '../../log/accept-check.ts'
import { rootsOf } from '../../log/authority.ts'
import { endOfChain } from '../../log/forks.ts'
import { authorityFrom, saidOf } from '../../log/stored-authority.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { AccountDeps } from './accounts.ts'
import { decodeBundle, encodeBundle, entryOf, type KeyBundle } from './bundle.ts'
import { beginning } from './first-event.ts'
import type { FreshKeys } from './join-account.ts'
import type { OpenAccount } from './keyring.ts'
import { sayAgain } from './re-sign.ts'

export interface RenewDeps extends Pick<AccountDeps, 'reader' | 'writer' | 'keychain' | 'clock' | 'random'> {
  /** What else the keychain keeps under the device's name, by the words before it: it goes to the new one as well. */
  alongside: readonly string[]
}
/** How another node of the account let this one in anew. */
export interface LetIn {
  seeds: FreshKeys['seeds']
  /** DAG-CBOR. */
  grant: Uint8Array
  /** Whether the person says that what was written here after the old device was revoked is theirs: it is said again. */
  vouches: boolean
}
export interface RenewedDevice {
  account: OpenAccount
  /** Its first event: another node that holds the account lets it in by this. */
  first: Incoming
}

/**
 * Opens the account as the new device; undefined where this node has not got the root's key, which it may be kept cold, or was
 * never given. `ends`: the old one is revoked behind all that it wrote; not where its key is in use elsewhere, as nobody knows what
 * was written there. Errors: the keychain's, the store's.
 */
export async function renewDevice(
  parts: RenewDeps,
  account: OpenAccount,
  sealer: Sealer,
  { ends }: { ends: boolean },
): Promise<RenewedDevice | undefined> {
  const { reader, keychain, clock, random } = parts
  const stored = await keychain.get(entryOf(account.device))
  const bundle = stored && decodeBundle(stored)
  if (!bundle?.root) return undefined
  const authority = authorityFrom(account.did, await saidOf(reader, account.id, sealer))
  const root = privateKeyOf(bundle.root)
  const before = authority.grants.get(account.device)
  // the root was replaced: what this one signs counts nowhere
  if (!before || rootsOf(authority).at(-1)?.did !== didOf(root)) return undefined
  const fresh = { ...bundle, device: random(32), encryption: random(32) }
  const { sig: _sig, ...said } = before
  const encryption = x25519Of(fresh.encryption).publicKey
  const device = didOf(privateKeyOf(fresh.device))
  // whoever holds the root's key may do everything
  const may = { capabilities: [...capabilities], issuer: didOf(root) }
  const grant = signGrant({ ...said, ...atOnce(clock.now()), device, encryption, ...may }, root)
  const renewed = await become(parts, account, sealer, { fresh, grant, vouches: false })
  if (ends) {
    // what the old one was writing is there behind this
    await parts.writer.write([])
    const revocation = { device: account.device, ...(await endOfChain(reader, account.id, account.device)) }
    await parts.writer.append(account.id, [{ type: 'device.revoked', parts: [revocation] }], { did: didOf(root), key: root })
  }
  return renewed
}

/**
 * The same by a grant that another node of the account gave, and said: its word is here. Errors: those of an event that is
 * taken in, `keys-missing`, the keychain's, the store's.
 */
export async function renewByGrant(
  parts: RenewDeps,
  account: OpenAccount,
  sealer: Sealer,
  { seeds, grant, vouches }: LetIn,
): Promise<RenewedDevice> {
  const stored = await parts.keychain.get(entryOf(account.device))
  if (!stored) throw new VivimError('keys-missing')
  const fresh = { ...decodeBundle(stored), ...seeds }
  return await become(parts, account, sealer, { fresh, grant: grantSchema.parse(decode(grant)), vouches })
}

async function become(
  parts: RenewDeps,
  account: OpenAccount,
  sealer: Sealer,
  { fresh, grant, vouches }: { fresh: KeyBundle; grant: Grant; vouches: boolean },
): Promise<RenewedDevice> {
  const { writer, keychain, random } = parts
  const deviceKey = privateKeyOf(fresh.device)
  const device = didOf(deviceKey)
  await keychain.set(entryOf(device), encodeBundle(fresh))
  for (const name of parts.alongside) {
    const kept = await keychain.get(`${name}:${account.device}`)
    if (kept) await keychain.set(`${name}:${device}`, kept)
  }
  const first = beginning(grant, deviceKey, random)
  const [outcome] = await writer.accept(account.id, [first], 'any')
  if (outcome?.code) throw new VivimError(outcome.code, outcome.detail)
  await sayAgain(parts, account, sealer, { did: device, key: deviceKey }, vouches)
  await writer.write([{ sql: 'UPDATE account SET device = ? WHERE id = ?', parameters: [device, account.id] }])
  const opened: OpenAccount = { ...account, device, deviceKey }
  await writer.open(opened)
  return { account: opened, first }
}
