/** Short schedules for faults that random ones have found. It changes how threads start, so it needs a process of its own. */
import { afterAll, expect, it } from 'vitest'
import { takeShortcuts } from '../network/simulator/shortcuts.ts'
import { differencesIn } from './schedule.ts'
import { prepareReaders } from './world.ts'

takeShortcuts()
const prepared = await prepareReaders()
afterAll(() => prepared[Symbol.dispose]())

it.each([
  [
    'a message that a removed member wrote offline stays undelivered when they are added again and leave',
    [
      { actor: 'cy', kind: 'goAway', how: 'disconnected' },
      { actor: 'ada', kind: 'removeMember', group: 'Own', who: 'cy' },
      { actor: 'cy', kind: 'send', group: 'Own', isForbidden: true },
      { actor: 'cy', kind: 'comeBack' },
      { actor: 'ada', kind: 'addMember', group: 'Own', who: 'cy' },
      { actor: 'cy', kind: 'send', group: 'Own' },
      { actor: 'cy', kind: 'leave', group: 'Own' },
    ],
  ],
  [
    'a reader who has blocked a post’s author loses a reply that the author deletes',
    [
      { actor: 'bo', kind: 'share', audience: { circle: 'Friends' } },
      { actor: 'cy', kind: 'reply', post: 'post1' },
      { actor: 'cy', kind: 'block', who: 'bo' },
      { actor: 'ada', kind: 'reply', post: 'post1' },
      { actor: 'bo', kind: 'deleteReply', reply: 'reply4' },
    ],
  ],
])('%s', async (_, steps) => {
  expect(await differencesIn(prepared, steps, 'main')).toEqual([])
})
