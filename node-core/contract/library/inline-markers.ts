/** Providers embed citations and widgets in their text. Stored text keeps them. */

/** ChatGPT's stand between private-use characters. */
const marker = /\ue200([^\ue200\ue201]*)\ue201|[\ue200-\ue206]/g
const chatgptCitation = /\ue200(?:file)?cite[^\ue200\ue201]*\ue201/g
/** Grok's are elements that name a card by its id. */
export const grokCard = /<grok:render [^<>]*>\s*(?:<argument [^<>]*>[^<]*<\/argument>\s*){0,20}<\/grok:render>/g

/** Removes the markers that mean nothing without the provider's data. */
export const withoutCitationMarkers = (text: string): string => text.replace(chatgptCitation, '').replace(grokCard, '')

/** Removes the markers, keeping the visible name of an entity, product or link. */
export const withoutMarkers = (text: string): string =>
  text.replace(grokCard, '').replace(marker, (_, inside: string | undefined) => {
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
