import { type Following, shareUpdates } from '../../../../node-core/contract/api/social/share-updates.ts'
import type { Client } from '../../../client.ts'

/** An update that needs no review is sent with one press. */
export const isReady = ({ waiting, ended }: Following): boolean => !ended && !!waiting?.digest && waiting.reasons.length === 0

/** The digest makes the node refuse if the conversation has grown since it was checked. */
export const sendWaiting = (call: Client['call'], { id, waiting }: Following): Promise<unknown> =>
  call(shareUpdates['shares.update'], { share: id, digest: waiting?.digest })
