import { expect, it } from 'vitest'
import { withoutMarkers } from './inline-markers.ts'

it('drops citation markers and keeps entity names', () => {
  expect(withoutMarkers('See \ue200entity\ue202["city","Oslo",0]\ue201.\ue200cite\ue202turn0search1\ue201')).toBe('See Oslo.')
})
