import { afterAll, beforeAll, expect, it } from 'vitest'
import { done, fill, navigate, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let ada: SocialNode
beforeAll(async () => {
  ada = await socialNode({ handle: 'ada' })
})
afterAll(() => ada.close())

const problem = (code: string, status: number) => Response.json({ code }, { status })
const circleNames = async () => (await ada.call('circles.list', {})).items.map(({ name }) => name)

it('shows the result of a write as soon as it is done', async () => {
  const routes: string[] = []
  await openApp(ada, '/circles?new', { intercept: (route, send) => send().finally(() => routes.push(route)) })
  await fill(screen.findByLabelText('Circle name'), 'Bakers')
  await user.dblClick(screen.getByRole('button', { name: 'Create circle' }))
  await done()
  expect(screen.getByRole('link', { name: /Bakers/ })).toBeTruthy()
  expect(routes.filter((route) => route.endsWith('/flush'))).toHaveLength(1)
  expect(await circleNames()).toEqual(['Bakers'])
})

it('keeps a text that is over the limit, and says so at the field', async () => {
  await openApp(ada, '/circles?new')
  const field = await screen.findByLabelText<HTMLInputElement>('Circle name')
  await fill(field, 'x'.repeat(201))
  await shows('Too long: the limit is 200 characters. 201 of 200')
  expect([field.value.length, field.checkValidity()]).toEqual([201, false])
  await fill(field, '  ')
  expect(field.validationMessage).toBe('Fill in this field.')
})

it('shows the error of a write whose screen the user has left', async () => {
  const { promise, resolve } = Promise.withResolvers<Response>()
  await openApp(ada, '/circles?new', { intercept: (route, send) => (route === 'POST /api/v1/circles' ? promise : send()) })
  await fill(screen.findByLabelText('Circle name'), 'Late')
  await press('Create circle')
  history.pushState(null, '', '/feed')
  await screen.findByRole('heading', { name: 'Feed' })
  resolve(problem('storage-full', 507))
  await shows('The disk is full.')
  expect(screen.getByRole('link', { name: 'Go back' }).getAttribute('href')).toBe('/circles?new')
})

it('says so when a read fails that the screen takes only the result of', async () => {
  let fails = true
  await openApp(ada, '/', {
    intercept: async (route, send) => (fails && route.includes('/feed/unread') ? problem('storage-corrupt', 500) : send()),
  })
  await navigate('/circles')
  await shows('Part of this screen could not be loaded. The database is damaged')
  fails = false
  await press('Try again')
  await expect.poll(() => document.body.textContent).not.toContain('could not be loaded')
})

it('saves a draft that the node missed, without a further change', async () => {
  const { id: chat } = await ada.call('chats.create', { name: 'Flat', members: [] })
  let missed = 0
  await openApp(ada, `/messages/${chat}`, {
    intercept: (route, send) =>
      route === 'POST /api/v1/drafts' && missed++ === 0 ? Promise.reject(new TypeError('Failed to fetch')) : send(),
  })
  await fill(screen.findByRole('textbox', { name: 'Write a message' }), 'Half a thought')
  const stored = async () => (await ada.call('drafts.get', { place: `chat ${chat}` })).text
  await expect.poll(stored, { timeout: 20_000 }).toContain('Half a thought')
  expect(missed).toBe(2)
})
