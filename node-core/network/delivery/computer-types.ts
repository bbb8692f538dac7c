/** Delivery's interfaces for the account's computers and their keys. */

import type { RecordBatch } from '../../base/records/index.ts'
import type { Grant } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import type { X25519KeyPair } from '../../crypto/x25519.ts'
import type { Authority } from '../../log/authority.ts'
import type { PeriodSecret, Periods } from './wire/periods.ts'

/** A device that runs a node, and may act for the account. */
export interface OwnNode {
  readonly device: Did
  readonly name: string
  /** The X25519 key in its grant. */
  readonly key: Uint8Array
}
/** A node with its entry in `computerRecords`. */
export interface Computer extends OwnNode {
  readonly instance?: Did | undefined
  readonly events: Record<string, number>
}

export interface OwnComputers {
  /** None if this node may not act for the account itself. */
  otherNodes(account: Did): Promise<readonly OwnNode[]>
  /** Those of them with which this node exchanges mail. */
  otherComputers(account: Did): Promise<readonly Computer[]>
  /** The computers that were revoked on this one, and whose waiting mail it has yet to read. */
  awaitedNodes(account: Did): Promise<readonly Did[]>
  /** Whether this node may act for the account, and its log allows the device that signed this card of the account. */
  allowsOwnCard(account: Did, card: { grants: readonly Grant[]; authority: Authority }): Promise<boolean>
  /** Whether this node has other or awaited nodes. */
  expectsOwnMail(account: Did): Promise<boolean>
}

export interface RevocationNotices {
  revokedNodes(account: Did): Promise<readonly OwnNode[]>
  /** Undefined unless the contact card has that device's revocation. */
  revocationNotice(account: Did, device: Did): Promise<Uint8Array | undefined>
  /** False unless `bytes` prove that this node's device was revoked. */
  takeRevocationNotice(account: Did, bytes: Uint8Array): Promise<boolean>
  hasRevocationNotice(account: Did): Promise<boolean>
}

export interface PeriodKeys {
  /** This computer's public keys. It first makes those that are missing, if the disk has room. Safe inside `records.update`. */
  own(account: Did): Promise<Periods | undefined>
  /** Writes `own` to the log, unless it is there. */
  announce(batch: RecordBatch, account: Did): Promise<void>
  announcedBy(account: Did, device: Did): Promise<Periods | undefined>
  /** Every key that this computer can decrypt with. */
  held(account: Did): Promise<readonly X25519KeyPair[]>
  /**
   * The private halves of `own`, to send in a mail that is encrypted to a key of `period`. Keys of earlier periods are left out.
   * Otherwise one stolen key would open a chain of ever older mail.
   */
  secretsFrom(account: Did, period: number): Promise<PeriodSecret[]>
  /** Stores another computer's private halves, so that this one can read the waiting mail as the next home node. */
  keep(account: Did, secrets: readonly PeriodSecret[]): Promise<void>
}
