/** Receives parcels. A parcel is a signed, padded answer that was uploaded once for several recipients. */
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Contacts } from '../contacts.ts'
import type { Gate } from '../gate.ts'
import type { Identities } from '../identities.ts'
import type { Inbox } from '../inbox.ts'
import type { Cryptography, TransportHost } from '../types.ts'
import { sha256, toCbor, toText } from '../wire/encoding.ts'
import { MAX_ENVELOPE_BYTES, unpad } from '../wire/envelope.ts'
import { answerMessage } from './wire.ts'

interface ParcelDeps {
  identities: Identities
  contacts: Contacts
  gate: Gate
  inbox: Pick<Inbox, 'receiveLocal'>
  verify: Cryptography['verify']
  heardFrom(account: Did, who: Did, mailed: number): Promise<void>
}

export const createParcelReceiver =
  ({ identities, contacts, gate, inbox, verify, heardFrom }: ParcelDeps): TransportHost['receiveParcel'] =>
  async (account, parcel) => {
    if (parcel.length > MAX_ENVELOPE_BYTES) throw new VivimError('too-large')
    if (!(await identities.isHome(account))) throw new VivimError('not-home')
    const { from, time, body } = await verify(account, answerMessage, unpad(parcel))
    const card = await contacts.get(account, from)
    if (!card) throw new VivimError('proof-invalid')
    gate.count(card)
    await gate.checkHost(card)
    const payload = { id: toText(sha256(parcel)), type: answerMessage.type, time, body: toCbor(body) }
    await inbox.receiveLocal(account, from, payload).catch(ignoreErrors('envelope-replayed'))
    await heardFrom(account, from, time)
  }
