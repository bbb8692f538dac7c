import { join } from 'node:path'
import { expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { done, fill, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { writeClaudeExport } from '../kit/exports/memories.ts'
import { put } from '../kit/nodes/projects.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

it('shows what Claude remembers and who can read it, and opens it after a question', async () => {
  const home = testFolder()
  const node = forTest(await socialNode({ home }))
  await node.call('imports.open', { paths: [writeClaudeExport(home)] })
  await node.call('tokens.create', { name: 'Notebook', scopes: ['read'] })
  await node.node.idle()
  await openApp(node, '/memory')
  const item = await screen.findByRole('listitem', { name: 'Memories' })
  for (const words of [/quince jelly/, /Project: Orchard/, /Private\. No assistant or token/]) await shows(words, item)
  await press('Open to assistants', item)
  await press('Open to assistants', await screen.findByRole('alertdialog'))
  await shows(/read your web chats\. On this computer: Notebook\./, item)
})

it('does not press Delete with the second click of a double click that closed the question', async () => {
  const home = testFolder()
  const node = forTest(await socialNode({ home }))
  await node.call('imports.open', { paths: [writeClaudeExport(home)] })
  await node.node.idle()
  await openApp(node, '/memory')
  await press('Open to assistants')
  await press('Open to assistants', await screen.findByRole('alertdialog'))
  const behind = await screen.findByRole('button', { name: 'Delete …' })
  const isDelivered = behind.dispatchEvent(new window.MouseEvent('click', { bubbles: true, cancelable: true, detail: 2 }))
  await done()
  expect([isDelivered, screen.queryByRole('alertdialog')]).toEqual([false, null])
})

it('asks before it reads an agent’s files, and saves “About me” only within its budget', async () => {
  const home = testFolder()
  put(join(home, '.codex/AGENTS.md'), 'Be brief.')
  const node = forTest(await socialNode({ home }))
  await openApp(node, '/memory')
  await press('Keep them')
  await screen.findByRole('listitem', { name: 'AGENTS.md' })

  await press('What you tell them')
  await fill(screen.findByRole('textbox', { name: 'About me' }), 'x'.repeat(1201))
  await press('Save')
  await shows(/1,201/)
  expect((await node.call('memory.notes', {})).about.text).toBe('')
  await fill(screen.findByRole('textbox', { name: 'About me' }), 'I write Go.')
  await press('Save')
  await user.selectOptions(screen.getByRole('combobox', { name: 'Who gets it' }), 'No assistant')
  await done()
  expect((await node.call('memory.notes', {})).about).toEqual({ text: 'I write Go.', readers: 'none' })
})
