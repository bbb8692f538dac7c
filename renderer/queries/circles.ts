import { useMemo } from 'react'
import { type Circle, circles } from '../../node-core/contract/api/social/circles.ts'
import { useProfile, useRead } from './social.ts'

/** The circles that the user is a member of. Undefined while they load. */
export function useJoinedCircles(): Circle[] | undefined {
  const profile = useProfile().data?.profile
  const { data } = useRead(circles['circles.list'], { limit: 200 }, { enabled: Boolean(profile) })
  return useMemo(() => (profile === null ? [] : data?.items.filter(({ state }) => state === 'active')), [profile, data])
}
