/** Remaps references to events that were re-signed. */

/** Maps an old event id (hex) to its new id and part indexes. Deleted parts are undefined. */
export type EventRemap = Map<string, { id: Uint8Array; parts: readonly (number | undefined)[] }>

/** Rewrites `[event, part]` references and drops those to deleted parts. */
export const remapParts = (named: readonly [Uint8Array, number][], places: EventRemap): [Uint8Array, number][] =>
  named.flatMap(([id, part]): [Uint8Array, number][] => {
    const place = places.get(id.toHex())
    if (!place) return [[id, part]]
    const now = place.parts[part]
    return now === undefined ? [] : [[place.id, now]]
  })
