/**
 * Each home server keeps a report about itself in the account's records.
 * Invariant: a report counts only with its server's signature. Any device can write a record, and this one says whom to trust.
 */
import { z } from 'zod'
import { grantChain, listDevices } from '../../account/devices/index.ts'
import type { Device } from '../../account/devices/listing.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { did, time } from '../../contract/api/fields.ts'
import { listedProblem } from '../../contract/api/problems.ts'
import { householdMember, serverFolder, serverWebAddress } from '../../contract/api/servers.ts'
import { attempt } from '../../contract/attempt.ts'
import { serverAddress } from '../../contract/home-server.ts'
import type { Did } from '../../contract/ids.ts'
import { canHaveFullAccess } from '../../contract/pairing.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'

const reportSchema = z.object({
  instance: did,
  address: serverAddress,
  /** The root certificate of its own authority, in base64. */
  authority: z.base64().optional(),
  version: z.string(),
  lastBackup: time.nullable(),
  problems: z.array(listedProblem),
  /** When each phone last used it, to the hour. A phone that only reads leaves nothing in the log. */
  seen: z.record(z.string(), time),
  /** Absent up to 0.7.0. */
  people: z.array(householdMember).optional(),
  folder: serverFolder.optional(),
  web: serverWebAddress.optional().catch(undefined),
})
type Report = z.output<typeof reportSchema>

/** By device. The signature covers the JSON text, so later releases can add fields. */
export const serverReports = defineCollection({
  name: 'servers.report',
  source: 'none',
  subject: 'account',
  schema: z.object({ json: z.string(), signature: z.instanceof(Uint8Array) }),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

export interface ReportedServer extends Report {
  readonly device: Device
  readonly needsAuthorization: boolean
}
type ReportContext = ContextWith<'accountOf' | 'keysOf' | 'reader' | 'records'>

/** A device that may add devices and whose granters are all still authorized, so that friends accept whom it adds. */
export async function mayManageServers(context: ReportContext, account: Did, device: Did): Promise<boolean> {
  const listing = await listingOf(context, account)
  return listing.devices.get(device)?.grant.capabilities.includes('grant') === true && !grantChain(listing, device).revoked
}

async function listingOf({ accountOf, keysOf, reader }: ReportContext, account: Did) {
  const { id } = accountOf(account)
  return listDevices(account, await readAuthorityEvents(reader, id, keysOf(id).sealer))
}

export async function readServers(context: ReportContext, account: Did): Promise<ReportedServer[]> {
  const stored = await context.records(account).all(serverReports)
  if (stored.length === 0) return []
  const listing = await listingOf(context, account)
  return stored.flatMap(({ key, value: { json, signature } }) => {
    const device = listing.devices.get(key as Did)
    if (!device || device.revoked || !canHaveFullAccess(device.grant.kind)) return []
    if (!attempt(() => verifyFor('server-report', Buffer.from(json), signature, device.did))) return []
    const report = attempt(() => reportSchema.parse(JSON.parse(json)))
    return report ? { ...report, device, needsAuthorization: grantChain(listing, device.did).revoked } : []
  })
}

/** Writes only if the report has changed, and then removes those of this node's former keys. */
export async function writeReport(context: ReportContext, account: Did, report: Report): Promise<void> {
  const { device, deviceKey } = context.accountOf(account)
  const records = context.records(account)
  const json = JSON.stringify(report)
  if ((await records.get(serverReports, device))?.json === json) return
  const former = (await readServers(context, account)).filter(({ instance }) => instance === report.instance)
  await records.update((batch) => {
    for (const one of former) batch.delete(serverReports, one.device.did)
    batch.put(serverReports, device, { json, signature: signFor('server-report', Buffer.from(json), deviceKey) })
  })
}
