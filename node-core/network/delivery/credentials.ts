/** Collects from the log what others need in order to trust this node's device key. */

import { eventProof, grantChain, listDevices, rootsProof } from '../../account/devices/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { revocationSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { type Authority, isEventValid } from '../../log/authority.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'
import { type CardFields, cardLimits } from './wire/card.ts'
import { sha256, toText } from './wire/encoding.ts'

interface Credentials {
  readonly version: string
  readonly authority: Authority
  readonly devices: ReturnType<typeof listDevices>['devices']
  /** A hash of the events that ended a device's access. A device cannot predict the one that its own revocation gives. */
  readonly epoch: string
  /** Absent if this node's device may not share. */
  readonly chain: Pick<CardFields, 'device' | 'grants' | 'roots' | 'revocations'> | undefined
}

const endsAccess: readonly string[] = ['device.revoked', 'device.forked', 'account.succeeded']

export function createCredentials(
  context: ContextWith<'accountOf' | 'keysOf' | 'reader' | 'records'>,
): (account: Did) => Promise<Credentials> {
  const { reader, keysOf } = context
  const cache = new Map<Did, Credentials>()
  return async (did) => {
    const account = context.accountOf(did)
    const { id, device } = account
    const sql = `SELECT (SELECT max(position) FROM authority WHERE account = ?) AS position,
      (SELECT count(*) FROM damage WHERE account = ? AND pauses = 1) AS damaged`
    const newest = await context
      .records(did)
      .cached([], 'authority', () => reader.get<{ position: number; damaged: number }>(sql, [id, id]))
    const version = `${newest?.position} ${newest?.damaged} ${device}`
    const cached = cache.get(did)
    if (cached?.version === version) return cached

    const events = await readAuthorityEvents(reader, id, keysOf(id).sealer)
    const listing = listDevices(did, events)
    const { devices, authority } = listing
    const endings = events.filter(
      (event) => endsAccess.includes(event.envelope.type) && isEventValid(authority, { ...event.envelope, id: event.id }),
    )
    const mayShare = (one: string | undefined): boolean => devices.get(one as Did)?.grant.capabilities.includes('share') === true
    const revocations = endings
      .filter(
        ({ envelope, value }) => envelope.type === 'device.revoked' && mayShare(revocationSchema.safeParse(value).data?.device),
      )
      .slice(-cardLimits.revocations)
    const { grants, revoked } = grantChain(listing, device)
    const chain =
      mayShare(device) && !revoked
        ? {
            device,
            grants,
            roots: await rootsProof(context, account, listing),
            revocations: await Promise.all(revocations.map(({ position }) => eventProof(context, id, position))),
          }
        : undefined
    const epoch = toText(sha256(Buffer.concat(endings.map((event) => event.id).sort(Buffer.compare))))
    const credentials = { version, authority, devices, epoch, chain }
    cache.set(did, credentials)
    return credentials
  }
}
