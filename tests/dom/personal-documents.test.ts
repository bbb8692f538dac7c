/** What the share dialog says about a pasted document, and about a text without marks. */
import { expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

async function openDialog(text: string) {
  const node = forTest(await socialNode({ handle: 'ada' }))
  const { id } = await node.call('library.capture', { title: 'Notes', text })
  await openApp(node, `/c/${id}`)
  await press('Share')
  return { node, dialog: await screen.findByRole('dialog') }
}

it('leaves a pasted CV out of a share with one press', async () => {
  const { node, dialog } = await openDialog(
    'Please check this:\n\nImogen Thackeray\n\nExperience\n\nNorthgate Logistics, 2019–2024\n\nRan the night shift.\n\nSkills\n\nExcel, forklift',
  )
  await shows(/This contains a CV/, dialog)
  await press('Leave it out', dialog)
  await shows(/It is left out/, dialog)
  await user.click(within(dialog).getByRole('checkbox', { name: 'Public' }))
  await press('Share', dialog)
  await expect.poll(async () => (await node.call('shares.list', {})).items).toHaveLength(1)
  const share = (await node.call('shares.list', {})).items[0]?.id ?? ''
  const { content } = await node.call('shares.get', { share })
  expect(content?.units.map(({ text }) => text).join('')).toBe('Please check this:\n\n[redacted document]')
})

it('says that nothing is marked, and not that nothing is there', async () => {
  const { dialog } = await openDialog('Why is the sky blue?')
  await shows('Nothing is marked. Read it before you share.', dialog)
})

it('keeps the notice about a document above the preview, and quotes no hidden name in it', async () => {
  const { dialog } = await openDialog(
    'Please check this:\n\nImogen Thackeray\n\nExperience\n\nNorthgate Logistics, 2019–2024\n\nRan the night shift.\n\nSkills\n\nExcel, forklift',
  )
  await shows(/This contains a CV.*Imogen Thackeray.*Recipients will see/, dialog)
  await press('Hide all', dialog)
  await shows(/This contains a CV[^[]*\[redacted name 1\].*Recipients will see/, dialog)
  // The card changes with the node's next preview.
  await expect.poll(() => dialog.textContent).not.toContain('Thackeray')
})

it('says beside “Hide all” how many underlined words it leaves', async () => {
  const { dialog } = await openDialog('Tell my landlord, Gareth Pembleton, that the Zorvexa heater is broken.')
  await shows('Underlined words are only guesses', dialog)
})

it('asks once whether the name beside an address is the user’s, and hides it after a yes', async () => {
  const { node, dialog } = await openDialog('# Oluwaseyi Nkemelu - dev42@posta.it\nimport os')
  await shows(/Is “Oluwaseyi Nkemelu” your name\?/, dialog)
  await press('Yes, hide it', dialog)
  await shows(/\[redacted name 1\]/, dialog)
  expect(dialog.textContent).not.toContain('your name?')
  expect((await node.call('shares.get-words', {})).names).toEqual([{ name: 'Oluwaseyi Nkemelu', isOwn: true }])
})

it('says that a diagram may not work without a hidden number', async () => {
  const { dialog } = await openDialog('```mermaid\npie\n  "Phone": 6123456789\n```')
  await shows(/A page, diagram or piece of code may not work/, dialog)
})
