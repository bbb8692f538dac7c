/** ChatGPT embeds citations and widgets in its text between private-use characters. Stored text keeps them. */

const marker = /\ue200([^\ue200\ue201]*)\ue201|[\ue200-\ue206]/g

/** Removes the markers, keeping the visible name of an entity, product or link. */
export const withoutMarkers = (text: string): string =>
  text.replace(marker, (_, inside: string | undefined) => {
    const [kind = '', value = ''] = inside?.split('\ue202') ?? []
    if (kind.endsWith('entity')) return entityName(value)
    return /^(?:url|link|link_title|video|navlist)$/.test(kind) ? value : ''
  })

/** An entity is a JSON array of its category, name and description. */
function entityName(json: string): string {
  try {
    const name: unknown = JSON.parse(json)[1]
    return typeof name === 'string' ? name : ''
  } catch {
    return json
  }
}
