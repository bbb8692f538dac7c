import { withoutCitationMarkers } from '../../../node-core/contract/library/inline-markers.ts'
import { anyStandIn } from '../../../node-core/contract/social/stand-ins.ts'

/** Whether `shared` is `original` after redaction. A share holds no ids of the library, so its text is the only link. */
export function isSourceOf(original: string, shared: string): boolean {
  const text = withoutCitationMarkers(original).trim()
  const [first = '', ...rest] = shared.trim().split(anyStandIn)
  if (rest.length === 0) return text === first
  if (!text.startsWith(first) || !text.endsWith(rest.at(-1) ?? '') || ![first, ...rest].some((piece) => /\p{L}/u.test(piece)))
    return false
  let at = first.length
  return rest.every((piece) => {
    const found = text.indexOf(piece, at)
    at = found + piece.length
    return found >= 0
  })
}
