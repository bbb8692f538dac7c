import { afterAll, expect, it } from 'vitest'
import { fill, hides, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publish } from '../kit/social/feed.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())
const circle = await circleOf(ada, 'Kitchen', [], true)
for (const text of ['Rye bread #baking', 'Lentil soup #dinner']) await publish(ada, text, { circles: [circle] })

it('narrows a circle’s library to a topic', async () => {
  await openApp(ada, `/circles/${circle}`)
  await press('Library')
  await shows('Lentil soup')
  await user.selectOptions(
    screen.getByRole('combobox', { name: 'Topic' }),
    await screen.findByRole('option', { name: '#baking (1)' }),
  )
  await hides('Lentil soup')
  await shows('Rye bread')
  expect(await axeFindings(screen.getByRole('main'))).toEqual([])
})

it('completes one of the circle’s topics in the share dialog', async () => {
  await openApp(ada, `/circles/${circle}`)
  await press('New post')
  const dialog = await screen.findByRole('dialog')
  await shows('later can read this too', dialog)
  await fill(within(dialog).findByRole('textbox', { name: 'Your post' }), 'Scones #ba')
  await press('#baking', dialog)
  await within(dialog).findByDisplayValue('Scones #baking')
})

it('asks whether a new circle shows its earlier posts', async () => {
  await openApp(ada, '/circles?new')
  await fill(screen.findByRole('textbox', { name: 'Circle name' }), 'Choir')
  await user.click(screen.getByRole('radio', { name: /^Yes/ }))
  await press('Create circle')
  await expect
    .poll(async () => (await ada.call('circles.list', {})).items.find(({ name }) => name === 'Choir')?.history)
    .toBe(true)
})
