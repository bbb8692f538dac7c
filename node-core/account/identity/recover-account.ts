/** Recovers an account's keys from its recovery phrase. */
import { createSecretKey } from 'node:crypto'
import type { OpenAccount } from '../../base/accounts.ts'
import { VivimError } from '../../contract/errors.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { deriveSeed, parsePhrase, seedOf } from '../../crypto/phrase.ts'
import { AesSealer } from '../../crypto/seal.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { rootsOf } from '../../log/authority.ts'
import { reviewEvents } from '../../log/beyond-cut.ts'
import { authorityFrom, readAuthorityEvents } from '../../log/stored-authority.ts'
import { type AccountDeps, dataKeysOf, findAccount, scrubFormerDeviceEntries, startAccount } from './accounts.ts'
import { encodeBundle, type KeyBundle, keychainEntryName } from './bundle.ts'
import { recoverDataKeys } from './data-keys.ts'
import { rememberDeviceQuery } from './former-devices.ts'
import { countRevoked, decideOwnChanges, keepAgreedChanges } from './keep-changes.ts'
import { commitmentTo, currentRootKey, phraseKeys } from './roots.ts'

/** A new computer often has the lost one's name, and the user must tell them apart to revoke the right one. */
function unusedName(wanted: string, taken: readonly string[]): string {
  let name = wanted
  for (let number = 2; taken.includes(name); number++) name = `${wanted.slice(0, 190).toWellFormed()} (${number})`
  return name
}

/**
 * Recovers the data keys after the keychain entry is lost, and replaces this node's device with a new one. If the old device
 * was revoked, `vouch` decides whether to keep its later changes. They are kept by default, since the phrase proves
 * ownership. `keepUnsynced` decides the same for a revocation that this store has not received yet.
 * Errors: `phrase-invalid`, `phrase-mismatch`, `seal-broken`.
 */
export async function recoverAccount(
  parts: AccountDeps,
  text: string,
  vouch: (changes: number) => Promise<boolean> = async () => true,
  keepUnsynced = true,
): Promise<OpenAccount> {
  const { reader, writer, keychain, random } = parts
  const seed = seedOf(parsePhrase(text))
  const did = didOf(privateKeyOf(deriveSeed(seed, 'root')))
  const row = await findAccount(reader, did)
  if (!row) throw new VivimError('phrase-mismatch', 'The recovery phrase matches no account in this data directory.')
  const phrase = phraseKeys(text, did)
  const kek = random(32)
  const recovery = x25519Of(deriveSeed(seed, 'recovery'))
  const { keys, rewrap } = await recoverDataKeys(
    { account: row.id, did, kek: createSecretKey(kek) },
    await dataKeysOf(reader, row.id),
    recovery.privateKey,
    random,
  )
  const sealer = AesSealer.from(keys.store, random)
  const authorityEvents = await readAuthorityEvents(reader, row.id, sealer)
  const authority = authorityFrom(did, authorityEvents)
  const bundle: KeyBundle = {
    v: 1,
    kek,
    // Use the current root, since the original may have been rotated.
    root: currentRootKey(phrase, rootsOf(authority)).seed,
    device: random(32),
    encryption: random(32),
    successor: commitmentTo(phrase.successor(0)),
  }
  const revoked = await countRevoked(reader, row, sealer)
  const vouches = revoked > 0 && (await vouch(revoked))
  const device = didOf(privateKeyOf(bundle.device))
  await keychain.set(keychainEntryName(device), encodeBundle(bundle))
  const name = unusedName(
    parts.device.name,
    [...authority.grants.values()].map((grant) => grant.name),
  )
  const account = await startAccount({ ...parts, device: { ...parts.device, name } }, { ...row, device }, bundle, keys)
  const signer = { did: device, key: account.deviceKey }
  await decideOwnChanges(parts, row, sealer, signer, vouches)
  if (!keepUnsynced && revoked === 0)
    await writer.append(row.id, await reviewEvents(reader, row.id, row.device, 'discard'), signer)
  await keepAgreedChanges(parts, account, sealer)
  // Switch devices last, so that an interrupted recovery asks about the same device again.
  await writer.write([
    ...rewrap,
    ...(keepUnsynced ? [rememberDeviceQuery(row.id, row.device)] : []),
    { sql: 'UPDATE account SET device = ?, phrase_confirmed = 1 WHERE id = ?', parameters: [device, row.id] },
  ])
  await scrubFormerDeviceEntries(parts, account)
  return account
}
