import { people } from '../../../../node-core/contract/api/social/people.ts'
import { withFreeHandle } from '../../../../node-core/contract/social/free-handle.ts'
import type { Client } from '../../../client.ts'

/** Sets the display name. A new profile gets a username that is derived from it, and can be changed in Settings. */
export async function saveName(call: Client['call'], name: string): Promise<unknown> {
  if ((await call(people['profile.get'], {})).profile) return await call(people['profile.set'], { name })
  return await withFreeHandle(name, (handle) => call(people['profile.set'], { name, handle }))
}
