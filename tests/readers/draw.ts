/** Draws a schedule from a seed. Only the model is asked what is possible, so a seed always gives the same steps. */
import { chanceOf } from '../network/simulator/chance.ts'
import { drawers } from './draw-step.ts'
import { readsPost } from './model.ts'
import { byId, firstState, MUST, othersThan, type Post } from './state.ts'
import type { Kind, Step } from './step-inputs.ts'
import { kinds as allKinds, apply } from './steps.ts'

const STEPS = 24
const STEPS_AFTER_RESTORE = 4
/** Every schedule has these kinds, each as often as it is listed. */
const COMMON: Kind[] = [
  'share',
  'share',
  'share',
  'share',
  'send',
  'reply',
  'revoke',
  'wait',
  'wait',
  'confirm',
  'answer',
  'comeBack',
]
/** A schedule has only a few of these features, so that their steps meet often. */
const FEATURES: Kind[][] = [
  ['editPassage', 'undoEdit', 'update'],
  ['editPassage', 'update', 'addPart', 'restrict'],
  ['setPrivate', 'setPrivate'],
  ['setPrivate', 'fork'],
  ['delete', 'importAgain', 'note'],
  ['importAgain', 'update', 'follow'],
  ['save', 'save', 'fork'],
  ['restrict', 'restrict', 'showAll', 'alwaysHide'],
  ['setAudience', 'setAudience', 'setTiming', 'shareAgain'],
  ['reply', 'deleteReply', 'removeCopy'],
  ['reply', 'editReply', 'editReply', 'pinReply', 'reshare'],
  ['saveFile', 'exportCircle', 'save'],
  ['upload', 'allowUpload', 'allowUpload', 'undoUpload', 'setPrivate', 'delete'],
  ['block', 'unblock'],
  ['block', 'unblock', 'befriend', 'endFollow'],
  ['removeMember', 'leave', 'addMember', 'addMember'],
  ['removeMember', 'addMember', 'setHistory'],
  ['reply', 'removePost', 'removeReply'],
  ['setRole', 'rotateKey', 'deleteCircle', 'createCircle'],
  ['send', 'editMessage', 'deleteMessage', 'deleteMessage', 'deleteChat'],
  ['goAway', 'goAway'],
]
const FEATURES_IN_SCHEDULE = 5
/** These need an answer from the others, so whoever is absent comes back first. */
const NEED_EVERYONE: Kind[] = ['addMember', 'befriend', 'backUp', 'restore', 'deleteChat', 'exportCircle']

export function drawSchedule(seed: number): Step[] {
  const chance = chanceOf(`readers/${seed}`)
  const { below, pick } = chance
  const state = firstState()
  const draw = drawers(state, chance)
  const steps: Step[] = []
  function push(step: Step): void {
    steps.push(step)
    apply(state, step)
  }
  const gather = (): void => state.absent && push({ kind: 'comeBack', actor: state.absent.who })

  function add(step: Step): void {
    const { absent } = state
    // Nobody acts on stale knowledge here, because the result would depend on the order of delivery.
    const isStale = absent && (absent.how === 'off') === (absent.who === step.actor)
    if (
      step.kind !== 'comeBack' &&
      (NEED_EVERYONE.includes(step.kind) || (step.kind === 'wait' ? absent?.how === 'disconnected' : isStale))
    )
      gather()
    const isSimple = ['setPrivate', 'delete', 'restrict', 'revoke', 'block', 'removeMember', 'setAudience'].includes(step.kind)
    const isDraft = 'post' in step && byId(state.posts, step.post).state === 'draft'
    const onLaptop = step.actor === 'ada' && isSimple && !isDraft && !state.absent && !state.backup && below(3) === 0
    push({ ...step, ...(onLaptop && { onLaptop }) })
  }

  /** Someone writes before they have heard that they are blocked or removed. False if they have nowhere to write. */
  function addUnaware(step: Step<'block' | 'removeMember'>): boolean {
    const { who, actor } = step
    const isReadable = (one: Post): boolean => one.author === actor && !one.audience.public && readsPost(state, one, who) === MUST
    const post = step.kind === 'block' && state.posts.findLast(isReadable)?.id
    const group = step.kind === 'removeMember' && byId(state.chats, step.group)?.id
    if (state.absent || !(post || group)) return false
    const own = state.replies.find(
      (one) => one.post === post && one.author === who && !one.isDeleted && !one.isInDoubt && !one.wasPublic,
    )
    const writing = own ? { kind: 'editReply', reply: own.id } : post ? { kind: 'reply', post } : { kind: 'send', group }
    push({ kind: 'goAway', actor: who, how: 'disconnected' })
    push(step)
    push({ actor: who, isForbidden: true, ...writing } as Step)
    gather()
    return true
  }

  function addSome(kinds: Kind[], count: number): void {
    for (const end = steps.length + count; steps.length < end;) {
      const kind = pick(kinds)
      const drawn = draw[kind]()
      const step = drawn && ({ kind, ...drawn } as Step)
      if (!step || ((step.kind === 'block' || step.kind === 'removeMember') && below(3) === 0 && addUnaware(step))) continue
      add(step)
    }
  }

  const kinds = [...COMMON, ...Array.from({ length: FEATURES_IN_SCHEDULE }, () => pick(FEATURES)).flat()]
  addSome(['share'], 2)
  if (below(3) > 0) addSome(kinds, STEPS)
  else {
    addSome(kinds, STEPS / 2)
    add({ kind: 'backUp', actor: 'ada' })
    addSome(kinds, STEPS / 3)
    add({ kind: 'restore', actor: 'ada', merge: below(2) === 0 })
    for (let count = 0; count < STEPS_AFTER_RESTORE; count++) {
      const kept = count > 1 && draw.keepLinks()
      const hidden = below(2) === 0 && draw.restrict()
      const circle = pick(state.circles.filter(({ members }) => members.ada))?.id
      const audience = circle && below(3) > 0 ? { circle } : { people: othersThan('ada') }
      if (kept && below(2) === 0) push({ kind: 'keepLinks', actor: 'ada' })
      else if (hidden && hidden.actor === 'ada' && hidden.hide) push({ ...hidden, kind: 'restrict', meanwhile: false })
      else if (below(2) === 0) push({ kind: 'share', actor: 'ada', audience })
    }
  }
  gather()
  return steps
}

/** A few of `seeds` that together draw every kind of step that any of them draws. */
export function seedsForEveryKind(seeds: readonly number[]): number[] {
  const drawn = seeds.map((seed) => ({
    seed,
    kinds: new Set(drawSchedule(seed).flatMap((step) => (step.isForbidden ? [] : step.kind))),
  }))
  const chosen: number[] = []
  for (let missing = new Set(allKinds); ;) {
    const gain = ({ kinds }: (typeof drawn)[number]): number => kinds.intersection(missing).size
    const best = drawn.reduce((one, other) => (gain(other) > gain(one) ? other : one))
    if (gain(best) === 0) return chosen
    chosen.push(best.seed)
    missing = missing.difference(best.kinds)
  }
}
