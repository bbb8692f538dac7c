/** Finds the computers that ignore kept changes, as releases up to 0.7.0 do. A later release confirms them with a record. */
import { z } from 'zod'
import type { Device, DeviceListing } from '../../account/devices/listing.ts'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { MINUTE } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { computerRecords } from '../../network/delivery/index.ts'

/** By device. */
const confirmations = defineCollection({
  name: 'devices.applies-kept',
  source: 'none',
  subject: 'account',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: false,
})

const selectKept = 'SELECT 1 FROM device WHERE account = ? AND kept IS NOT NULL'
const selectFirstReview = `SELECT min(e.milliseconds) AS time FROM authority a JOIN event e ON e.account = a.account AND e.position = a.position
  WHERE a.account = ? AND e.type = 'changes.reviewed'`
const selectActive = `SELECT did FROM device WHERE account = ? AND milliseconds > ?
  UNION SELECT device FROM acknowledged WHERE account = ? AND synced > ?`

export function createOutdated(
  { accountOf, reader, records }: ContextWith<'accountOf' | 'reader' | 'records'>,
  listingOf: (account: Did) => Promise<DeviceListing>,
) {
  const hasKept = async (account: Did): Promise<boolean> => (await reader.get(selectKept, [accountOf(account).id])) !== undefined
  return {
    async confirm(account: Did): Promise<void> {
      const { device } = accountOf(account)
      if (!(await hasKept(account)) || (await records(account).get(confirmations, device))) return
      const write = () => records(account).update((batch) => batch.put(confirmations, device, true))
      // After a rebuild, the next commit tries again.
      await withAllowance('protective', write).catch(ignoreErrors('unavailable', 'forbidden', 'event-revoked', 'event-fork'))
    },
    /** Only a computer that has synced or written since the decision counts. Another may just be off. */
    async find(account: Did): Promise<Device[]> {
      if (!(await hasKept(account))) return []
      const { id, device: own } = accountOf(account)
      const since = ((await reader.get<{ time: number }>(selectFirstReview, [id]))?.time ?? 0) + MINUTE
      const { devices } = await listingOf(account)
      const found: Device[] = []
      for (const { did } of await reader.all<{ did: Did }>(selectActive, [id, since, id, since])) {
        const device = devices.get(did)
        if (!device || did === own || device.revoked || device.forked !== undefined) continue
        const { kind, capabilities } = device.grant
        const isNode = (kind === 'desktop' || kind === 'server') && capabilities.includes('share')
        // By mail, a computer's changes can arrive before it has heard of the decision. So its listing tells in advance.
        const isListed = (await records(account).get(computerRecords, did))?.appliesKept
        if (isNode && !isListed && !(await records(account).get(confirmations, did))) found.push(device)
      }
      return found
    },
  }
}
