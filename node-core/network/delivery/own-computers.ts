/** The account's computers that read its mailboxes. */

import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection } from '../../base/records/index.ts'
import { count, did } from '../../contract/api/fields.ts'
import type { Grant } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { allowsChain } from '../../log/authority.ts'
import { devicesWithMail } from '../../log/beyond-cut.ts'
import type { OwnComputers } from './computer-types.ts'
import { createCredentials } from './credentials.ts'

const listingSchema = z.object({
  /** Absent until the computer has started. */
  instance: did.optional(),
  /** Its vector clock when it was listed. */
  events: z.record(z.string(), count),
})
/** By device. */
export const computerRecords = defineCollection({
  name: 'computers.computer',
  source: 'none',
  subject: 'account',
  schema: listingSchema,
  merge: (older, newer) => ({ ...older, ...newer }),
  repeated: 'bookkeeping',
})

const isComputer = (grant: Grant | undefined): boolean =>
  (grant?.kind === 'desktop' || grant?.kind === 'server') &&
  (['read', 'write', 'share'] as const).every((one) => grant.capabilities.includes(one))

export function createOwnComputers(context: ContextWith<'accounts' | 'clock' | 'records' | 'storage'>): OwnComputers {
  const credentialsOf = createCredentials(context)

  async function load(account: Did) {
    const own = context.accountOf(account).device
    const all = [...(await credentialsOf(account)).devices.values()].filter(
      ({ grant, revoked, forked }) => !revoked && forked === undefined && isComputer(grant),
    )
    if (all.length < 2 || !all.some((one) => one.did === own)) return []
    const listed = new Map((await context.records(account).all(computerRecords)).map(({ key, value }) => [key, value]))
    return all
      .filter((one) => one.did !== own)
      .map(({ did: device, name, grant }) => ({
        node: { device, name, key: grant.encryption },
        expires: grant.expires ?? Infinity,
        listing: listed.has(own) ? listed.get(device) : undefined,
      }))
  }
  async function current(account: Did): ReturnType<typeof load> {
    if (!context.accounts().some((open) => open.did === account)) return []
    const all = await context.records(account).cached([computerRecords], context.accountOf(account).device, () => load(account))
    return all.filter(({ expires }) => expires > context.clock.now())
  }

  async function awaitedNodes(account: Did): Promise<Did[]> {
    if (!context.accounts().some((open) => open.did === account)) return []
    const { id, device } = context.accountOf(account)
    const { devices } = await credentialsOf(account)
    if (devices.get(device)?.revoked || ![...devices.values()].some(({ revoked }) => revoked)) return []
    return (await devicesWithMail(context.reader, id)).filter((one) => isComputer(devices.get(one)?.grant))
  }

  return {
    awaitedNodes,
    async allowsOwnCard(account, card) {
      const { authority, chain } = await credentialsOf(account)
      return chain !== undefined && allowsChain(authority, card.grants, card.authority)
    },
    expectsOwnMail: async (account) => (await current(account)).length > 0 || (await awaitedNodes(account)).length > 0,
    otherNodes: async (account) => (await current(account)).map(({ node }) => node),
    otherComputers: async (account) =>
      (await current(account)).flatMap(({ node, listing }) => (listing ? { ...node, ...listing } : [])),
  }
}
