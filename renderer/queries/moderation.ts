import { circleModeration } from '../../node-core/contract/api/social/circle-moderation.ts'
import { actorKind } from '../../node-core/contract/social/actor-kind.ts'
import { useJoinedCircles } from './circles.ts'
import { useRead } from './social.ts'

/** What the user can do about a person in a circle, and who gets a report about them. */
export const useModerationOptions = (circle: string, person: string, enabled = true) =>
  useRead(circleModeration['circle-moderation.options'], { circle, person }, { enabled })

/** Whether the user can remove from the circle what someone else wrote. The owner's answer needs no request. */
export function useMayRemove(circle: string | undefined, writer: string, enabled: boolean): boolean {
  const joined = useJoinedCircles()?.find(({ id }) => id === circle)
  const isModerator = joined?.can.includes('remove') === true && actorKind(writer) === 'node'
  const { data } = useModerationOptions(circle ?? '', writer, enabled && isModerator && joined?.role !== 'owner')
  return isModerator && (joined?.role === 'owner' || data?.mayRemove === true)
}
