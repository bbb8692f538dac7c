import { expect, it } from 'vitest'
import { requireAudienceChange, requireOneAudience } from './one-audience.ts'

const to = (given) => ({ public: false, circles: [], people: [], ...given })
const [nobody, everyone] = [to({}), to({ public: true })]
const [family, team, both] = [to({ circles: ['family'] }), to({ circles: ['team'] }), to({ circles: ['family', 'team'] })]
const [bo, boAndCy] = [to({ people: ['bo'] }), to({ people: ['bo', 'cy'] })]
const familyAndBo = to({ circles: ['family'], people: ['bo'] })

it.each([
  ['gives a new post one circle', nobody, family, 'sending'],
  ['gives a new post several people', nobody, boAndCy, 'sending'],
  ['changes a draft’s audience freely', family, everyone, 'draft'],
  ['keeps a stored draft’s audiences while it is edited', both, both, 'draft'],
  ['keeps a stored post’s audiences', familyAndBo, familyAndBo, 'sent'],
  ['takes a circle from a stored post', both, team, 'sent'],
  ['takes a person from a post', boAndCy, bo, 'sent'],
  ['narrows a public post to a circle', everyone, family, 'sent'],
])('%s', (_, old, next, stage) => {
  expect(() => requireAudienceChange(old, next, stage)).not.toThrow()
})

it.each([
  ['two circles', nobody, both, 'sending'],
  ['a circle and a person', nobody, familyAndBo, 'draft'],
  ['to send a stored draft with two circles', both, both, 'sending'],
  ['to add a person', bo, boAndCy, 'sent'],
  ['to replace a circle', family, team, 'sent'],
  ['to make a post public', family, everyone, 'sent'],
  ['to give readers to a post that only has a link', nobody, bo, 'sent'],
  ['to narrow a public post to two circles', everyone, both, 'sent'],
])('refuses %s', (_, old, next, stage) => {
  expect(() => requireAudienceChange(old, next, stage)).toThrow(expect.objectContaining({ code: 'one-audience' }))
})

it('counts an invited person as named', () => {
  expect(() => requireOneAudience(bo, true)).not.toThrow()
  expect(() => requireOneAudience(family, true)).toThrow()
})
