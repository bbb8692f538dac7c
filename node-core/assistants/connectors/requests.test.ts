import { expect, it } from 'vitest'
import { fakeClock, seededRandom } from '../../../tests/kit/clock.ts'
import { HOUR } from '../../contract/durations.ts'
import { createRequests, MAX_WAITING } from './requests.ts'

const account = 'did:key:owner'
const authorization = { name: 'Claude', host: 'claude.ai', local: false }

function opened() {
  const clock = fakeClock()
  const requests = createRequests({ clock, random: seededRandom(1) })
  requests.open(account)
  return { clock, requests }
}

it('keeps the owner’s request when strangers send more than can wait', () => {
  const { requests } = opened()
  requests.add('owner', authorization, 'home')
  for (let count = 0; count < MAX_WAITING + 50; count++) requests.add(`flood ${count}`, authorization, `stranger ${count % 20}`)
  expect(requests.get('flood 0')).toBeUndefined()
  expect(requests.find(account, requests.get('owner').number)).toEqual(authorization)
})

it('lets no account answer a request unless it has asked for one', () => {
  const { requests } = opened()
  requests.add('owner', authorization, 'home')
  expect(() => requests.approve(requests.get('owner').number, { account: 'did:key:other' })).toThrow()
})

it('stops accepting requests when the clock is set back', () => {
  const { clock, requests } = opened()
  clock.advance(-HOUR)
  expect(requests.isOpen()).toBe(false)
})
