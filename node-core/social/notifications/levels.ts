/** How much each circle and chat may notify. The choices are records, so they hold on all of the account's devices. */
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { notificationLevel } from '../../contract/api/social/notifications.ts'
import type { Did } from '../../contract/ids.ts'
import type { Notice, Notifications } from './types.ts'

const chosenLevels = defineCollection({
  name: 'notifications.level',
  source: 'none',
  subject: { chat: 'key', circle: 'key' },
  schema: notificationLevel,
  merge: lastWriter,
  repeated: 'preference',
})
const addressedKinds: readonly Notice['kind'][] = ['reply', 'mention', 'quote', 'outcome']

export function createLevels({ records }: ContextWith<'records'>): Pick<Notifications, 'levels' | 'setLevel'> & {
  isWanted(account: Did, notice: Notice): Promise<boolean>
} {
  const levels: Notifications['levels'] = (account) =>
    records(account).cached(
      [chosenLevels],
      'levels',
      async () => new Map((await records(account).all(chosenLevels)).map(({ key, value }) => [key, value])),
    )
  return {
    levels,
    setLevel: (account, group, level) => records(account).update((batch) => batch.put(chosenLevels, group, level)),
    async isWanted(account, { kind, circle, subject }) {
      // A level is about a circle's posts, not about its members or what its moderators do.
      if (kind.startsWith('circle-')) return true
      const group = kind === 'message' ? subject : circle?.id
      const level = (group && (await levels(account)).get(group)) || 'all'
      return level === 'all' || (level === 'replies' && addressedKinds.includes(kind))
    },
  }
}
