import { expect, it } from 'vitest'
import { withoutCitationMarkers, withoutMarkers } from './inline-markers.ts'

it('removes citation markers from imported text, and replaces an entity marker such as ["city","Oslo",0] with “Oslo”', () => {
  expect(withoutMarkers('See \ue200entity\ue202["city","Oslo",0]\ue201.\ue200cite\ue202turn0search1\ue201')).toBe('See Oslo.')
})

it.each([withoutMarkers, withoutCitationMarkers])(
  'removes <grok:render> citation elements from imported Grok text, and leaves the surrounding text unchanged',
  (clean) => {
    const card = '<grok:render card_id="a1" card_type="citation_card">\n<argument name="citation_id">4</argument>\n</grok:render>'
    expect(clean(`Pears${card} ripen late.${card}${card}`)).toBe('Pears ripen late.')
    expect(clean('<grok:render card_id="a1">is never closed')).toBe('<grok:render card_id="a1">is never closed')
  },
)
