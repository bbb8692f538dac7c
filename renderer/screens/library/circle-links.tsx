import { CircleDashed } from 'lucide-react'
import { useJoinedCircles } from '../../queries/circles.ts'
import { Room, useKeptRows, ViewLink } from './view-links.tsx'

/** They share one row. The Circles place lists the rest. */
const maxCircles = 3

export default function CircleLinks() {
  const shown = useJoinedCircles()?.slice(0, maxCircles)
  useKeptRows('circleRows', shown && Math.min(shown.length, 1))
  if (!shown) return <Room of="circleRows" />
  return shown.map(({ id, name }) => (
    <ViewLink key={id} to={`/circles/${id}`} name={name} before={<CircleDashed size={16} aria-hidden />} />
  ))
}
