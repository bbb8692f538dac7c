import type { Connection, PartialLog } from '../../account/sync/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { HomeStatus } from '../../contract/api/computers.ts'
import type { Did } from '../../contract/ids.ts'
import type { Library } from '../../library/conversations/index.ts'
import type { Scopes } from '../../ports/scopes.ts'
import type { TransportHost } from '../delivery/index.ts'
import type { ComputerMail } from '../mail/index.ts'
import type { Content } from './content.ts'
import type { Journal } from './journal.ts'
import type { Pairs } from './pairs.ts'
import type { Update } from './update.ts'

export type ComputersContext = ContextWith<
  | 'accounts'
  | 'blobs'
  | 'clock'
  | 'config'
  | 'failed'
  | 'instance'
  | 'onCommit'
  | 'problems'
  | 'pubsub'
  | 'records'
  | 'scheduler'
  | 'sharedRows'
  | 'storage'
>
export interface ComputersDeps {
  delivery: Pick<
    TransportHost,
    | 'allowsOwnCard'
    | 'awaitedNodes'
    | 'becomeHome'
    | 'card'
    | 'describeHome'
    | 'holdsHomeRole'
    | 'keepHomeRole'
    | 'otherComputers'
    | 'otherNodes'
    | 'periodKeys'
    | 'revocationNotice'
    | 'revokedNodes'
    | 'takeRevocationNotice'
  >
  mail: ComputerMail
  library: Pick<Library, 'existing'>
  log: PartialLog
  scopes: Pick<Scopes, 'contentOf'>
  connectionTo(account: Did, device: Did): Connection
  /** The nodes that this one dials. */
  followed(account: number): readonly { lastEqual: number | null; trouble: object | null }[]
  /** The number of imported parts and files that are not copied yet. */
  lacking(account: number): Promise<number>
}
export interface ExchangeDeps extends ComputersDeps {
  pairs: Pairs
  preference: Preference
  journal: Journal
  content: Content
  revokedMail: RevokedMail
}

export interface Preference {
  /** Null also if that computer has lost its access. */
  get(account: Did): Promise<HomeStatus['preferred']>
  /** Errors: `not-found`, `conflict`. */
  set(account: Did, device: Did | null): Promise<void>
  /** On the preferred computer, writes its current device and instance into the record. */
  renew(account: Did): Promise<void>
  /** The earliest time at which this computer may take the role back. */
  nextReturn(account: Did): Promise<number>
  noteReturn(account: Did): Promise<void>
}

export interface RevokedMail {
  /** Reads the mailboxes if that is due. Returns false if mail may still wait in one that cannot be reached. */
  collect(account: Did): Promise<boolean>
  take(account: Did, update: Update): Promise<void>
}
