import { randomBytes } from 'node:crypto'
import { addressOn } from '../../../node-core/contract/mail.ts'
import { x25519Of } from '../../../node-core/crypto/x25519.ts'
import { stranger } from '../social/strangers.ts'
import type { TestRelay } from './relay.ts'

/** The contact cards of people who have a mailbox on `relay`, and never read it. */
export const absentPeople = (relay: TestRelay, count: number) =>
  Array.from({ length: count }, () => {
    const address = addressOn(relay.name, randomBytes(5).toString('hex').slice(1))
    relay.accounts.set(address, 'never used')
    return {
      ...stranger({ mail: { key: new Uint8Array(x25519Of(randomBytes(32)).publicKey), addresses: [address] } }).card,
      address,
    }
  })
