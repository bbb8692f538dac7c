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
  [
    'a removed post and a removed reply stay out after the owner’s restore',
    [
      { actor: 'bo', kind: 'share', audience: { circle: 'Friends' } },
      { actor: 'cy', kind: 'share', audience: { circle: 'Friends' } },
      { actor: 'bo', kind: 'reply', post: 'post2' },
      { actor: 'ada', kind: 'backUp' },
      { actor: 'ada', kind: 'removePost', group: 'Friends', post: 'post1' },
      { actor: 'ada', kind: 'removeReply', group: 'Friends', reply: 'reply3' },
      { actor: 'ada', kind: 'restore', merge: false },
    ],
  ],
  [
    'a removed member returns without their earlier post',
    [
      { actor: 'cy', kind: 'share', audience: { circle: 'Friends' } },
      { actor: 'ada', kind: 'removeMember', group: 'Friends', who: 'cy' },
      { actor: 'ada', kind: 'addMember', group: 'Friends', who: 'cy' },
      { actor: 'cy', kind: 'share', audience: { circle: 'Friends' } },
    ],
  ],
  [
    'a saved copy does not reach a member whom its original leaves out',
    [
      { actor: 'ada', kind: 'share', conversation: 'import0', audience: { circle: 'Friends' } },
      { actor: 'bo', kind: 'save', post: 'post1' },
      { actor: 'ada', kind: 'setAudience', post: 'post1', audience: { circle: 'Friends', except: ['cy'] } },
      { actor: 'bo', kind: 'share', conversation: 'copy2', audience: { circle: 'Friends' }, isForbidden: true },
    ],
  ],
  [
    'a saved copy’s text ends with its original',
    [
      { actor: 'ada', kind: 'share', conversation: 'import0', audience: { circle: 'Friends' } },
      { actor: 'bo', kind: 'save', post: 'post1' },
      { actor: 'bo', kind: 'share', conversation: 'copy2', audience: { circle: 'Friends' } },
      { actor: 'ada', kind: 'revoke', post: 'post1' },
    ],
  ],
  [
    'a reply to a post for one friend does not reach a circle',
    [
      { actor: 'ada', kind: 'share', audience: { people: ['bo'] } },
      { actor: 'bo', kind: 'reply', post: 'post1' },
      { actor: 'ada', kind: 'setAudience', post: 'post1', audience: { circle: 'Friends' }, isForbidden: true },
    ],
  ],
  [
    'a saved copy does not reach a member whom its author blocks later',
    [
      { actor: 'ada', kind: 'share', conversation: 'import0', audience: { circle: 'Friends' } },
      { actor: 'bo', kind: 'save', post: 'post1' },
      { actor: 'ada', kind: 'block', who: 'cy' },
      { actor: 'bo', kind: 'share', conversation: 'copy2', audience: { circle: 'Friends' }, isForbidden: true },
    ],
  ],
  [
    'a shared copy cannot be quoted in public',
    [
      { actor: 'bo', kind: 'share', conversation: 'import2', audience: { circle: 'Friends', forbidsQuotes: true } },
      { actor: 'cy', kind: 'save', post: 'post1' },
      { actor: 'cy', kind: 'share', conversation: 'copy2', audience: { circle: 'Friends' } },
      { actor: 'ada', kind: 'share', quote: 'post3', audience: { public: true }, isForbidden: true },
    ],
  ],
  [
    'a corrected question leaves the title and the heading',
    [
      { actor: 'ada', kind: 'share', conversation: 'import9', headed: true, audience: { circle: 'Friends' } },
      { actor: 'ada', kind: 'editPassage', conversation: 'import9' },
      { actor: 'ada', kind: 'update', post: 'post1' },
    ],
  ],
  [
    'a question that is left out after a part was added leaves the title and the heading',
    [
      { actor: 'ada', kind: 'share', conversation: 'import9', audience: { circle: 'Friends' } },
      { actor: 'ada', kind: 'addPart', post: 'post1', conversation: 'import0' },
      { actor: 'ada', kind: 'restrict', post: 'post1', leaveOut: 0 },
    ],
  ],
  [
    'a merge brings back no notification of a revoked post',
    [
      { actor: 'bo', kind: 'share', conversation: 'import2', audience: { circle: 'Friends' } },
      { actor: 'ada', kind: 'backUp' },
      { actor: 'bo', kind: 'revoke', post: 'post1' },
      { actor: 'ada', kind: 'restore', merge: true },
    ],
  ],
])('%s', async (_, steps) => {
  expect(await differencesIn(prepared, steps, 'main')).toEqual([])
})
