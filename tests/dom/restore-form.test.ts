/** The desktop app's form that begins a restore. */
import { expect, it } from 'vitest'
import { fill, openApp, press, screen, shows } from '../kit/dom/app.ts'
import { playDesktopApp } from '../kit/dom/desktop.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

it('asks the user to wait, and keeps the phrase, if the library is still opening', async () => {
  await using node = await socialNode()
  const { phrase } = await node.call('account.phrase', {})
  const { bridge } = playDesktopApp({ 'restore.begin': { error: { code: 'conflict', text: '' } } })
  await openApp(node, '/restore', { bridge })
  const field = await screen.findByRole<HTMLTextAreaElement>('textbox', { name: 'Your recovery phrase' })
  await fill(field, phrase)
  await press('Choose the backup…')
  await shows('The library is still opening')
  expect(field.value).toBe(phrase)
})
